/**
 * The records of a log of transactions: their text, the positions that they lead to, and the database that they make.
 *
 * <p>The format is Open vSwitch's standalone one (ovsdb(5)): a record for the schema, then one for each transaction, each behind a line with its length and
 * SHA-1. {@link dev.understudy.store.record.LogWriter} adds records to a file, {@link dev.understudy.store.record.SnapshotWriter} writes one that takes the
 * place of all before it, and {@link dev.understudy.store.record.FileReplay} makes a database of them. {@link dev.understudy.store.record.RecordFile} is for
 * programs that look at a file rather than at its database, whatever its kind. {@link dev.understudy.store.record.RecordIndex} says where the records lie and
 * which positions they lead to, for whoever sends them on.
 *
 * <p>What it promises:
 * <ul>
 *   <li>A {@link dev.understudy.store.record.Position} follows from the bytes of the records, so everybody who has the same records has the same positions,
 *       and a file made by the peer has them too. A snapshot replaces records, so its record states the position that they led to, as a
 *       second "_comment" before the one with text, which the peer's programs do not see. A file that the peer's tools compacted has lost that
 *       statement and with it the history: it begins a lineage of its own.
 *   <li>What is read is what was written, to the last digit, and a file that was torn or damaged is read as far as it is good.
 *   <li>However long a record is, reading or writing it takes little memory beside the database's own.
 * </ul>
 *
 * <p>{@link dev.understudy.store.record.Fork} is the record that says that another server's epoch begins. Transactions that change only ephemeral columns leave
 * no record and no position of their own.
 *
 * <p>Nothing here locks, renames or replaces a file, or knows who else has its records.
 */
package dev.understudy.store.record;
