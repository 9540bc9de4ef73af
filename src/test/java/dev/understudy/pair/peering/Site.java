package dev.understudy.pair.peering;

import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.Transaction;
import dev.understudy.data.engine.UuidSource;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.SchemaReader;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.net.socket.Remote;
import dev.understudy.net.tls.Tls;
import dev.understudy.net.tls.TlsSettings;
import dev.understudy.net.wire.CloseReason;
import dev.understudy.net.wire.Connection;
import dev.understudy.net.wire.ConnectionHandler;
import dev.understudy.net.wire.Connector;
import dev.understudy.net.wire.IoLoops;
import dev.understudy.net.wire.JsonRpcMessage;
import dev.understudy.net.wire.Listener;
import dev.understudy.net.wire.RemoteOptions;
import dev.understudy.net.wire.WireLimits;
import dev.understudy.pair.protocol.InitialRole;
import dev.understudy.pair.protocol.OwnRegister;
import dev.understudy.pair.protocol.PersistentFacts;
import dev.understudy.pair.protocol.Settings;
import dev.understudy.pair.protocol.Timeouts;
import dev.understudy.serve.role.CommitPolicy;
import dev.understudy.serve.role.DatabaseStatus;
import dev.understudy.serve.role.ServerId;
import dev.understudy.store.record.Position;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/** One server of a test, with one database, whose copy is in memory; it listens on a UNIX socket unless it is told to use TLS. */
final class Site implements LocalServer, AutoCloseable {
    private static final int PATIENCE_SECONDS = 60;
    static final String DATABASE = "D";
    /** The limits on answers and switchovers are long, so that a busy machine neither drops a backup nor cancels a switchover. */
    private static final Timeouts TIMING = new Timeouts(100, 10_000, 500, 300, 300, 0, 10_000, 10_000, false);

    /** No server is named, so any server that may write to the databases may become a backup. */
    private static final Membership OPEN = new Membership() {
        @Override
        public boolean isNamed(ServerId server) {
            return false;
        }

        @Override
        public boolean isClosed() {
            return false;
        }

        @Override
        public String proof(String challenge, String text) {
            return null;
        }

        @Override
        public boolean accepts(String proof, String challenge, String text) {
            return false;
        }
    };

    final String name;
    final MemoryCopy copy;
    final Peers peers;
    final List<String> troubles = new CopyOnWriteArrayList<>();
    final List<Connection> accepted = new CopyOnWriteArrayList<>();
    private final Path directory;
    private final Tls tls;
    private final IoLoops loops = new IoLoops(2, WireLimits.defaults());
    private final ScheduledExecutorService timer = Executors.newScheduledThreadPool(1);
    private final ExecutorService own = Executors.newSingleThreadExecutor();
    private final ExecutorService disk = Executors.newSingleThreadExecutor();
    private final ExecutorService workers = Executors.newFixedThreadPool(2);
    private final DatabaseSchema schema;
    private final List<AutoCloseable> open = new ArrayList<>();
    private final InitialRole lazily;
    /** Why its file cannot be written, or null. */
    volatile String failure;
    private final boolean isReplica;
    private Listener secured;
    volatile Participation participation;
    private final PartnerKeys partnerKeys = new PartnerKeys(_ -> { }, this::announce);
    volatile Membership membership = OPEN;
    /** Whether it was told to follow as the first thing that it had to do with other servers. */
    volatile boolean newcomer;
    /** By what others know it again. */
    volatile String key;
    /** Whether it leaves questions about its contents unanswered. */
    volatile boolean isMute;
    /** Runs in the middle of each description that it makes as a follower, so that a test can do there what another thread might. */
    volatile Runnable whileDescribing = () -> { };
    /** How many more times its database is found before it is removed. */
    final AtomicLong findsLeft = new AtomicLong(Long.MAX_VALUE);

    private Site(Path directory, String name, Position start, InitialRole lazily, boolean isReplica, int rows, String schemaText) {
        this.directory = directory;
        this.name = name;
        this.key = "key of " + name;
        this.lazily = lazily;
        this.isReplica = isReplica;
        this.tls = new Tls(loops.background());
        this.schema = SchemaReader.read(schemaText.replace('\'', '"').getBytes());
        this.copy = new MemoryCopy(start, contents(rows), disk);
        this.peers = new Peers(() -> new ServerId(name), "instance of " + directory.resolve(name) + start, loops.newOrderedExecutor(), workers,
                PeerClock.of(timer), this);
        timer.scheduleWithFixedDelay(peers::look, 1, 1, TimeUnit.SECONDS);
        open.add(Listener.open(loops, remote("punix:" + name), options(), tls, Accepted::new));
    }

    static final String SCHEMA = "{'name':'D','version':'1.0.0','tables':{'T':{'isRoot':true,'columns':{'n':{'type':'integer'},"
            + "'x':{'type':'real'},'e':{'type':'integer','ephemeral':true}}}}}";

    /** A position that only equal seeds share. */
    static Position start(long lineage, long index) {
        return new Position(UuidAtom.of(lineage, lineage), index, UuidAtom.of(lineage, index));
    }

    static Site active(Path directory, String name) {
        return new Site(directory, name, start(1, 0), InitialRole.ACTIVE, false, 0, SCHEMA);
    }

    static Site active(Path directory, String name, Position start, int rows) {
        return new Site(directory, name, start, InitialRole.ACTIVE, false, rows, SCHEMA);
    }

    static Site backup(Path directory, String name) {
        return new Site(directory, name, start(1, 0), InitialRole.BACKUP, false, 0, SCHEMA);
    }

    static Site backup(Path directory, String name, Position start, String schema) {
        return new Site(directory, name, start, InitialRole.BACKUP, false, 0, schema);
    }

    static Site replica(Path directory, String name) {
        return new Site(directory, name, start(1, 0), InitialRole.BACKUP, true, 0, SCHEMA);
    }

    private Database contents(int rows) {
        Database database = new Database(schema, newUuids());
        Transaction transaction = new Transaction(database);
        for (int i = 0; i < rows; i++) {
            var columns = schema.table("T").columns().stream().map(column -> column.defaultDatum()).toArray(dev.understudy.data.value.Datum[]::new);
            columns[schema.table("T").column("n").index()] = dev.understudy.data.value.IntegerAtom.of(i);
            columns[schema.table("T").column("x").index()] = dev.understudy.data.value.RealAtom.of(0.1 + 0.2);
            transaction.insert(schema.table("T"), UuidAtom.of(i + 1, i + 1), columns);
        }
        transaction.commit();
        return database;
    }

    private Remote remote(String text) {
        return Remote.parse(text, directory);
    }

    /** Is reached by TLS from now on, and connects by it. */
    Site secure(TlsSettings settings) {
        tls.configure(settings);
        secured = Listener.open(loops, remote("pssl:0:127.0.0.1"), options(), tls, Accepted::new);
        open.add(secured);
        await("listening", secured::isListening);
        return this;
    }

    private Remote place() {
        return remote(secured == null ? "unix:" + name : "ssl:127.0.0.1:" + secured.boundPort());
    }

    private static RemoteOptions options() {
        return new RemoteOptions(0, 1000, 0);
    }

    IoLoops loops() {
        return loops;
    }

    /** What a session does with our messages. */
    private final class Accepted implements ConnectionHandler {
        private PeerLink link;

        Accepted(Connection connection) {
            accepted.add(connection);
        }

        @Override
        public void onMessage(Connection connection, JsonRpcMessage message) {
            if (message.method().equals(PeerMethod.HELLO)) {
                link = PeerConnection.accept(peers, connection, message);
            } else {
                link.deliver(message);
            }
        }

        @Override
        public void onClosed(Connection connection, CloseReason reason) {
            if (link != null) {
                link.closed();
            }
        }
    }

    /** Connects to another, to stay connected. Closing the result returns only when no more messages cross the connection. */
    AutoCloseable dial(Site other) {
        participation(DATABASE, true);
        return dialWithoutPart(other);
    }

    AutoCloseable dialWithoutPart(Site other) {
        Connector connector = Connector.open(loops, other.place(), options(), tls,
                connection -> PeerConnection.greet(peers, DATABASE, connection, this::refusePlain, trouble -> troubles.add(String.valueOf(trouble))));
        open.add(connector);
        return () -> {
            connector.close();
            await("the connection is closed", () -> connector.connection() == null);
        };
    }

    private ConnectionHandler refusePlain(Connection connection) {
        return null;
    }

    /** Connects to another with nothing but a handler. */
    Connector raw(Site other, java.util.function.Function<Connection, ConnectionHandler> handler) {
        Connector connector = Connector.open(loops, other.place(), options(), tls, handler::apply);
        open.add(connector);
        return connector;
    }

    @Override
    public Kept find(String database) {
        String role = lazily == InitialRole.ACTIVE ? "standalone" : isReplica ? "replica" : "backup";
        return database.equals(DATABASE) && findsLeft.getAndDecrement() > 0 ? new Kept(copy.last(), schema, role, false, failure, participation) : null;
    }

    @Override
    public synchronized Participation participation(String database, boolean follows) {
        if (participation == null) {
            Participation made = unstartedParticipation(database);
            copy.tell(made);
            copy.released = copy.last().index();
            participation = made;
            made.begin(copy, PersistentFacts.alone(copy.last()), participant -> new OwnRegister(participant::register));
        }
        return participation;
    }

    Participation unstartedParticipation(String database) {
        Settings settings = new Settings(new ServerId(name), new CommitPolicy.Sync(1), TIMING, isReplica, lazily);
        return new Participation(database, settings, peers,
                new Participation.Means(PeerClock.of(timer), own, System::currentTimeMillis, (roleStatus, why) -> { }, event -> { }));
    }

    @Override
    public void seek(String database, SortedSet<String> remotes) {}

    @Override
    public boolean isAsking(String database) {
        return false;
    }

    @Override
    public boolean leads(String database) {
        return false;
    }

    @Override
    public boolean hasSource(String database) {
        return lazily == InitialRole.BACKUP;
    }

    @Override
    public void giveWay(String database, ServerId to, String why) {}

    @Override
    public boolean isNewcomer(String database) {
        whileDescribing.run();
        return newcomer && participation == null;
    }

    @Override
    public boolean mirror(String database) {
        return true;
    }

    @Override
    public void joined(String database) {}

    @Override
    public UuidSource newUuids() {
        return new Random(7)::nextLong;
    }

    @Override
    public List<String> changesAfter(String database, long index) {
        return List.of("T: some rows");
    }

    @Override
    public String key() {
        return key;
    }

    private void announce() {
        peers.announce();
    }

    @Override
    public PartnerKeys partnerKeys() {
        return partnerKeys;
    }

    @Override
    public CompletableFuture<byte[]> answerCall(String database, ServerId from, byte[] message) {
        return CompletableFuture.completedFuture(message);
    }

    @Override
    public CompletableFuture<byte[]> answerVerification(String database, ServerId from, byte[] question) {
        return isMute ? new CompletableFuture<>() : CompletableFuture.completedFuture(question);
    }

    @Override
    public Membership membership() {
        return membership;
    }

    String role() {
        return participation == null || participation.roleStatus() == null ? "none" : participation.roleStatus().role().toString();
    }

    boolean isActive() {
        return role().equals("active");
    }

    boolean hasInSync(String other) {
        return !role().equals("none") && participation.roleStatus().register().inSync().contains(new ServerId(other));
    }

    DatabaseStatus status() {
        return new PeersAdministration(peers, () -> List.of(DATABASE), Participation::promote, status -> status).status().getFirst();
    }

    static void await(String what, BooleanSupplier condition) {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() > end) {
                throw new AssertionError("did not come about: " + what);
            }
            try {
                Thread.sleep(5);
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        }
    }

    static RequestOutcome outcome(java.util.concurrent.CompletableFuture<RequestOutcome> future) {
        return future.orTimeout(PATIENCE_SECONDS, TimeUnit.SECONDS).join();
    }

    @Override
    public void close() throws Exception {
        for (AutoCloseable one : open) {
            one.close();
        }
        if (participation != null) {
            participation.end().orTimeout(PATIENCE_SECONDS, TimeUnit.SECONDS).join();
        }
        peers.close();
        loops.close();
        timer.shutdownNow();
        own.shutdownNow();
        disk.shutdownNow();
        workers.shutdownNow();
    }
}
