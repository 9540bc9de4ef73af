/**
 * The server seen from outside: answers over HTTP for load balancers, probes and people.
 *
 * <p>What holds always:
 * <ul>
 * <li>Nobody here waits for a database, its writer or an I/O loop of its clients, and none of them ever waits for anybody here.
 * <li>Nothing can be changed over HTTP.
 * <li>Whether a server is up, and what it is, everybody may know who can connect. Figures need authorization unless they stay on this host. Contents of
 * databases always need it ({@link dev.understudy.server.http.Authorization}).
 * <li>A client takes no more than a place among {@link dev.understudy.server.http.HttpConnections#LIMIT}, for a limited time, and one answer's memory,
 *     which is reserved from the budget.
 * </ul>
 *
 * <p>Status codes are those of Patroni, whose recipes for load balancers so carry over. This package must not know command lines nor the control socket; it
 * sees the server through {@link dev.understudy.server.assembly.Administration} alone.
 */
package dev.understudy.server.http;
