package dev.understudy.serve.configuration;

import dev.understudy.base.replay.Tape;
import dev.understudy.net.group.SecretFiles;
import java.nio.file.Path;

/**
 * What a server is told when it is made.
 *
 * @param runDirectory what relative names of UNIX sockets are relative to
 * @param durability when a transaction must be on stable storage before it is answered
 * @param tls where the TLS settings are
 * @param columnDiff whether a modified column is written to files as a difference rather than as a whole
 * @param ioLoops how many threads do network I/O
 * @param tape where what comes from outside comes from
 * @param failover what holds for all databases that other servers have copies of
 * @param clusterSecret by which the members of its clusters know each other, or null
 * @param repairsItself whether a member or a backup whose files are damaged replaces them with a copy from the other servers
 * @param archive null if transactions are not archived
 */
public record ServerOptions(Path runDirectory, Durability durability, TlsNames tls, boolean columnDiff, int ioLoops, Tape tape,
        FailoverSettings failover, SecretFiles clusterSecret, boolean repairsItself, ArchiveSettings archive) {
    /** Options of a server that takes what comes as it comes. */
    public ServerOptions(Path runDirectory, Durability durability, TlsNames tls, boolean columnDiff, int ioLoops) {
        this(runDirectory, durability, tls, columnDiff, ioLoops, Tape.NONE, FailoverSettings.DEFAULT, null, true, null);
    }
}
