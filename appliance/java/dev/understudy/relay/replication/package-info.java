/**
 * Following a database that another server has: Open vSwitch's or ours, over the monitors of RFC 7047 and its extensions (ovsdb(7), "Relay" and
 * "Active-Backup"). What the copy is to be are its {@link dev.understudy.relay.replication.CopyTerms}.
 *
 * <p>A {@link dev.understudy.relay.replication.Follower} decides. It is a state machine that is told what happened
 * ({@link dev.understudy.relay.replication.Event}) and says what to do ({@link dev.understudy.relay.replication.Effect}); it knows no sockets, threads or
 * clocks, so a test can lead it through any order of events. The work that grows with the data is done elsewhere:
 * {@link dev.understudy.relay.replication.PartwiseStaging} builds the whole contents as their parts arrive, {@link dev.understudy.relay.replication.Staging}
 * says in what they differ from those that are served, {@link dev.understudy.relay.replication.SourceTransaction} makes one change of the source here.
 *
 * <p>What holds always:
 * <ul>
 * <li>Empty or partial contents are never served. A client of the copy sees what differs, or is disconnected if the memory has no room for that.
 * <li>The source is asked to go on from a transaction id only when exactly what it told up to there is here.
 * <li>What does not fit is never applied in part; after it nothing is applied until the whole contents have come again.
 * <li>What a source sends is text from outside: anything wrong with it ends in a fresh connection, never in wrong contents.
 * </ul>
 *
 * <p>This package must not know sessions, service models, or who decides which server is followed.
 */
package dev.understudy.relay.replication;
