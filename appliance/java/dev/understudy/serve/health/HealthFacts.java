package dev.understudy.serve.health;

import dev.understudy.serve.configuration.FailoverMode;
import dev.understudy.serve.role.DatabaseStatus;
import dev.understudy.serve.role.MemberCondition;
import dev.understudy.serve.role.ServerId;
import dev.understudy.serve.role.VoterTrouble;
import dev.understudy.serve.verify.Verifier;
import dev.understudy.store.archive.Window;
import dev.understudy.store.disk.CutTail;
import dev.understudy.store.storage.KeptFiles;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What a server knows of how it fares with one database: all that {@link HealthJudgement#of} goes by.
 *
 * @param part what it does for the database
 * @param disk the state of the disk that holds it
 * @param deaf the remotes on which no client can connect although one should
 * @param isReachable whether there is any remote left, or none is wanted
 * @param readiness what the probes of a failover have found
 */
public record HealthFacts(String database, Part part, Disk disk, List<DeafRemote> deaf, boolean isReachable, Audit audit, Memory memory,
        List<Finding> readiness) {
    /**
     * The memory of the server.
     *
     * @param dataBytes of all its databases
     * @param othersLimits the data limits of the other servers that have this database, by their names
     */
    public record Memory(long dataBytes, long dataLimitBytes, boolean isUnderPressure, Map<String, Long> othersLimits) {
        public static final Memory AMPLE = new Memory(0, Long.MAX_VALUE, false, Map.of());
    }

    /**
     * The state of the archive, and what comparisons have found.
     *
     * @param archive why it is not up to date; or null
     * @param window null without an archive
     * @param damage its damaged and missing files
     */
    public record Audit(String archive, Window window, List<String> damage, Verifier.Findings findings) {
        public static final Audit CLEAN = new Audit(null, null, List.of(), Verifier.Findings.NONE);
    }

    /**
     * The disk that holds a database.
     *
     * @param stall describes the operation that hangs; or null
     * @param wasStalled whether an operation hung in the last seconds
     * @param isSlow whether an operation was slow in the last seconds
     * @param quarantined the damaged files that a repair has kept
     */
    public record Disk(String stall, boolean wasStalled, boolean isSlow, List<Path> quarantined) {
        public static final Disk HEALTHY = new Disk(null, false, false, List.of());
    }

    /** What a server does for a database. */
    public sealed interface Part {}

    /**
     * It keeps a copy in a file, alone or with other servers.
     *
     * @param self how this server is called
     * @param mode who decides which of the copies is active
     * @param voters the names of the servers and witnesses that decide it, if they vote
     * @param voter why this server's own vote cannot be counted on; or null
     * @param partner another server that shall be there, as it was named to this one; null when none was
     * @param obstacle why that cannot be reached; null when it can, or nobody knows
     */
    public record Copy(DatabaseStatus status, ServerId self, FailoverMode mode, Set<String> voters, VoterTrouble voter, String partner, String obstacle,
            Storage storage) implements Part {}

    /**
     * It is a member of a cluster, or wants to be.
     *
     * @param condition what it is to the cluster
     * @param isAvailable whether clients are let in
     * @param failure why it cannot go on, or null
     * @param remotes where it looks for its cluster; empty once it has joined
     * @param obstacle why a join or a catch-up, of this server or of a follower, makes no progress; or null
     * @param gone its file or its directory, if that was removed or replaced while it runs; else null
     */
    public record Member(DatabaseStatus status, MemberCondition condition, boolean isAvailable, String failure, List<String> remotes, String obstacle,
            Path gone, List<String> voters) implements Part {}

    /**
     * It hands on what another server has.
     *
     * @param source where that is
     * @param isAvailable whether there is anything to hand on
     * @param refusal why the relay did not accept the last server that it reached; or null
     */
    public record Relay(String source, boolean isAvailable, boolean isConnected, String refusal) implements Part {}

    /**
     * It records another server's database in a file.
     *
     * @param obstacle why it is not recording; or null
     * @param mark the file in which it remembers the source's cluster and index
     */
    public record Recorder(String source, String obstacle, Path mark, Storage storage) implements Part {}

    /**
     * The file of a copy.
     *
     * @param failure why it cannot be written, or not relied on; or null
     * @param needsRewriting whether it is good again only when it has been written anew
     * @param isGone whether another file, or none, is in its place
     * @param hasRoom whether its disk can take more than a few transactions
     * @param discarded the files beside it that keep what this server had and the active one had not
     * @param damage the records that could not be read when it was opened, until a person has seen to that; or null
     * @param awaitsRetry whether an I/O error has stopped replication, which the server will retry
     */
    public record Storage(Path path, String failure, boolean needsRewriting, boolean isGone, boolean hasRoom, List<Path> discarded, CutTail damage,
            boolean awaitsRetry) {
        /** The discarded files that may hold acknowledged writes, and so need a person. */
        public List<Path> lost() {
            return discarded.stream().filter(KeptFiles::isLost).toList();
        }

        /** What is wrong with the file, in one line; or null. */
        public String trouble() {
            return failure != null ? failure : isGone ? path + ": removed or replaced while it is served" : null;
        }
    }

    /**
     * A remote on which clients should be able to connect, and cannot.
     *
     * @param remote as it was configured
     */
    public record DeafRemote(String remote, Cause cause, String reason) {
        /** What has to be looked at. */
        public enum Cause { ADDRESS, SOCKET, REMOVED, KEYS, NAME, EXPIRED, FULL }

        /** Whether clients that came before are still served there. A server that is called failed for that is restarted, and loses them too. */
        public boolean keepsClients() {
            return cause == Cause.EXPIRED || cause == Cause.FULL;
        }
    }
}
