/**
 * The database in its file: kept there while it changes, compacted, converted, cut, replaced.
 *
 * <p>{@link dev.understudy.store.storage.DatabaseFile} opens a file, holds the database that its records make, and adds
 * {@link dev.understudy.data.engine.Changes}. {@link dev.understudy.store.storage.Syncer} makes them durable in groups,
 * {@link dev.understudy.store.storage.Compactor} writes a file anew while it is in use, {@link dev.understudy.store.storage.DatabaseRewriter} one that is not,
 * and {@link dev.understudy.store.storage.DatabaseCreator} makes one. What the file looks like is the business of {@link dev.understudy.store.record}.
 * {@link dev.understudy.store.storage.LoggedDatabase} is for those who keep the same records elsewhere.
 *
 * <p>What it promises:
 * <ul>
 *   <li>After any end of the process, the file holds a prefix of the records that were appended; after a power failure, one with at least
 *       all that were synced. Opening never changes it, and what is not good is copied aside before the first write removes it.
 *   <li>A file that ends within its snapshot is not opened, so it is neither served as an empty database nor cut.
 *   <li>A write that failed leaves nothing behind. When there is space again, the next write works.
 *   <li>A compaction keeps the recent transactions in the file, behind a snapshot of the database as it was before them, so that clients
 *       may resume from a position after a restart. One of a file that is not served drops them: then the file is as small as the peer would make it,
 *       and clients that have not seen the last transaction start afresh.
 *   <li>Nothing that another server does not have is removed before it is durable in a file of its own ({@link dev.understudy.store.storage.Truncation}), which
 *       {@link dev.understudy.store.storage.DiscardedFile} reads so that it can be done again, and no
 *       database is replaced but by one that was read back, the old file being kept ({@link dev.understudy.store.storage.SnapshotInstallation}).
 * </ul>
 *
 * <p>A server that follows another writes the records of that one as they are, so the files of both are the same from their last snapshots on. The log and
 * the database in memory are two things then: records are written as they come, and applied when they are committed. A person's or a program's doubts about
 * what is committed are settled elsewhere: here is only said up to which index nothing is taken back any more, so that compactions keep the rest.
 *
 * <p>Threads: the database's writer does everything except {@code sync}, which is the syncer's, the long parts of what is done to a file as a whole, and
 * the reading of records, which anybody may do. Nothing here knows monitors, sessions or roles.
 */
package dev.understudy.store.storage;
