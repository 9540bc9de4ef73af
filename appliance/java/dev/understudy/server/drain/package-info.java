/**
 * Moves clients between the servers of a database, for {@code understudy drain} and {@code understudy rebalance}.
 *
 * <p>OVSDB has no redirect, and a server does not know which addresses a client has. It can only disconnect a client, which then tries its next address.
 * Each command does that at most once to each client, and never while a write is unanswered, unless that write waits for a condition.
 */
package dev.understudy.server.drain;
