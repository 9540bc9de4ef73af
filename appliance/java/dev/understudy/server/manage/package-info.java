/**
 * Lets an operator manage a pair, group or cluster from any of its data servers: the site table, and switchover, drain and rebalance on the right server.
 *
 * <p>Requests travel only on the channels that authenticated servers already have. A backup of a group is connected only to the active server, which
 * passes its requests on.
 *
 * <p>An order needs a ticket from the server that carries it out. A ticket starts at most one order, and expires unless the operator's server keeps
 * polling. So a repeated order runs once, a late one is refused, and an unfinished drain or rebalance ends when its operator leaves.
 */
package dev.understudy.server.manage;
