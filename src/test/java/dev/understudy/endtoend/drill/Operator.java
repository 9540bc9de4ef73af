package dev.understudy.endtoend.drill;

import dev.understudy.support.pair.Waiting;
import dev.understudy.support.pair.Writers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;

/** Does what an act says, by the commands that people use. */
final class Operator {
    /** How long clients write while something is not as it should be. */
    private static final long MEANWHILE_MS = 300;

    /** Longer than any server waits for another one. */
    private static final long STANDSTILL_MS = 6_000;

    private final Site site;
    private final Judge judge;
    private final Writers writers;
    private int conversions;
    private int choice;

    Operator(Site site, Judge judge, Writers writers) {
        this.site = site;
        this.judge = judge;
        this.writers = writers;
    }

    /** Returns when it is done, as far as whoever does it is told. */
    void perform(Act act) throws IOException {
        Machine active = site.active();
        Machine backup = site.backup();
        switch (act) {
            case BEGIN -> site.startAll();
            case BEGIN_IN_VERSIONS -> beginWith("version\": *\"[0-9.]+", "version\": \"0.0.1");
            case BEGIN_WITH_CKSUMS -> beginWith("cksum\": *\"[0-9]+", "cksum\": \"1");
            case STOP_BACKUP, STOP_REST -> stop(backup);
            case KILL_BACKUP -> site.way().kill(backup);
            case CUT_BACKUP -> cutPower(List.of(backup));
            case STOP_ACTIVE, STOP_LAST -> stop(active);
            case KILL_ACTIVE -> site.way().kill(active);
            case CUT_ACTIVE -> cutPower(List.of(active));
            case PROMOTE, PROMOTE_OTHER -> site.way().promote(backup, site);
            case PROMOTE_SAME -> site.way().promote(active, site);
            case START_AGAIN, START_FORMER, START_MISSING, START_BOTH -> site.startAll();
            case START_FIRST -> site.start(active);
            case START_SECOND -> site.start(backup);
            case RESTART_BACKUP -> restart(backup);
            case RESTART_ACTIVE -> restart(active);
            case RESTART_ALL -> restartAll();
            case CHANGE_OPTIONS -> {
                // One after the other: the second, both, none, the first.
                choice++;
                site.tell(site.machines().stream().filter(machine -> (choice + 1 >> site.machines().indexOf(machine)) % 2 == 1).toList(), false);
                restartAll();
            }
            case MISLEAD_ACTIVE -> mislead(active, backup);
            case MISLEAD_BACKUP -> mislead(backup, active);
            case BLACKOUT -> {
                cutPower(site.machines());
                site.startAll();
            }
            case SWITCH_OVER -> site.way().switchOver(active, site);
            case REJOIN -> site.understudy(backup, "rejoin");
            case REPLACE -> site.understudy(backup, "rejoin", "--replace");
            case EXCHANGE_BACKUP -> exchangePrograms(backup);
            case EXCHANGE_ACTIVE -> {
                handOver();
                exchangePrograms(active);
            }
            case CONVERT -> active.command("ovsdb-client", "convert", active.remote(), nextSchema().toString());
            case CONVERT_FILES -> {
                Path schema = nextSchema();
                convertFile(backup, schema);
                handOver();
                convertFile(active, schema);
            }
            case COMPACT -> {
                for (Machine machine : site.machines()) {
                    site.control(machine, "ovsdb-server/compact");
                }
            }
            case COMPACT_FILE -> whileStopped(backup, () -> backup.command("ovsdb-tool", "compact", site.way().database(backup).toString()));
            case ROTATE -> rotateLogs();
            case FILL_BACKUP -> fill(backup);
            case FILL_ACTIVE -> fill(active);
            case WIPE_BACKUP -> whileStopped(backup, () -> wipe(backup));
            case WIPE_ACTIVE -> {
                site.way().kill(active);
                site.way().promote(backup, site);
                // Where a server is told at its start whom to follow, it is this one.
                site.takesWrites(backup);
                wipe(active);
                site.start(active);
            }
            case AGE_BACKUP -> age(backup, false, active);
            case RESTORE_BACKUP -> age(backup, true, active);
            case RESTORE_ACTIVE -> {
                age(active, true, backup);
                judge.await(Situation.PASSIVE);
                site.way().promote(backup, site);
            }
            case GO_BACK -> {
                age(active, false, active);
                site.understudy(active, "promote", "--force");
            }
            case MOVE_BACKUP -> {
                move(backup);
                restart(active);
            }
            case MOVE_ACTIVE -> {
                move(active);
                restart(backup);
            }
            case PAUSE_BACKUP -> pause(backup);
            case PAUSE_ACTIVE -> pause(active);
            case DEMOTE -> site.way().demote(active, site);
            case LEAVE_DEMOTED -> {
                stop(active);
                site.way().promote(backup, site);
            }
            case FORCE -> {
                site.way().kill(active);
                site.start(backup);
                site.understudy(backup, "promote", "--force");
                judge.await(Situation.ALONE);
                site.start(active);
            }
        }
    }

    /** Makes the backup's database anew, of a schema in which something is replaced, and starts all. */
    private void beginWith(String pattern, String replacement) throws IOException {
        Machine backup = site.backup();
        Path schema = backup.configuration().resolve("other.ovsschema");
        wipe(backup, Files.writeString(schema, Files.readString(Book.SCHEMA).replaceFirst(pattern, replacement)));
        site.startAll();
    }

    private void restartAll() throws IOException {
        for (Machine machine : site.machines()) {
            stop(machine);
        }
        site.startAll();
    }

    /** Starts both so that neither finds the other, has one promoted, and then tells the other one where that is. */
    private void mislead(Machine promoted, Machine other) throws IOException {
        for (Machine machine : site.machines()) {
            site.way().kill(machine);
        }
        site.tell(List.of(), true);
        site.startAll();
        judge.await(Situation.PASSIVE);
        site.way().promote(promoted, site);
        judge.await(Situation.ALONE);
        site.tell(List.of(promoted), false);
        restart(other);
    }

    private void stop(Machine machine) throws IOException {
        site.way().stop(machine, site);
    }

    /** What is done to a machine. */
    private interface Work {
        void run() throws IOException;
    }

    private void whileStopped(Machine machine, Work work) throws IOException {
        stop(machine);
        work.run();
        Waiting.pause(MEANWHILE_MS);
        site.start(machine);
    }

    private void restart(Machine machine) throws IOException {
        whileStopped(machine, () -> { });
    }

    /** Returns when the other server is active, and this one its backup. */
    private void handOver() throws IOException {
        site.way().switchOver(site.active(), site);
        judge.await(Situation.WHOLE);
    }

    private void exchangePrograms(Machine machine) throws IOException {
        whileStopped(machine, machine::exchangePrograms);
    }

    /** A schema that has a column more than the last one, or a column less. */
    private Path nextSchema() throws IOException {
        String schema = Files.readString(Book.SCHEMA).replaceFirst("\"version\": *\"[0-9.]+\"", "\"version\": \"99." + ++conversions + ".0\"")
                .replaceFirst("\"cksum\": *\"[0-9 ]+\",", "");
        if (conversions % 2 == 1) {
            schema = schema.replaceFirst("(\"Address_Set\": *\\{\\s*\"columns\": *\\{)", "$1\"remark\": {\"type\": \"string\"},");
        }
        return Files.writeString(site.active().configuration().resolve("next.ovsschema"), schema);
    }

    private void convertFile(Machine machine, Path schema) throws IOException {
        whileStopped(machine, () -> machine.command("ovsdb-tool", "convert", site.way().database(machine).toString(), schema.toString()));
        judge.await(Situation.WHOLE);
    }

    private void rotateLogs() throws IOException {
        for (Machine machine : site.machines()) {
            for (Path log : machine.logs()) {
                Files.move(log, log.resolveSibling(log.getFileName() + ".1"), StandardCopyOption.REPLACE_EXISTING);
            }
            site.control(machine, "vlog/reopen");
        }
    }

    private void fill(Machine machine) throws IOException {
        machine.fill();
        Waiting.pause(MEANWHILE_MS);
        judge.await(Situation.HALF);
        machine.free();
    }

    private void wipe(Machine machine) throws IOException {
        wipe(machine, Book.SCHEMA);
    }

    /** Leaves an empty database and nothing else. */
    private void wipe(Machine machine, Path schema) throws IOException {
        for (Path file : machine.files("")) {
            Files.delete(file);
        }
        machine.command("ovsdb-tool", "create", site.way().database(machine).toString(), schema.toString());
    }

    /**
     * Has the server start with an older copy of its database.
     *
     * @param isWhole whether all its other files are as old
     * @param newest who has everything; where a server is told at its start whom to follow, it is this one
     */
    private void age(Machine machine, boolean isWhole, Machine newest) throws IOException {
        Path copies = Files.createDirectories(machine.configuration().resolve("copies"));
        List<Path> files = new ArrayList<>();
        whileStopped(machine, () -> {
            files.addAll(isWhole ? machine.files("") : List.of(site.way().database(machine)));
            copy(files, copies);
        });
        judge.await(Situation.WHOLE);
        whileStopped(machine, () -> {
            copy(files.stream().map(file -> copies.resolve(file.getFileName())).toList(), machine.data());
            site.takesWrites(newest);
        });
    }

    private static void copy(List<Path> files, Path directory) throws IOException {
        for (Path file : files) {
            Files.copy(file, directory.resolve(file.getFileName()), StandardCopyOption.REPLACE_EXISTING);
        }
    }

    private void move(Machine machine) throws IOException {
        whileStopped(machine, () -> {
            machine.move();
            site.configure();
            writers.move(site.machines().indexOf(machine), machine.address());
        });
    }

    private static void pause(Machine machine) throws IOException {
        machine.signal("STOP");
        Waiting.pause(STANDSTILL_MS);
        machine.signal("CONT");
    }

    /**
     * All stand still first: in the moment in which this kernel takes a disk away it may still say that something is on it that is not, and no client may hear
     * of that.
     */
    private void cutPower(List<Machine> machines) throws IOException {
        for (Machine machine : machines) {
            machine.signal("STOP");
        }
        for (Machine machine : machines) {
            machine.cutPower();
        }
        for (Machine machine : machines) {
            site.way().kill(machine);
            machine.restorePower();
        }
    }
}
