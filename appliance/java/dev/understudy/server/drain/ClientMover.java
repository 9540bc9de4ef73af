package dev.understudy.server.drain;

import dev.understudy.data.json.JsonReader;
import dev.understudy.serve.health.Finding;
import dev.understudy.serve.readiness.Probe;
import dev.understudy.serve.readiness.Profile;
import dev.understudy.serve.readiness.ReadinessWatch;
import dev.understudy.serve.transact.Copies;
import dev.understudy.serve.transact.Databases;
import dev.understudy.serve.transact.Siblings;
import dev.understudy.server.session.Sessions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Moves clients in batches, each once the previous one has resumed. Thread-safe. */
public final class ClientMover {
    /** The name of this server among the loads. */
    static final String SELF = "this server";
    /** The first and smallest batch. */
    static final int BATCH_CLIENTS = 50;
    static final int POLL_MS = 100;
    /** How long no other server may be able to take clients, before a drain or a rebalance fails. */
    static final int ALONE_LIMIT_MS = 5_000;

    /** Batches grow, up to the limit, until one takes this long to resume. */
    private static final int BATCH_TARGET_MS = 1_200;
    private static final int BATCH_LIMIT_CLIENTS = 400;
    private static final int ANSWER_LIMIT_MS = 3_000;
    /** The next batch starts after this time anyway, because clients may have gone for good. */
    private static final int RESUME_LIMIT_MS = 3_000;
    /** The pause between the batches of a relay, which cannot see where its clients go. */
    private static final int RELAY_PAUSE_MS = 1_000;

    private final Sessions sessions;
    private final Databases databases;
    private final Supplier<List<Siblings>> siblings;
    private final ReadinessWatch readiness;
    private final BooleanSupplier isReady;
    private final DrainClock clock;
    private volatile long batchClients = BATCH_CLIENTS;

    /**
     * @param siblings one for each paired or clustered database
     * @param isReady whether this server serves all its databases on all its remotes
     */
    public ClientMover(Sessions sessions, Databases databases, Supplier<List<Siblings>> siblings, ReadinessWatch readiness, BooleanSupplier isReady) {
        this(sessions, databases, siblings, readiness, isReady, DrainClock.SYSTEM);
    }

    ClientMover(Sessions sessions, Databases databases, Supplier<List<Siblings>> siblings, ReadinessWatch readiness, BooleanSupplier isReady,
            DrainClock clock) {
        this.sessions = sessions;
        this.databases = databases;
        this.siblings = siblings;
        this.readiness = readiness;
        this.isReady = isReady;
        this.clock = clock;
    }

    /** See {@link dev.understudy.serve.transact.DatabaseOwner#answerLoad}. */
    public byte[] answer(JsonReader request) {
        return own(Load.Request.read(request)).encode();
    }

    private Load own(Load.Request request) {
        int moved = sessions.move(request.count(), request.ageMs(), request.withLockHolders());
        return new Load(countMovable(0), moved, isReady.getAsBoolean(), databases.all().stream().allMatch(database -> database.model().takesWrites()),
                readiness.profile(Probe.ALL).withoutSecrets());
    }

    /** Requests another server's profile; returns null if it gives none. Blocks. */
    public static Profile profile(Copies.Channel channel) {
        return ask(channel, Load.Request.QUERY).join().profile();
    }

    /** As {@link ReadinessWatch#obstacle}. */
    Optional<Finding> obstacle(String server, Load load) {
        return Optional.ofNullable(load.profile()).flatMap(profile -> readiness.obstacle(server, profile));
    }

    /** As {@link ReadinessWatch#testConnections}. */
    Optional<String> testConnections() {
        return readiness.testConnections();
    }

    long countMovable(long ageMs) {
        return sessions.countMovable(ageMs);
    }

    long countLeaving() {
        return sessions.countMoved();
    }

    List<Siblings> siblings() {
        return siblings.get();
    }

    boolean isRelay() {
        return databases.all().stream().anyMatch(database -> database.model().word().equals("relay"));
    }

    /** The loads of the other servers of one database. Blocks. */
    static SortedMap<String, Load> loads(Siblings others) {
        Map<String, CompletableFuture<Load>> answers = new HashMap<>();
        others.channels().forEach((name, channel) -> answers.put(name, ask(channel, Load.Request.QUERY)));
        SortedMap<String, Load> loads = new TreeMap<>();
        answers.forEach((name, answer) -> loads.put(name, answer.join()));
        return loads;
    }

    private static CompletableFuture<Load> ask(Copies.Channel channel, Load.Request request) {
        return channel.ask(request.encode()).thenApply(Load::decode).orTimeout(ANSWER_LIMIT_MS, TimeUnit.MILLISECONDS).exceptionally(_ -> Load.UNKNOWN);
    }

    /** The loads of this server and of the siblings of its first database. A server counts the clients of all its databases together. Blocks. */
    SortedMap<String, Load> loads() {
        SortedMap<String, Load> loads = siblings().stream().findFirst().map(ClientMover::loads).orElseGet(TreeMap::new);
        loads.put(SELF, own(Load.Request.QUERY));
        return loads;
    }

    void startSlowly() {
        batchClients = BATCH_CLIENTS;
    }

    /** Moves a batch away from one of the servers in {@link #loads()}, and waits for it to resume. Returns its size. */
    long move(String server, long count, long ageMs, boolean withLockHolders) {
        long startMs = nowMs();
        long before = total();
        Load.Request request = new Load.Request(Math.min(count, batchClients), ageMs + nowMs() - startMs, withLockHolders);
        long moved = server.equals(SELF) ? own(request).moved() : siblings().stream().findFirst().map(others -> others.channels().get(server))
                .map(channel -> ask(channel, request).join().moved()).orElse(0L);
        long deadlineMs = nowMs() + (siblings().isEmpty() ? RELAY_PAUSE_MS : RESUME_LIMIT_MS);
        // A few stragglers do not hold up the rest.
        while (total() < before - moved / 10 && nowMs() < deadlineMs) {
            pause(POLL_MS);
        }
        batchClients = siblings().isEmpty() ? BATCH_CLIENTS
                : Math.clamp(moved * BATCH_TARGET_MS / Math.max(nowMs() - startMs, BATCH_TARGET_MS / 2), BATCH_CLIENTS, BATCH_LIMIT_CLIENTS);
        return moved;
    }

    private long total() {
        return loads().values().stream().mapToLong(Load::clients).sum();
    }

    /** Returns whether a condition on the other servers comes to hold. Even a healthy one is unavailable for a moment when it changes connections. */
    boolean await(BooleanSupplier condition) {
        for (long deadlineMs = nowMs() + ALONE_LIMIT_MS; !condition.getAsBoolean(); pause(POLL_MS)) {
            if (nowMs() >= deadlineMs) {
                return false;
            }
        }
        return true;
    }

    long nowMs() {
        return clock.nowMs();
    }

    void pause(long ms) {
        clock.pause(ms);
    }
}
