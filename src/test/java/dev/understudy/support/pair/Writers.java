package dev.understudy.support.pair;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * Clients that write without end, each on a thread with a connection of its own and some transactions in flight. One that is refused, disconnected or left
 * without an answer tries the next server. Nothing is ever sent twice, so what was not acknowledged has an unknown outcome.
 */
public final class Writers implements AutoCloseable {
    private static final Duration CONNECT_LIMIT = Duration.ofMillis(200);
    private static final long RETRY_MS = 5;
    private static final long END_LIMIT_MS = 90_000;
    private static final int ANY = -1;

    private final List<InetSocketAddress> servers;
    private final Pen pen;
    private final ServerNumbers numbers;
    private final int inFlight;
    private final Duration patience;
    private final long restMs;
    private final List<Writer> writers = new ArrayList<>();
    private final Set<String> refusals = new ConcurrentSkipListSet<>();
    private volatile boolean stopping;

    /**
     * @param servers who may be written to, in the order in which they are tried
     * @param count how many writers
     * @param firstNumber the number of the first of them, by which its writes are known
     * @param inFlight how many transactions each has in flight
     * @param patience how long a writer waits for an answer before it looks elsewhere
     * @param restMs how long a writer rests after each answer
     */
    public Writers(List<InetSocketAddress> servers, int count, int firstNumber, int inFlight, Duration patience, long restMs) {
        this(servers, Contents::insert, null, count, firstNumber, inFlight, patience, restMs);
    }

    /**
     * Writers who reach whoever is active by one address that moves.
     *
     * @param pen what is written
     * @param numbers tells the servers that are met there apart
     */
    public Writers(InetSocketAddress address, Pen pen, ServerNumbers numbers, int count, int firstNumber, Duration patience, long restMs) {
        this(List.of(address), pen, numbers, count, firstNumber, 1, patience, restMs);
    }

    private Writers(List<InetSocketAddress> servers, Pen pen, ServerNumbers numbers, int count, int firstNumber, int inFlight, Duration patience, long restMs) {
        this.servers = List.copyOf(servers);
        this.pen = pen;
        this.numbers = numbers;
        this.inFlight = inFlight;
        this.patience = patience;
        this.restMs = restMs;
        for (int i = 0; i < count; i++) {
            writers.add(new Writer(firstNumber + i));
        }
    }

    /** Makes the params of a "transact" that inserts a row by which the write is known; single quotes stand for double ones. */
    public interface Pen {
        String write(int writer, int serial);
    }

    /** Starts all; they are in the network namespace that the calling thread is in. */
    public void start() {
        writers.forEach(writer -> writer.thread.start());
    }

    /** Lets no more be sent, and returns when every writer has its last answers, or has lost patience. */
    public void stop() {
        stopping = true;
        for (Writer writer : writers) {
            try {
                writer.thread.join(END_LIMIT_MS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new Trouble("interrupted", e);
            }
            if (writer.thread.isAlive()) {
                throw new Trouble("a writer does not end");
            }
        }
    }

    /** From now on the first half can reach this server only, and the others only another one. */
    public void divide(int server) {
        for (int i = 0; i < writers.size(); i++) {
            if (i < writers.size() / 2) {
                writers.get(i).only = server;
            } else {
                writers.get(i).never = server;
            }
        }
    }

    /** Whether each writer has had an answer. */
    public boolean allWrite() {
        return writers.stream().allMatch(writer -> writer.ledger.acknowledged() > 0);
    }

    /** How many writes were acknowledged, all in all. */
    public int acknowledged() {
        return writers.stream().mapToInt(writer -> writer.ledger.acknowledged()).sum();
    }

    /** When each of them was acknowledged, and by whom. */
    public List<Acknowledgement> acknowledgements() {
        return writers.stream().flatMap(writer -> writer.ledger.acknowledgements().stream()).toList();
    }

    /** The acknowledged writes that are not among these. */
    public List<Ledger.Entry> missing(Set<Ledger.Entry> present) {
        return writers.stream().flatMap(writer -> writer.ledger.missing(present).stream()).toList();
    }

    /** The nanoseconds from this time to the first write that this server acknowledged after it; -1 if there is none yet. */
    public long nanosToNext(long time, int server) {
        return writers.stream().mapToLong(writer -> writer.ledger.firstAfter(time, server)).filter(first -> first >= 0).min().orElse(time - 1) - time;
    }

    /** The longest pause, in nanoseconds, that a writer had that was not confined to a server; see {@link Ledger#longestPauseSince}. */
    public long longestPauseSince(long time) {
        return writers.stream().filter(writer -> writer.only == ANY).mapToLong(writer -> writer.ledger.longestPauseSince(time)).max().orElse(0);
    }

    /** The errors with which writes were refused, each once. */
    public Set<String> refusals() {
        return Collections.unmodifiableSet(new TreeSet<>(refusals));
    }

    @Override
    public void close() {
        stop();
    }

    private final class Writer implements Runnable {
        private final int number;
        private final Ledger ledger;
        private final Thread thread;
        private volatile int only = ANY;
        private volatile int never = ANY;

        Writer(int number) {
            this.number = number;
            ledger = new Ledger(number);
            thread = Thread.ofPlatform().daemon().name("writer " + number).unstarted(this);
        }

        @Override
        public void run() {
            int server = 0;
            while (!stopping) {
                try (Client client = Client.open(servers.get(server), CONNECT_LIMIT)) {
                    write(client, server, numbers == null ? server : numbers.of(client, patience));
                } catch (IOException e) {
                    // What was in flight has an unknown outcome.
                }
                if (!stopping) {
                    server = next(server);
                    Waiting.pause(RETRY_MS);
                }
            }
        }

        private int next(int server) {
            if (only != ANY) {
                return only;
            }
            int next = (server + 1) % servers.size();
            return next == never ? (next + 1) % servers.size() : next;
        }

        /**
         * Writes until it is refused or told to stop.
         *
         * @param known the number by which the ledger knows the server
         */
        private void write(Client client, int server, int known) throws IOException {
            ArrayDeque<Integer> sent = new ArrayDeque<>();
            while (mayUse(server)) {
                while (!stopping && sent.size() < inFlight) {
                    int serial = ledger.next();
                    sent.add(serial);
                    client.send("transact", pen.write(number, serial));
                }
                if (sent.isEmpty()) {
                    return;
                }
                Client.Reply reply = client.reply(patience);
                int serial = sent.remove();
                if (!reply.committed()) {
                    refusals.add(String.valueOf(reply.error() == null ? reply.result() : reply.error()));
                    return;
                }
                ledger.acknowledge(serial, known, System.nanoTime());
                if (restMs > 0) {
                    Waiting.pause(restMs);
                }
            }
        }

        private boolean mayUse(int server) {
            return server != never && (only == ANY || only == server);
        }
    }
}
