package dev.understudy.endtoend.drill;

import static dev.understudy.endtoend.drill.Situation.ALONE;
import static dev.understudy.endtoend.drill.Situation.DARK;
import static dev.understudy.endtoend.drill.Situation.DEMOTED;
import static dev.understudy.endtoend.drill.Situation.HALF;
import static dev.understudy.endtoend.drill.Situation.HEADLESS;
import static dev.understudy.endtoend.drill.Situation.NEW;
import static dev.understudy.endtoend.drill.Situation.WHOLE;

/** What an operator, or bad luck, does to the servers. */
enum Act {
    BEGIN(NEW, WHOLE, "all are started for the first time"),
    BEGIN_IN_VERSIONS(NEW, WHOLE, "both are started for the first time, the backup with a schema of another version"),
    BEGIN_WITH_CKSUMS(NEW, WHOLE, "both are started for the first time, the backup with a schema that has another cksum"),

    STOP_BACKUP(WHOLE, ALONE, "the backup is stopped"),
    KILL_BACKUP(WHOLE, ALONE, "the backup is killed"),
    CUT_BACKUP(WHOLE, ALONE, "the backup's machine loses its power"),
    STOP_ACTIVE(WHOLE, HEADLESS, "the active server is stopped"),
    KILL_ACTIVE(WHOLE, HEADLESS, "the active server is killed"),
    CUT_ACTIVE(WHOLE, HEADLESS, "the active server's machine loses its power"),
    PROMOTE(HEADLESS, ALONE, "the backup is promoted"),
    START_AGAIN(ALONE, WHOLE, "the backup is started again"),
    START_FORMER(HEADLESS, WHOLE, "the active server is started again"),
    START_MISSING(HALF, WHOLE, "the other server is started, too"),
    STOP_LAST(ALONE, DARK, "the active server is stopped as well"),
    STOP_REST(HEADLESS, DARK, "the backup is stopped as well"),
    START_BOTH(DARK, WHOLE, "both are started"),
    START_FIRST(DARK, HALF, "the server that was active last is started"),
    START_SECOND(DARK, HALF, "the server that was not active last is started"),

    RESTART_BACKUP(WHOLE, WHOLE, "the backup is restarted"),
    RESTART_ACTIVE(WHOLE, WHOLE, "the active server is restarted"),
    RESTART_ALL(WHOLE, WHOLE, "all are stopped, and started"),
    CHANGE_OPTIONS(WHOLE, WHOLE, "all are stopped, and started with options that name others to be active"),
    MISLEAD_ACTIVE(WHOLE, WHOLE, "all are killed, and started as backups of an address where nobody is; the one that was active is promoted"),
    MISLEAD_BACKUP(WHOLE, WHOLE, "all are killed, and started as backups of an address where nobody is; the one that was a backup is promoted"),
    BLACKOUT(WHOLE, WHOLE, "all machines lose their power at once, and all are started"),
    SWITCH_OVER(WHOLE, WHOLE, "the active server hands over"),
    REJOIN(WHOLE, WHOLE, "the backup is told to rejoin"),
    REPLACE(WHOLE, WHOLE, "the backup is told to take a whole copy"),
    EXCHANGE_BACKUP(WHOLE, WHOLE, "the backup gets the programs of the other build"),
    EXCHANGE_ACTIVE(WHOLE, WHOLE, "the active server hands over, and gets the programs of the other build"),
    CONVERT(WHOLE, WHOLE, "the active server is told to convert the database to another schema"),
    CONVERT_FILES(WHOLE, WHOLE, "the backup's file is converted to another schema, then it takes over, then the other's file is converted"),
    COMPACT(WHOLE, WHOLE, "all are told to compact their files"),
    COMPACT_FILE(WHOLE, WHOLE, "the backup is stopped, its file is compacted, and it is started"),
    ROTATE(WHOLE, WHOLE, "all get new log files"),
    FILL_BACKUP(WHOLE, WHOLE, "the backup's disk is full, and has space again"),
    FILL_ACTIVE(WHOLE, WHOLE, "the active server's disk is full, and has space again"),
    WIPE_BACKUP(WHOLE, WHOLE, "the backup comes back with an empty database"),
    WIPE_ACTIVE(WHOLE, WHOLE, "the active server loses its disk, the backup is promoted, and the other comes back with an empty database"),
    AGE_BACKUP(WHOLE, WHOLE, "the backup comes back with an older copy of its database"),
    RESTORE_BACKUP(WHOLE, WHOLE, "the backup comes back with an older copy of all its files"),
    RESTORE_ACTIVE(WHOLE, WHOLE, "the active server comes back with an older copy of all its files, and the backup is promoted"),
    GO_BACK(WHOLE, WHOLE, "an older copy is put in place on the active server, which is promoted by force", true),
    MOVE_BACKUP(WHOLE, WHOLE, "the backup gets another address, and then the active server is told"),
    MOVE_ACTIVE(WHOLE, WHOLE, "the active server gets another address, and then the backup is told"),
    PAUSE_BACKUP(WHOLE, WHOLE, "the backup's process stands still for a while"),
    PAUSE_ACTIVE(WHOLE, WHOLE, "the active server's process stands still for a while"),
    DEMOTE(WHOLE, DEMOTED, "the active server is told to be a backup"),
    FORCE(ALONE, WHOLE, "the active server is killed, the backup is started and promoted by force, and the other one comes back", true),
    PROMOTE_OTHER(DEMOTED, WHOLE, "the other server is promoted"),
    PROMOTE_SAME(DEMOTED, WHOLE, "the server that was demoted is promoted again"),
    LEAVE_DEMOTED(DEMOTED, ALONE, "the server that was demoted is stopped, and the other one promoted");

    private final Situation before;
    private final Situation after;
    private final String sentence;
    private final boolean loses;

    Act(Situation before, Situation after, String sentence) {
        this(before, after, sentence, false);
    }

    Act(Situation before, Situation after, String sentence, boolean loses) {
        this.before = before;
        this.after = after;
        this.sentence = sentence;
        this.loses = loses;
    }

    /** When it can be done. */
    Situation before() {
        return before;
    }

    /** What is so once it is done. */
    Situation after() {
        return after;
    }

    /** Whether the manual says that it costs acknowledged writes, which then are put aside. */
    boolean loses() {
        return loses;
    }

    /** What is printed. */
    String sentence() {
        return sentence;
    }
}
