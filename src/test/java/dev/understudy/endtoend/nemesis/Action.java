package dev.understudy.endtoend.nemesis;

import static dev.understudy.endtoend.nemesis.Situation.ALONE;
import static dev.understudy.endtoend.nemesis.Situation.DARK;
import static dev.understudy.endtoend.nemesis.Situation.DEMOTED;
import static dev.understudy.endtoend.nemesis.Situation.HEADLESS;
import static dev.understudy.endtoend.nemesis.Situation.NEW;
import static dev.understudy.endtoend.nemesis.Situation.UNCERTAIN;
import static dev.understudy.endtoend.nemesis.Situation.WHOLE;

import java.util.EnumSet;

/**
 * What an operator does in a step. The first actions overlap a fault, and a server may refuse them. Those that name the situations before and after are
 * {@link Procedures} or {@link Maintenance}: they run without a fault, and must succeed.
 */
enum Action {
    /** Nothing: the fault is alone. */
    NONE,
    /** An empty server joins the cluster. */
    JOIN,
    /** A member is told to leave. */
    LEAVE,
    /** One member is told to remove another. */
    KICK,
    /** A follower is told to remove the leader. */
    KICK_LEADER,
    /** A follower loses its vote. */
    ADD_LISTENER,
    /** The leader of a cluster hands over. */
    TRANSFER_LEADERSHIP,
    /** The active server of a pair hands over. */
    SWITCHOVER,
    /** One server of a pair with a witness is told to take over if that loses nothing. */
    TRY_PROMOTE,
    /** One server compacts its database. */
    COMPACT,
    /** All members compact twice with the writers paused, and then an empty server joins. */
    COMPACT_TWICE,
    /** The database gets a new schema. */
    CONVERT,
    /** One server is stopped and started. Under a disk fault it is the server with that disk. */
    RESTART,
    /** One server of the earlier build is restarted with the build under test. */
    UPGRADE,
    /** All members stop, one starts a new cluster from its data, and the others join it. The fault overlaps the joins. */
    RECOVER_CLUSTER,

    // The first start. The backup's schema may differ in its version or its cksum.
    BEGIN(NEW, WHOLE), BEGIN_IN_VERSIONS(NEW, WHOLE), BEGIN_WITH_CKSUMS(NEW, WHOLE),
    // A server is stopped, is killed or loses power. Unlike a fault's victim, it stays down until a later step starts it.
    STOP_BACKUP(WHOLE, ALONE), KILL_BACKUP(WHOLE, ALONE), CUT_BACKUP(WHOLE, ALONE), STOP_LAST(ALONE, DARK),
    STOP_ACTIVE(WHOLE, HEADLESS), KILL_ACTIVE(WHOLE, HEADLESS), CUT_ACTIVE(WHOLE, HEADLESS), STOP_REST(HEADLESS, DARK),
    // All servers that are down start.
    START_AGAIN(ALONE, WHOLE), START_FORMER(HEADLESS, WHOLE), START_MISSING(UNCERTAIN, WHOLE), START_BOTH(DARK, WHOLE),
    // Only the server that was active last starts, or only the other one.
    START_FIRST(DARK, UNCERTAIN), START_SECOND(DARK, UNCERTAIN),
    // Restarts by the service manager. CHANGE_OPTIONS gives --active to other servers.
    RESTART_BACKUP(WHOLE, WHOLE), RESTART_ACTIVE(WHOLE, WHOLE), RESTART_ALL(WHOLE, WHOLE), CHANGE_OPTIONS(WHOLE, WHOLE),
    // Changes of role. LEAVE_DEMOTED stops the demoted server and promotes the other one.
    PROMOTE(HEADLESS, ALONE), DEMOTE(WHOLE, DEMOTED), PROMOTE_OTHER(DEMOTED, WHOLE), PROMOTE_SAME(DEMOTED, WHOLE), LEAVE_DEMOTED(DEMOTED, ALONE),
    // Both servers restart as backups of an unreachable address, as under OVN's resource agent, and the named one is promoted.
    MISLEAD_ACTIVE(WHOLE, WHOLE), MISLEAD_BACKUP(WHOLE, WHOLE),
    // The backup runs "understudy rejoin", without or with --replace.
    REJOIN(WHOLE, WHOLE), REPLACE(WHOLE, WHOLE),
    // A server changes between the build under test and that of --other.
    EXCHANGE_BACKUP(WHOLE, WHOLE), EXCHANGE_ACTIVE(WHOLE, WHOLE),
    // Offline conversion, offline compaction and log rotation.
    CONVERT_FILES(WHOLE, WHOLE), COMPACT_FILE(WHOLE, WHOLE), ROTATE(WHOLE, WHOLE),
    // A server returns with an empty database (WIPE), an older database (AGE), or older copies of all its files (RESTORE).
    WIPE_BACKUP(WHOLE, WHOLE), WIPE_ACTIVE(WHOLE, WHOLE), AGE_BACKUP(WHOLE, WHOLE), RESTORE_BACKUP(WHOLE, WHOLE), RESTORE_ACTIVE(WHOLE, WHOLE),
    // A server moves to another port.
    MOVE_BACKUP(WHOLE, WHOLE), MOVE_ACTIVE(WHOLE, WHOLE),
    // Forced promotions, which discard acknowledged writes: of an outdated backup, and of the active server with an older database.
    FORCE(ALONE, WHOLE), GO_BACK(WHOLE, WHOLE),

    // The rest is Maintenance, for deployments with automatic failover. Each action includes the check of readiness, and PROVE_READY is only that check.
    PROVE_READY(WHOLE, WHOLE),
    // An empty witness replaces the old one, with the same name and address or with new ones. Two of three voters lose their votes.
    REPLACE_WITNESS(WHOLE, WHOLE), RENAME_WITNESS(WHOLE, WHOLE), LOSE_VOTERS(WHOLE, WHOLE),
    // The database returns to a file from "ovsdb-client backup". The secret of the group or cluster changes without a restart.
    RESTORE_ONLINE(WHOLE, WHOLE), RESTORE_OFFLINE(WHOLE, WHOLE), ROTATE_SECRET(WHOLE, WHOLE),
    // Latent faults on some or all nodes, which leave established connections intact.
    BREAK_DNS(WHOLE, WHOLE), RESTART_WITHOUT_DNS(WHOLE, WHOLE), BLOCK_CONNECTS(WHOLE, WHOLE);

    final boolean isProcedure;
    final Situation before;
    final Situation after;

    Action() {
        isProcedure = false;
        before = WHOLE;
        after = WHOLE;
    }

    Action(Situation before, Situation after) {
        isProcedure = true;
        this.before = before;
        this.after = after;
    }

    boolean isMaintenance() {
        return compareTo(PROVE_READY) >= 0;
    }

    /** Whether the action can be combined with {@link Fault#SKIP}. */
    boolean hasStepToSkip() {
        return EnumSet.of(REPLACE_WITNESS, RENAME_WITNESS, LOSE_VOTERS, RESTORE_OFFLINE, ROTATE_SECRET).contains(this);
    }

    boolean removesVoter() {
        return EnumSet.of(LEAVE, KICK, KICK_LEADER, ADD_LISTENER).contains(this);
    }

    /** Whether the action leaves all servers but the fault's victim in service, so that they can still do without the victim. */
    boolean keepsRedundancy() {
        return EnumSet.of(NONE, JOIN, TRANSFER_LEADERSHIP, SWITCHOVER, TRY_PROMOTE, COMPACT, CONVERT, RESTART).contains(this);
    }

    boolean mayMoveLeader() {
        return this != NONE && this != COMPACT && this != CONVERT;
    }
}
