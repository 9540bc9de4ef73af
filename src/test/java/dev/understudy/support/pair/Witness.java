package dev.understudy.support.pair;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The third voter of a group, which holds no database. */
public final class Witness implements AutoCloseable {
    private static final Path PROGRAM = Path.of("appliance/bin/understudy").toAbsolutePath();

    private final Host host;
    private final Thread endWithUs = new Thread(this::kill);
    private Process process;
    private List<String> options = List.of();

    public Witness(Host host) {
        this.host = host;
        Runtime.getRuntime().addShutdownHook(endWithUs);
    }

    public Host host() {
        return host;
    }

    public boolean isRunning() {
        return process != null && process.isAlive();
    }

    /** Starts it, and does not wait. */
    public void start(List<String> with) {
        options = List.copyOf(with);
        List<String> command = new ArrayList<>(host.prefix());
        command.addAll(List.of(PROGRAM.toString(), "witness"));
        command.addAll(options);
        command.add(host.disk().resolve("vote").toString());
        command.addAll(List.of("--log-file=" + host.runDirectory().resolve("log"), "-vconsole:off", "--unixctl=" + host.runDirectory().resolve("ctl")));
        ProcessBuilder builder = new ProcessBuilder(command).directory(host.runDirectory().toFile()).redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(host.runDirectory().resolve("console").toFile()));
        try {
            process = builder.start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Starts it as the last time. */
    public void start() {
        start(options);
    }

    String status() throws IOException {
        return Shell.run("/usr/bin/ovs-appctl", "--timeout=20", "-t", host.runDirectory().resolve("ctl").toString(), "understudy/status");
    }

    /** SIGKILL. */
    public void kill() {
        if (process != null) {
            process.destroyForcibly();
            try {
                process.waitFor();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** The last it said. */
    @Override
    public String toString() {
        return (isRunning() ? "the witness runs" : "the witness does not run") + Member.lastWords(host);
    }

    @Override
    public void close() {
        kill();
        try {
            Runtime.getRuntime().removeShutdownHook(endWithUs);
        } catch (IllegalStateException e) {
            // The machine is ending, and the hook runs.
        }
        host.close();
    }
}
