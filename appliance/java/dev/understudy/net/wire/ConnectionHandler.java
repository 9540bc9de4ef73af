package dev.understudy.net.wire;

import java.nio.ByteBuffer;

/**
 * Who answers on a connection. All methods are called on the connection's I/O loop, one at a time, and must not block. The first call
 * comes after the handler was given out by its {@link ConnectionAcceptor}; after {@link #onClosed} nothing comes.
 */
public interface ConnectionHandler {
    /**
     * A message came in: a well-formed one, and neither an echo request nor the reply to a probe. It may be kept. An exception thrown from here closes this
     * connection, and no other.
     */
    void onMessage(Connection connection, JsonRpcMessage message);

    /**
     * Whether the first bytes of an accepted connection show another server. This handler then gets {@link #onClosed}, and the acceptor gets the socket again,
     * with those bytes unread, on the loop of replication.
     */
    default boolean isFromServer(ByteBuffer firstBytes) {
        return false;
    }

    /** An echo request came in, which {@code reply} answers: to be run on the loop when all that was asked before is answered. */
    default void onEcho(Connection connection, Runnable reply) {
        reply.run();
    }

    /** What was read together has been handed over; a good moment to pass on what was collected. */
    default void onReadBatchEnd(Connection connection) {
    }

    /** Little output waits again, after {@link Connection#isWritable} said false. */
    default void onWritable(Connection connection) {
    }

    /** The other side will send nothing more, and all that it sent has been handed over. It may still read. */
    default void onInputEnd(Connection connection) {
        connection.closeWhenSent(CloseReason.END_OF_FILE);
    }

    /** Whether replies are still being made, not counting those blocked on a "wait". */
    default boolean owesReplies() {
        return false;
    }

    /** The connection is closed. */
    void onClosed(Connection connection, CloseReason reason);
}
