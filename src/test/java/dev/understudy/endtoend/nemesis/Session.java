package dev.understudy.endtoend.nemesis;

import dev.understudy.support.Json;
import dev.understudy.support.pair.Client;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;

/** One client connection that records its reads and writes in the history. For one thread. */
final class Session implements AutoCloseable {
    private static final Duration CONNECT_LIMIT = Duration.ofMillis(300);
    private static final int ID_STRIDE_LIMIT = 1_000;
    private static final int WRITES_PER_LARGE_WRITE = 500;

    private final String name;
    private final Node server;
    private final Client client;
    private final History history;
    private final Random random;
    private final Duration patience;
    private long grant = Event.UNFENCED;

    /** @param patience how long the client waits for a reply before it gives up the connection */
    Session(String name, Node server, History history, Random random, Duration patience) throws IOException {
        this.name = name + "#" + history.nextConnection() + "@" + server;
        this.server = server;
        this.history = history;
        this.random = random;
        this.patience = patience;
        client = Client.open(server.address(), CONNECT_LIMIT);
    }

    String name() {
        return name;
    }

    Client client() {
        return client;
    }

    /** Fails unless the server is connected and, if that is required, the leader. */
    void requireUsable(boolean needsLeader) throws IOException {
        Queries.ServerRow row = Queries.serverRow(client, CONNECT_LIMIT);
        if (!row.isConnected() || (needsLeader && !row.isLeader())) {
            throw new IOException("not usable: " + row);
        }
    }

    /** Reads the state and, from a leader, the index. */
    void read() throws IOException {
        State state = Queries.read(client, patience);
        history.add(new Event.Read(name, state));
        Queries.ServerRow row = Queries.serverRow(client, patience);
        if (row.isConnected() && row.isLeader() && row.index() != 0) {
            history.add(new Event.LeaderIndex(server.toString(), state, row.index()));
        }
    }

    /** Waits for the lock. Later writes assert it. */
    void lock(Supplier<Long> grants) throws IOException {
        if (!Boolean.TRUE.equals(Json.map(client.call("lock", "['" + Queries.LOCK + "']", patience)).get("locked"))) {
            while (!"locked".equals(client.notification(patience).get("method"))) {
                continue;
            }
        }
        grant = grants.get();
        history.add(new Event.Granted(name, grant));
    }

    void unlock() throws IOException {
        client.call("unlock", "['" + Queries.LOCK + "']", patience);
        client.takeNotifications();
        grant = Event.UNFENCED;
    }

    /** Pipelines writes. Fails unless all are acknowledged, and also if the server has reported that the lock was lost. */
    void write(int count) throws IOException {
        Map<Long, Long> writesByRequest = new HashMap<>();
        while (writesByRequest.size() < count) {
            boolean isLarge = random.nextInt(WRITES_PER_LARGE_WRITE) == 0;
            long id = history.invoke(name, 1 + random.nextInt(ID_STRIDE_LIMIT));
            writesByRequest.put(client.send("transact", Queries.write(id, grant != Event.UNFENCED, isLarge)), id);
        }
        while (!writesByRequest.isEmpty()) {
            Client.Reply reply = client.reply(patience);
            recordOutcome(writesByRequest.remove(reply.id()), reply);
        }
    }

    private void recordOutcome(long id, Client.Reply reply) throws IOException {
        if (!reply.committed()) {
            String error = String.valueOf(reply.error() != null ? reply.error() : reply.result());
            // The manual allows a canceled write to have happened.
            history.add(error.contains("canceled") ? new Event.Note("write " + id + " was canceled") : new Event.Refused(name, id, error));
            throw new IOException(error);
        }
        // After "stolen" or a second "locked", the write may have run under a later grant.
        boolean hasGrantEnded = !client.takeNotifications().isEmpty();
        history.add(new Event.Acknowledged(name, id, Queries.stateIn(reply.result()), hasGrantEnded ? Event.UNFENCED : grant));
        if (hasGrantEnded) {
            throw new IOException("the lock was lost");
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
