/**
 * The archive of one database: a directory of its committed transactions, with their old and new values, and of snapshots (docs/decisions/archive.md).
 *
 * <p>{@link dev.understudy.store.archive.ArchiveWriter} adds to it, {@link dev.understudy.store.archive.Archive} finds transactions in it, and
 * {@link dev.understudy.store.archive.PastContents} rebuilds the database at any point.
 *
 * <ul>
 *   <li>A closed segment or a snapshot never changes. Only the last segment is open.
 *   <li>Each segment continues the one before it, unless it starts with a snapshot of its own and says why.
 *   <li>A reader that needs a damaged or missing file gets an {@link dev.understudy.store.archive.ArchiveException}.
 * </ul>
 *
 * <p>Its I/O bypasses {@link dev.understudy.store.disk.DiskWatch}, because a slow archive is no reason for a failover. It knows nothing of running servers.
 */
package dev.understudy.store.archive;
