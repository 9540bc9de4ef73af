package dev.understudy.pair.peering;

import dev.understudy.data.engine.UuidSource;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.RoleStatus;
import dev.understudy.serve.role.ServerId;
import dev.understudy.store.record.Position;
import java.util.List;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;

/** The server whose databases others may follow. Any thread calls, I/O loops among them; nothing here may wait. */
public interface LocalServer {
    /**
     * A database that is kept in a file.
     *
     * @param last the position after its last record
     * @param role what it is to be as long as it has no part in replication: {@code standalone}, {@code backup} or {@code replica}
     * @param isMirror whether it was last kept equal to another server's row by row: its records are its own then, but nothing that they hold is
     * @param failure why nothing can be written to its file, or null
     * @param participation its part in the replication, or null as long as no other server has to do with it
     */
    record Kept(Position last, DatabaseSchema schema, String role, boolean isMirror, String failure, Participation participation) {
        /** Why it takes no writes although it is active here, or null. */
        String refusal() {
            RoleStatus roleStatus = participation == null ? null : participation.roleStatus();
            if (roleStatus == null || !roleStatus.isActive()) {
                return null;
            }
            return failure != null ? failure : roleStatus.condition() == RoleStatus.Condition.REFUSING || roleStatus.isBroken() ? roleStatus.state() : null;
        }

        /** The latest epoch that it knows of. */
        Epoch epoch() {
            RoleStatus roleStatus = participation == null ? null : participation.roleStatus();
            return roleStatus == null ? Epoch.NONE : roleStatus.epoch();
        }

        /** Whether it takes writes, and has no part in replication. */
        boolean isStandalone() {
            return participation == null && role.equals(Hello.Described.STANDALONE);
        }

        /** Whether nobody can share its records now. */
        boolean isApart() {
            return isMirror && participation == null;
        }
    }

    /** The database with a name, or null when there is none that others may follow. */
    Kept find(String database);

    /**
     * The participation of a database, made now if there was none: another server wants to follow what was this server's alone, or this one to follow another.
     * Null when there is no such database, or none whose records can be shared.
     *
     * @param follows whether this server is to follow; then a mirror is none any more
     */
    Participation participation(String database, boolean follows);

    /**
     * Whether a database is to be active for the first time, and lets its writers wait until the server that it was told of has had its say. Whoever else wants
     * to follow is told later.
     */
    boolean isAsking(String database);

    /** Whether this server is active in a pair, or is to resume that role after a restart. Its copy may then be the only current one. */
    boolean leads(String database);

    /** Whether a server to follow is configured for a database, connected or not. */
    boolean hasSource(String database);

    /** Has a database that is to be active, and has no part in replication yet, be a backup, because another server objects. */
    void giveWay(String database, ServerId to, String why);

    /**
     * Whether a database was told to follow another server, and has followed nobody and been followed by nobody before: then it takes a copy of that server's
     * database even if it has a history of its own, whose file is kept.
     */
    boolean isNewcomer(String database);

    /** Nothing that a newcomer holds is its own any more: a copy is to take its place, also after a restart. */
    boolean mirror(String database);

    /** The records of a database are those of another server now, which both share: it is no mirror any more. */
    void joined(String database);

    /** Where the versions of a new copy's rows come from. */
    UuidSource newUuids();

    /** What the records of a database after an index change: a line for each table. Reads them, and so may wait. */
    List<String> changesAfter(String database, long index);

    /** Connects to where a server was found before that this one followed, for as long as this one is being promoted; does nothing when it does already. */
    void seek(String database, SortedSet<String> remotes);

    /** What this server shows to those that it was told to connect to, and to nobody else, so that they know it again; the same after a restart. */
    String key();

    PartnerKeys partnerKeys();

    /**
     * Answers a server that compares its contents, or its index, with those here.
     *
     * @param from null unless it is authenticated as a server
     */
    CompletableFuture<byte[]> answerVerification(String database, ServerId from, byte[] question);

    /** Answers what an authenticated server has sent by {@link Peers#call}. */
    CompletableFuture<byte[]> answerCall(String database, ServerId from, byte[] message);

    /** Which servers belong together. */
    Membership membership();
}
