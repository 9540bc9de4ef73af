package dev.understudy.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Somebody asks again and again whether the server is well, each time on a new connection, while writers saturate it, its file is compacted over and over,
 * and many clients fetch the whole database at once. Ours is asked over HTTP, the peer by an echo, as it has nothing else.
 */
record HealthWork(String name, int clients, SeedFile seed) implements Work {
    private static final Pattern LISTENING = Pattern.compile("listening on http://127.0.0.1:(\\d+)");
    /** Storms follow each other for so long, so that enough is asked. */
    private static final long LEAST_NANOS = 5_000_000_000L;
    private static final int WRITERS = 16;
    private static final int IN_FLIGHT = 8;
    private static final int WRITES_AT_ONCE = 20_000;
    private static final double GOAL_MILLIS = 10;

    private String label() {
        return "is it well? asked under writers, compactions and a storm of " + clients;
    }

    private Figure half() {
        return Figure.lower(label(), "p50", "ms");
    }

    private Figure tail() {
        return Figure.lower(label(), "p99", "ms").goal(GOAL_MILLIS);
    }

    private Figure most() {
        return Figure.lower(label(), "max", "ms");
    }

    private Figure storm() {
        return Figure.lower(label(), "until the last client has all", "s");
    }

    @Override
    public List<Figure> figures() {
        return List.of(half(), tail(), most(), storm());
    }

    @Override
    public Stand open(ServerKind kind, Path directory) throws IOException {
        seed.write(directory.resolve("db"));
        if (!kind.isOurs()) {
            return new HealthStand(MeasuredServer.startAndAwaitAnswer(kind, directory), 0);
        }
        Path program = Files.writeString(directory.resolve("server"), "#!/bin/sh\nexec '" + kind.program() + "' \"$@\" --http=0\n");
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
        MeasuredServer server = MeasuredServer.startAndAwaitAnswer(new ServerKind(kind.name(), program, kind.jvmOptions()), directory);
        Matcher listening = LISTENING.matcher(Files.readString(directory.resolve("log")));
        while (!listening.find()) {
            Pause.millis(10);
            listening = LISTENING.matcher(Files.readString(directory.resolve("log")));
        }
        return new HealthStand(server, Integer.parseInt(listening.group(1)));
    }

    private final class HealthStand implements Stand {
        private final MeasuredServer server;
        /** Where it is asked over HTTP; 0 for the peer. */
        private final int port;
        private final ExecutorService threads = Executors.newCachedThreadPool();
        private long value = Template.FIRST_VALUE;
        private volatile boolean ends;

        HealthStand(MeasuredServer server, int port) {
            this.server = server;
            this.port = port;
        }

        @Override
        public void round(Sample sample) throws IOException {
            ends = false;
            List<Future<Void>> others = new ArrayList<>();
            try (HealthProbe probe = HealthProbe.start(port == 0 ? server.socket().toString() : Integer.toString(port))) {
                others.add(start(this::write));
                others.add(start(this::compact));
                long end = System.nanoTime() + LEAST_NANOS;
                do {
                    try (StormWork.Storm storm = new StormWork.Storm(server, clients)) {
                        sample.record(storm(), storm.run(Requests.monitorFlows()));
                    }
                } while (System.nanoTime() < end);
                HealthProbe.Result result = probe.result();
                sample.record(half(), result.half());
                sample.record(tail(), result.tail());
                sample.record(most(), result.most());
            } finally {
                ends = true;
            }
            for (Future<Void> other : others) {
                await(other);
            }
        }

        private interface Task {
            void run() throws IOException;
        }

        private Future<Void> start(Task task) {
            return threads.submit((Callable<Void>) () -> {
                task.run();
                return null;
            });
        }

        private void write() throws IOException {
            List<Connection> writers = new ArrayList<>();
            for (int i = 0; i < WRITERS; i++) {
                writers.add(server.connect());
            }
            ClosedLoop loop = new ClosedLoop(writers, IN_FLIGHT, Requests.insert(), () -> value += Requests.insert().stride());
            while (!ends) {
                loop.run(WRITES_AT_ONCE);
            }
            for (Connection writer : writers) {
                writer.close();
            }
        }

        private void compact() throws IOException {
            while (!ends) {
                server.control("ovsdb-server/compact", BenchSchema.DATABASE);
            }
        }

        private static void await(Future<Void> future) throws IOException {
            try {
                future.get();
            } catch (ExecutionException e) {
                throw new IOException(e.getCause());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException(e);
            }
        }

        @Override
        public void close() {
            threads.shutdownNow();
            server.close();
        }
    }
}
