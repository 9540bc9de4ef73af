/**
 * A database that several servers have in common, each with a copy, of which a majority decides (docs/raft.md): the log that they share, on which Apache
 * Ratis has them agree, and what members say to each other beside it.
 *
 * <p>{@link dev.understudy.cluster.raft.Member} is this server's part in one cluster: it proposes entries while it leads, and tells a {@link
 * dev.understudy.cluster.raft.LogListener} of every entry that is committed, in order, whoever proposed it. What an entry means is
 * {@link dev.understudy.cluster.raft.Entry}: records of transactions, of the same text and with the same positions as in a standalone file.
 *
 * <p>The voters of a group keep their registers in the same kind of log ({@link dev.understudy.cluster.raft.LogKind}).
 * {@link dev.understudy.cluster.raft.MemberSupervisor} restarts either kind of member, and applies the policy for stalled disks.
 * {@link dev.understudy.cluster.raft.RatisAccess} lists what is used of Ratis' private parts.
 *
 * <p>What the rest relies on:
 * <ul>
 * <li>An entry counts only if it was committed in the term for which it was written, and follows the position that it was executed on. Every member finds
 *     that out alike. So whoever leads may execute ahead of what is committed, and an entry that comes late, or after a gap, changes nothing.
 * <li>Once a term has begun, nothing that was proposed in an earlier one and is not committed yet will ever be.
 * <li>A database's member keeps all of its state in one file ({@link dev.understudy.cluster.raft.FileStorage}), and sends its snapshot as a standalone file.
 * </ul>
 *
 * <p>This package must not know sessions, nor how transactions are executed.
 */
package dev.understudy.cluster.raft;
