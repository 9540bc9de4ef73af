package dev.understudy.pair.peering;

import java.util.function.Consumer;

/**
 * Why this server made a connection to another.
 *
 * @param database what it wants to follow there
 * @param trouble is told why the server cannot be followed, or null when it can
 */
record LinkPurpose(String database, Consumer<String> trouble) {}
