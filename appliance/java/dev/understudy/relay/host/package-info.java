/**
 * Databases that have their contents from another server, and hand them on (ovsdb(7), "Relay").
 *
 * <p>A {@link dev.understudy.relay.host.SourceLink} keeps the connection to the source and does what {@link dev.understudy.relay.replication} says; backups of
 * servers of another kind use it, too. {@link dev.understudy.relay.host.Relays} are the databases. A write is checked against the client's rights, and sent to
 * the source, which decides.
 *
 * <p>Invariants: clients see the contents of the source as it had them at one moment, and then each of its transactions; when it is gone they keep what there
 * was; another source with the same contents costs them nothing. A write is sent once: what became of one whose answer was lost, nobody claims to know. What
 * waits to be applied or answered is bounded. The package must not know files.
 */
package dev.understudy.relay.host;
