package dev.understudy.cli.understudy;

import dev.understudy.cli.FatalException;
import dev.understudy.data.engine.Database;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.net.client.RpcConnection;
import dev.understudy.net.client.SystemError;
import dev.understudy.net.socket.RemoteList;
import dev.understudy.net.wire.JsonRpcMessage;
import dev.understudy.relay.replication.SourceCheck;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** The connection of {@code mirror} to a server from a list of remotes, for as long as that passes the {@link SourceCheck}. */
final class MirrorSource implements Closeable {
    private static final int RETRY_PAUSE_MS = 250;
    /** About 30 seconds, for the other members of a cluster to elect a leader and catch up. */
    private static final int RETRY_LIMIT_ROUNDS = 120;

    private final ReplayCommand.Connecting connecting;
    private final List<String> remotes;
    private final SourceCheck check;
    /** Null between servers. */
    private RpcConnection connection;
    private int next;

    /** The connection has failed, or the server must be left. */
    static final class LostException extends IOException {
        private static final long serialVersionUID = 1L;

        LostException(String message) {
            super(message);
        }
    }

    MirrorSource(ReplayCommand.Connecting connecting, String servers, String database) {
        RemoteList list = RemoteList.of(servers);
        this.connecting = connecting;
        this.remotes = list.remotes();
        this.check = new SourceCheck(database);
        check.requireCluster(list.clusterId());
    }

    /** Tries each server once. */
    void connect() throws LostException {
        List<String> reasons = new ArrayList<>();
        while (reasons.size() < remotes.size()) {
            String remote = remotes.get(next++ % remotes.size());
            try {
                close();
                connection = connecting.connect(remote);
                check.reset();
                JsonRpcMessage answer = connection.call("monitor_cond", SourceCheck.writeMonitor(new JsonWriter().beginArray()).endArray());
                leaveUnlessNull(answer.kind() == JsonRpcMessage.Kind.ERROR ? check.withoutMonitor() : check.update(answer.result()));
                return;
            } catch (IOException e) {
                reasons.add(remote + ": " + SystemError.text(e));
            }
        }
        throw new LostException(reasons.isEmpty() ? "no remote is given" : String.join("; ", reasons));
    }

    /** Moves to another server, or fails with the loss if the list has none. */
    void replace(LostException loss) throws LostException, InterruptedException {
        LostException last = loss;
        for (int round = 0; remotes.size() > 1 && round < RETRY_LIMIT_ROUNDS; round++) {
            Thread.sleep(RETRY_PAUSE_MS);
            try {
                connect();
                return;
            } catch (LostException e) {
                last = e;
            }
        }
        throw last;
    }

    private static void leaveUnlessNull(String obstacle) throws LostException {
        if (obstacle != null) {
            throw new LostException(obstacle.replace("; trying another server", ""));
        }
    }

    /**
     * Sends a request and returns its result.
     *
     * @param updates takes the &lt;table-updates&gt; that a plain monitor sends before the reply
     */
    JsonReader call(String method, JsonWriter params, Consumer<JsonReader> updates) throws LostException {
        return call(method, params, updates, RpcConnection::receive);
    }

    /** Begins to monitor the database, and returns its contents. */
    Database download(MirrorDownload download) throws LostException {
        call("monitor", download.request(), _ -> { }, server -> server.receive(download));
        return download.finish();
    }

    private interface Receiving {
        JsonRpcMessage next(RpcConnection server) throws IOException;
    }

    private JsonReader call(String method, JsonWriter params, Consumer<JsonReader> updates, Receiving receiving) throws LostException {
        try {
            long id = connection.send(method, params);
            JsonRpcMessage message = receiving.next(connection);
            for (; !RpcConnection.answers(message, id); message = receiving.next(connection)) {
                if (connection.echo(message)) {
                    continue;
                } else if ("update".equals(message.method())) {
                    updates.accept(tableUpdates(message));
                } else if ("update2".equals(message.method())) {
                    leaveUnlessNull(check.update(tableUpdates(message)));
                }
            }
            if (message.kind() == JsonRpcMessage.Kind.ERROR) {
                throw new FatalException(connection.name() + ": " + TransactResults.text(message.error()));
            }
            return message.result();
        } catch (IOException e) {
            throw new LostException(SystemError.text(e));
        }
    }

    private static JsonReader tableUpdates(JsonRpcMessage notification) {
        JsonReader params = notification.params();
        params.beginArray();
        params.nextElement();
        params.skipValue();
        params.nextElement();
        return params;
    }

    @Override
    public void close() throws IOException {
        RpcConnection open = connection;
        connection = null;
        if (open != null) {
            open.close();
        }
    }
}
