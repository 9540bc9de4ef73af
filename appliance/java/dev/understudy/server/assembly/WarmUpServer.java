package dev.understudy.server.assembly;

import dev.understudy.base.replay.Tape;
import dev.understudy.cluster.raft.Entry;
import dev.understudy.data.engine.Changes;
import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.Provenance;
import dev.understudy.data.monitor.History;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.schema.SchemaReader;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.net.tls.TlsContext;
import dev.understudy.net.wire.IoLoops;
import dev.understudy.serve.transact.Databases;
import dev.understudy.serve.transact.Journal;
import dev.understudy.serve.transact.LockTable;
import dev.understudy.serve.transact.MemoryOnlyModel;
import dev.understudy.serve.transact.RandomUuids;
import dev.understudy.serve.transact.ServedDatabase;
import dev.understudy.serve.transact.WorkerThreads;
import dev.understudy.server.session.Sessions;
import dev.understudy.store.record.EphemeralColumns;
import dev.understudy.store.record.Position;
import dev.understudy.store.storage.LoggedDatabase;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The server on which a {@link WarmUp} runs. It shares nothing with the real one but code and certificates: its threads are its own, its database is a
 * sample in memory, and it has neither files nor remotes.
 */
final class WarmUpServer implements AutoCloseable {
    /** How many clients stay to be told what later ones write. */
    private static final int WATCHING_CLIENTS = 4;
    /** More than one client writes. What is remembered for longer would stay in the heap until its next full collection. */
    private static final int REMEMBERED_TRANSACTIONS = 20;

    private final IoLoops loops = new IoLoops(1);
    private final WorkerThreads threads = new WorkerThreads(loops, Tape.NONE);
    private final ServedDatabase served;
    private final Sessions sessions;
    private final ArrayDeque<WarmUpClient> connected = new ArrayDeque<>();

    /** Encodes records as for a file, and forgets them. */
    private record Unkept(LoggedDatabase log) implements Journal {
        @Override
        public Entry append(Changes changes, String comment, String client) {
            Provenance provenance = new Provenance(System.currentTimeMillis(), client, comment);
            Position position = log.append(changes, provenance);
            return new Entry(position.index(), position.id(), true, provenance);
        }

        @Override
        public void flush() {
            log.takeAppended();
        }

        @Override
        public void whenDurable(Consumer<OvsdbException> callback) {
            callback.accept(null);
        }
    }

    private WarmUpServer() {
        DatabaseSchema schema = SchemaReader.read(WarmUpClient.SCHEMA.getBytes(StandardCharsets.UTF_8));
        Database database = new Database(schema, new RandomUuids(Tape.NONE));
        Journal journal = new Unkept(new LoggedDatabase(database, EphemeralColumns.NONE, new Position(UuidAtom.ZERO, 0, UuidAtom.ZERO)));
        served = new ServedDatabase(schema, new History(UuidAtom.ZERO, REMEMBERED_TRANSACTIONS, History.SIZE_LIMIT_BYTES), threads.budget());
        served.serve(new MemoryOnlyModel(database, journal, served, false, false,
                threads.means("writer", WarmUpServer::nowMs)));
        ServerDatabase serverDatabase = new ServerDatabase(Tape.NONE, threads, WarmUpServer::nowMs);
        serverDatabase.add(served);
        Databases databases = new Databases();
        databases.add(serverDatabase.served());
        databases.add(served);
        // Its clients are no servers, and convert nothing.
        sessions = new Sessions(new Sessions.Means(UuidAtom.ZERO, databases, new LockTable(), threads.clientWork(), null, null));
    }

    private static long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    /**
     * Makes a server, has it serve clients one after the other, and ends it.
     *
     * @param tls what the real server uses, or null
     * @param goesOn asked before each client
     * @return how many were served
     */
    static int serve(TlsContext tls, int clients, BooleanSupplier goesOn) throws IOException, InterruptedException {
        try (WarmUpServer server = new WarmUpServer()) {
            return server.serveOver(server.canUse(tls) ? tls : null, clients, goesOn);
        }
    }

    /** A certificate may be good for servers only. And as long as there is no CA, a client would save that of its server. */
    private boolean canUse(TlsContext tls) throws InterruptedException {
        if (tls == null || tls.bootstrapTo() != null) {
            return false;
        }
        try {
            connect(tls);
            return true;
        } catch (IOException refused) {
            return false;
        }
    }

    private int serveOver(TlsContext tls, int clients, BooleanSupplier goesOn) throws IOException, InterruptedException {
        UuidAtom known = UuidAtom.ZERO;
        int number = 0;
        for (; number < clients && goesOn.getAsBoolean(); number++) {
            WarmUpClient client = connect(tls);
            // Most clients have missed a little, some nothing, and some everything.
            client.resume(number % 10 == 0 ? UuidAtom.ZERO : number % 3 == 0 ? served.history().head().id() : known);
            known = served.history().head().id();
            client.write(number);
        }
        return number;
    }

    private WarmUpClient connect(TlsContext tls) throws IOException, InterruptedException {
        if (connected.size() > WATCHING_CLIENTS) {
            connected.removeFirst().close();
        }
        connected.addLast(new WarmUpClient(loops, tls, sessions::begin));
        connected.getLast().greet();
        return connected.getLast();
    }

    @Override
    public void close() {
        // A loop that is busy when it is told to end may leave its sockets open.
        connected.forEach(WarmUpClient::close);
        sessions.closeAll("warmed up");
        loops.close();
        threads.close();
    }
}
