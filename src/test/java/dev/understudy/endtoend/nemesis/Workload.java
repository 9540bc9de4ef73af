package dev.understudy.endtoend.nemesis;

import dev.understudy.support.pair.Client;
import dev.understudy.support.pair.Trouble;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/** The clients of a round: writers, lock holders, a reader and monitors. Each connects to a random server, and to another one after any error. */
final class Workload implements AutoCloseable {
    static final List<String> MONITORS = List.of("monitor0", "monitor1");
    /** How long {@link #burst} waits for the clients to end their current rest. */
    static final int BURST_LEAD_MS = 80;
    /** Impatient writers find a new leader quickly. Patient ones are still there when a deposed leader sends a late acknowledgement. */
    private static final List<Duration> WRITER_PATIENCE = List.of(Duration.ofMillis(500), Duration.ofSeconds(1), Duration.ofSeconds(3), Duration.ofSeconds(10));
    /** Longer than a cluster keeps the lock of a client whose server is lost. */
    private static final Duration LOCKER_PATIENCE = Duration.ofSeconds(7);
    private static final Duration READER_PATIENCE = Duration.ofSeconds(1);
    private static final int LOCKERS = 2;
    private static final int WRITES_PER_GRANT = 5;
    private static final int WRITES_PER_READ = 4;
    private static final int PIPELINE_WRITES = 4;
    private static final int TURNS_PER_PIPELINE = 8;
    private static final int REST_LIMIT_MS = 80;
    private static final int BURST_REST_LIMIT_MS = 4;
    private static final int BURST_MS = 400;
    private static final int CONNECTION_LIMIT_MS = 5_000;
    private static final int RECONNECT_PAUSE_MS = 50;
    /** Even the longer rests must be too short for {@link Recovery} to take them for a stall. */
    private static final int SLOW_PAUSE_FACTOR = 5;
    private static final int GATE_PERMITS = WRITER_PATIENCE.size() + LOCKERS;

    private final Deployment deployment;
    private final History history;
    private final List<Thread> threads = new ArrayList<>();
    /** Each writer holds a permit while it has a request outstanding. */
    private final Semaphore gate = new Semaphore(GATE_PERMITS, true);
    private final AtomicLong grants = new AtomicLong();
    private final AtomicReference<RuntimeException> failure = new AtomicReference<>();
    private volatile long burstEndMs;
    private volatile int pauseFactor = 1;
    private volatile boolean isStopped;

    private interface Script {
        void run(Session session, Random random) throws IOException;
    }

    Workload(Deployment deployment, History history) {
        this.deployment = deployment;
        this.history = history;
    }

    /** Initializes the database and starts the clients. */
    void start(Random random) {
        initialize(deployment);
        startWriters(random);
        startReaders(random);
    }

    static void initialize(Deployment deployment) {
        Recovery.poll("the first write", () -> {
            try (Client client = deployment.leader().orElseThrow(() -> new IOException("no leader")).connect()) {
                return Queries.initialize(client, LOCKER_PATIENCE);
            }
        });
    }

    /** Also restarts the writers after {@link #close}. */
    void startWriters(Random random) {
        isStopped = false;
        gate.drainPermits();
        resumeWriters();
        for (int i = 0; i < WRITER_PATIENCE.size(); i++) {
            startClient("writer" + i, WRITER_PATIENCE.get(i), random.nextLong(), this::write);
        }
        for (int i = 0; i < LOCKERS; i++) {
            startClient("locker" + i, LOCKER_PATIENCE, random.nextLong(), this::writeUnderLock);
        }
    }

    void startReaders(Random random) {
        startClient("reader", READER_PATIENCE, random.nextLong(), this::read);
        for (String name : MONITORS) {
            Monitor monitor = new Monitor(name, history, deployment.clientsNeedLeader());
            startClient(name, Monitor.PATIENCE, random.nextLong(), (session, own) -> monitor.follow(session, own.nextInt(CONNECTION_LIMIT_MS)));
        }
    }

    private void startClient(String name, Duration patience, long seed, Script script) {
        threads.add(Thread.ofPlatform().name(name).daemon().start(() -> {
            Random random = new Random(seed);
            while (!isStopped) {
                List<Node> servers = deployment.servers();
                Node server = servers.get(random.nextInt(servers.size()));
                try (Session session = new Session(name, server, history, random, patience)) {
                    script.run(session, random);
                } catch (IOException e) {
                    pause(RECONNECT_PAUSE_MS);
                } catch (RuntimeException e) {
                    failure.compareAndSet(null, e);
                    return;
                }
            }
        }));
    }

    /** Sends requests for a random time, with rests in between. */
    private void repeat(Random random, Work requests) throws IOException {
        long endMs = history.nowMs() + random.nextInt(CONNECTION_LIMIT_MS);
        while (!isStopped && history.nowMs() < endMs) {
            requests.run();
            rest(random);
        }
    }

    private void rest(Random random) {
        pause(random.nextInt(history.nowMs() < burstEndMs ? BURST_REST_LIMIT_MS : REST_LIMIT_MS));
    }

    /** Sleeps in parts, so that a slow client is back in time for the next {@link #burst}. */
    private void pause(int milliseconds) {
        for (int i = 0; i < pauseFactor; i++) {
            Waiting.pause(milliseconds);
        }
    }

    /** Slow clients leave the CPU to servers that are starting or catching up. */
    void setSlow(boolean isSlow) {
        pauseFactor = isSlow ? SLOW_PAUSE_FACTOR : 1;
    }

    /** Has the clients work almost without rest for a moment, so that an action meets writes in flight. */
    void burst() {
        burstEndMs = history.nowMs() + BURST_MS;
        Waiting.pause(BURST_LEAD_MS);
    }

    private void throughGate(Work requests) throws IOException {
        gate.acquireUninterruptibly();
        try {
            if (!isStopped) {
                requests.run();
            }
        } finally {
            gate.release();
        }
    }

    private void write(Session session, Random random) throws IOException {
        session.requireUsable(deployment.clientsNeedLeader());
        repeat(random, () -> {
            throughGate(() -> session.write(random.nextInt(TURNS_PER_PIPELINE) == 0 ? PIPELINE_WRITES : 1));
            if (random.nextInt(WRITES_PER_READ) == 0) {
                session.read();
            }
        });
    }

    private void writeUnderLock(Session session, Random random) throws IOException {
        session.requireUsable(deployment.clientsNeedLeader());
        repeat(random, () -> throughGate(() -> {
            session.lock(grants::incrementAndGet);
            for (int i = 0; i < WRITES_PER_GRANT; i++) {
                session.write(1);
                rest(random);
            }
            session.unlock();
        }));
    }

    /** Reads from any server, also from a backup or one that is cut off. */
    private void read(Session session, Random random) throws IOException {
        repeat(random, session::read);
    }

    /** Returns when no write is outstanding. Any thread may call {@link #resumeWriters} afterwards. */
    void pauseWriters() {
        gate.acquireUninterruptibly(GATE_PERMITS);
        history.add(new Event.WritersPaused(true));
    }

    void resumeWriters() {
        history.add(new Event.WritersPaused(false));
        gate.release(GATE_PERMITS);
    }

    /** Fails if a client has ended with an unexpected exception, such as one for a malformed message. */
    void requireAlive() {
        if (failure.get() != null) {
            throw new Trouble("a client has failed", failure.get());
        }
    }

    /** Stops the clients, and waits for their outstanding requests. */
    @Override
    public void close() {
        isStopped = true;
        setSlow(false);
        history.add(new Event.WritersPaused(true));
        gate.release(GATE_PERMITS);
        for (Thread thread : threads) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new Trouble("interrupted", e);
            }
        }
    }
}
