/**
 * Files as the rest writes them: so that what was promised is still there after the end of the process or a power failure.
 *
 * <p>{@link dev.understudy.store.disk.Disk} is all that is asked of the file system, so that a test can let any single step fail. On it stand a file that grows
 * at its end ({@link dev.understudy.store.disk.LogFile}), one that is replaced as a whole ({@link dev.understudy.store.disk.SmallFile}), and the locks that the
 * peer's programs respect, too ({@link dev.understudy.store.disk.FileLocks}).
 *
 * <p>What it promises:
 * <ul>
 *   <li>A write adds all of its bytes or none. What a failed one left is removed before the next.
 *   <li>The end of a file that does not count is copied aside before anything is written in its place.
 *   <li>A file that is replaced is the old one or the new one, whole, whatever happens.
 *   <li>Bytes whose sync has failed are written again before a later sync counts for them.
 *   <li>An operation that hangs is reported by {@link dev.understudy.store.disk.DiskWatch}.
 * </ul>
 *
 * <p>Nothing here knows what the bytes mean.
 */
package dev.understudy.store.disk;
