/**
 * The clients of a server: the remotes that bring them, and what each of them asked for (RFC 7047 section 4).
 *
 * <p>{@link dev.understudy.server.session.Remotes} opens what the configuration and the databases name; every connection gets a session, which answers each
 * request or hands it to the database that it names. Transactions, monitors and locks of a session have a class each;
 * {@link dev.understudy.server.session.Sessions} is all of them.
 *
 * <p>What holds always:
 * <ul>
 * <li>A session lives on the I/O loop of its connection. Whoever is elsewhere hands it something to do there.
 * <li>While a monitor begins or changes its conditions the session takes no requests and answers no transactions, and it always goes on afterwards: also when
 *     the database was removed or converted meanwhile, and when the work fails the session ends.
 * <li>What a transaction changed is told to a session before the transaction is answered there.
 * <li>A reply or a lock notification follows the updates of earlier commits, whichever thread has committed them.
 * <li>{@code stolen} precedes the thief's writes, and a grant follows the writes in which the former holder asserted the lock.
 * <li>Clients of locks are told later than the reply to their request, and never of a request that they took back.
 * </ul>
 *
 * <p>The package must not know how a database is served.
 */
package dev.understudy.server.session;
