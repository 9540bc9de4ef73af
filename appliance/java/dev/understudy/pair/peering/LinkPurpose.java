package dev.understudy.pair.peering;

import dev.understudy.net.wire.Connection;
import dev.understudy.net.wire.ConnectionHandler;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Why this server made a connection to another.
 *
 * @param database what it wants to follow there
 * @param plain takes the connection over when the other side only knows the requests of every OVSDB server; null from it closes the connection
 * @param trouble is told why the server cannot be followed, or null when it can
 */
record LinkPurpose(String database, Function<Connection, ConnectionHandler> plain, Consumer<String> trouble) {}
