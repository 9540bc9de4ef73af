package dev.understudy.pair.peering;

import dev.understudy.net.tls.ServerProof;
import dev.understudy.net.wire.CloseReason;
import dev.understudy.net.wire.Connection;
import dev.understudy.net.wire.ConnectionHandler;
import dev.understudy.net.wire.JsonRpcMessage;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/** Joins a real connection to its {@link PeerLink}, or to row-by-row replication if the other server offers nothing else. */
public final class PeerConnection implements PeerChannel, ConnectionHandler {
    private static final String HELLO_MEMBER = "\"method\":\"" + PeerMethod.HELLO + "\"";
    /** A server's hello has that member within so many bytes. */
    private static final int HELLO_HEAD_BYTES = 64;

    private final Connection connection;
    /** Null if the other side has dialled. */
    private final Function<Connection, ConnectionHandler> rowByRow;
    private PeerLink link;
    /** Null unless the connection has been handed over. Used on its loop. */
    private ConnectionHandler plain;

    private PeerConnection(Connection connection, Function<Connection, ConnectionHandler> rowByRow) {
        this.connection = connection;
        this.rowByRow = rowByRow;
    }

    /**
     * As {@link Peers#greet}. Call on the connection's loop.
     *
     * @param rowByRow takes the connection over when the other side only knows the requests of every OVSDB server; called once, on the connection's loop.
     *     If it returns null, the connection closes
     */
    public static ConnectionHandler greet(Peers peers, String database, Connection made, Function<Connection, ConnectionHandler> rowByRow,
            Consumer<String> trouble) {
        PeerConnection channel = new PeerConnection(made, rowByRow);
        channel.link = endIfClosed(peers.greet(database, channel, trouble), made);
        return channel;
    }

    /** Whether a connection's first bytes look like a server's hello. This only chooses its loop, so a wrong guess costs nothing but time. */
    public static boolean beginsWithHello(ByteBuffer firstBytes) {
        ByteBuffer head = firstBytes.slice(firstBytes.position(), Math.min(firstBytes.remaining(), HELLO_HEAD_BYTES));
        return StandardCharsets.ISO_8859_1.decode(head).toString().contains(HELLO_MEMBER);
    }

    /** As {@link Peers#accept}. */
    public static PeerLink accept(Peers peers, Connection accepted, JsonRpcMessage hello) {
        return endIfClosed(peers.accept(new PeerConnection(accepted, null), hello), accepted);
    }

    /** The handshake may have closed the connection before the caller had a link to tell. */
    private static PeerLink endIfClosed(PeerLink link, Connection connection) {
        if (connection.isClosed()) {
            link.closed();
        }
        return link;
    }

    @Override
    public void onMessage(Connection from, JsonRpcMessage message) {
        if (plain == null || message.kind() == JsonRpcMessage.Kind.NOTIFICATION && message.method().equals(PeerMethod.DATABASES)) {
            link.deliver(message);
        } else {
            plain.onMessage(from, message);
        }
    }

    @Override
    public void onReadBatchEnd(Connection from) {
        if (plain != null) {
            plain.onReadBatchEnd(from);
        }
    }

    @Override
    public void onWritable(Connection from) {
        if (plain != null) {
            plain.onWritable(from);
        }
    }

    @Override
    public void onClosed(Connection from, CloseReason reason) {
        if (plain != null) {
            plain.onClosed(from, reason);
        }
        link.closed();
    }

    @Override
    public void followRowByRow() {
        if (!connection.isOnLoop()) {
            connection.execute(this::followRowByRow);
        } else if (!connection.isClosed()) {
            plain = rowByRow.apply(connection);
            if (plain == null) {
                connection.close(CloseReason.local("the peer does not support pair replication"));
            }
        }
    }

    @Override
    public String name() {
        return connection.name();
    }

    @Override
    public ServerProof serverProof() {
        return connection.serverProof();
    }

    @Override
    public Traffic traffic() {
        return new Traffic(connection.receivedBytes(), connection.sentBytes(), connection.queuedBytes());
    }

    @Override
    public boolean isReceiving() {
        return connection.isReceiving();
    }

    @Override
    public void send(byte[] text) {
        connection.send(text);
    }

    @Override
    public void setPaused(boolean isPaused) {
        if (isPaused) {
            connection.pause();
        } else {
            connection.resume();
        }
    }

    @Override
    public CompletableFuture<Boolean> ping() {
        return connection.ping();
    }

    @Override
    public void close(CloseReason why) {
        connection.close(why);
    }

    @Override
    public void fail(RuntimeException failure) {
        connection.fail(failure);
    }
}
