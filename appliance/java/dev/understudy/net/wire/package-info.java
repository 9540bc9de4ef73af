/**
 * JSON-RPC 1.0 over stream sockets (RFC 7047 section 4): framing, inactivity probes, and reconnecting with backoff.
 *
 * <p>A {@link dev.understudy.net.wire.Listener} keeps a passive {@link dev.understudy.net.socket.Remote} open, a
 * {@link dev.understudy.net.wire.Connector} an active one; both give every {@link dev.understudy.net.wire.Connection} a
 * {@link dev.understudy.net.wire.ConnectionHandler}, which then gets each {@link dev.understudy.net.wire.JsonRpcMessage} on the I/O loop of the
 * connection. {@link dev.understudy.net.wire.Reconnect} decides when to connect, probe and give up; it is pure, and time is passed in.
 *
 * <p>What holds always:
 * <ul>
 * <li>A connection belongs to one loop from its first to its last byte; its handler is called on that loop only, one call at a time.
 * <li>Clients never use the loop of replication. Another server that arrives on a clients' listener is handed over to it as a new connection.
 * <li>Whatever the other side does, memory is bounded ({@link dev.understudy.net.wire.WireLimits}), and at worst its own connection is closed.
 * <li>Nothing on a loop waits: names, certificates and very long messages are seen to by background threads. So an echo request is
 *     answered, and a probe sent, whatever the databases are doing.
 * <li>A message that reaches a handler is well-formed JSON and keeps the rules of JSON-RPC; it is in an array of its own.
 * </ul>
 *
 * <p>This package knows nothing of databases.
 */
package dev.understudy.net.wire;
