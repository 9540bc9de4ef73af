/**
 * Databases that several servers have in common, and of which a majority decides (ovsdb(7), "Clustered"; docs/raft.md).
 *
 * <p>{@link dev.understudy.cluster.raft} keeps the log that the members share; here it becomes a database that clients can use. The leader executes
 * transactions ahead of the log and holds them until the others have them; the other members pass theirs on to it, and each applies what is committed to its
 * own copy. Beside the log, members ask each other for what must not wait for it: transactions, locks, and who is there.
 * {@link dev.understudy.cluster.host.Clusters} are all of them, and what an operator may ask is {@link dev.understudy.cluster.host.ClusterAdministration}.
 *
 * <p>Invariants: nothing is shown or answered that is not committed; each write of a client is decided once, whatever happens to leaders and connections; a
 * member that cannot go on ceases to be one, rather than keeping others waiting. The package must not know sessions, nor pairs.
 */
package dev.understudy.cluster.host;
