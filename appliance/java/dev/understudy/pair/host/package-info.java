/**
 * Databases in files, each alone or as one of the copies that several servers have (docs/failover.md).
 *
 * <p>A {@link dev.understudy.pair.host.DatabaseHost} opens a file and serves it. {@link dev.understudy.pair.peering} lets this server take part in the
 * replication of such a database with other Understudy servers: {@link dev.understudy.pair.host.Participations} gives it the file as a copy that can follow, be
 * cut, replaced or lead, and the registers on which all agree. {@link dev.understudy.pair.host.BackupSources} knows whom each database is to follow as it is
 * configured; a source of another kind is followed row by row.
 *
 * <p>What holds always:
 * <ul>
 * <li>As long as nobody else has a copy, this is a standalone database, and pays for nothing else.
 * <li>In every role but the active one, what clients see is what is committed, while the file may have more.
 * <li>A change of roles changes nothing that clients have: sessions and monitors stay.
 * <li>What this server must not forget of its part is on the disk before it acts on it.
 * <li>What is put aside is kept beside the file until a person removes it.
 * </ul>
 *
 * <p>The package must not know sessions, nor clusters.
 */
package dev.understudy.pair.host;
