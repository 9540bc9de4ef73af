/**
 * The server: where databases, remotes and sessions are put together, and what an operator may ask of the whole.
 *
 * <p>{@link dev.understudy.server.assembly.Server} makes the parts and tells each what becomes of the others; it decides nothing that one of them can decide.
 * An operator's requests are the calls of {@link dev.understudy.server.assembly.Administration}. {@link dev.understudy.server.assembly.Configurator} turns one
 * configuration into another by them; what both have in common goes on undisturbed. {@link dev.understudy.server.assembly.Observation} is what can be seen
 * while nobody waits for anybody.
 *
 * <p>Invariants: databases come and go one at a time, and clients learn of it from the database {@code _Server} as from the peer's; a request of an operator
 * may block him, and never a database. This package must not know command lines, HTTP, or the wire format of the control socket.
 */
package dev.understudy.server.assembly;
