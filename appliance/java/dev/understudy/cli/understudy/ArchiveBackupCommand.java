package dev.understudy.cli.understudy;

import dev.understudy.base.vlog.PlainText;
import dev.understudy.base.vlog.ShellWords;
import dev.understudy.cli.DefaultDirectories;
import dev.understudy.cli.FatalException;
import dev.understudy.cli.ProgramRunner;
import dev.understudy.cli.instance.ServiceAccount;
import dev.understudy.serve.timeline.TimeText;
import dev.understudy.serve.timeline.Timeline;
import dev.understudy.store.archive.Archive;
import dev.understudy.store.archive.ArchiveBackup;
import dev.understudy.store.archive.ArchiveException;
import dev.understudy.store.archive.BackupPlace;
import dev.understudy.store.archive.BackupState;
import dev.understudy.store.disk.IoErrors;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The command {@code backup}. The server hears the result of a scheduled backup: one to its {@code --backup-to} or, without that option, one by the timer.
 *
 * @param database null unless the operator has named one
 */
record ArchiveBackupCommand(Server server, DefaultDirectories directories, RcloneAccess remotes, String database,
        boolean prunes, PrintStream out, Consumer<String> warnings) {
    /** The timer's unit sets it, so it is also there if a drop-in replaces the command. It names the directory for a server without a destination. */
    private static final String TIMER_VARIABLE = "UNDERSTUDY_TIMER_DIRECTORY";

    interface Server {
        /** @throws ArchiveException if the server refuses */
        String ask(String command, List<String> arguments);
    }

    /** @param destination null if the server has no {@code --backup-to} */
    private record Plan(BackupPlace destination, List<Job> jobs) {}

    private record Job(String database, Path archive) {}

    /** Copies to the server's destination, or to the timer's directory. */
    int toDefault(List<String> commandLine) {
        Plan plan = plan();
        String timerDirectory = directories.variable(TIMER_VARIABLE);
        if (plan.destination == null && timerDirectory == null) {
            throw new FatalException("backup: the server has no --backup-to; restart it with that option, or give a directory or REMOTE:PATH");
        } else if (plan.destination == null) {
            return scheduled(only(plan), new BackupPlace(timerDirectory), true);
        }
        ProgramRunner programs = new ProgramRunner();
        ServiceAccount account = ServiceAccount.ofOwner(plan.jobs.getFirst().archive, programs);
        if (account.isRoot()) {
            // The timer could not update files that root has created.
            return run(account.command(Stream.of(List.of("env", "-u", "HOME", "-u", "XDG_CONFIG_HOME"), programs.own("understudy"), commandLine)
                    .flatMap(List::stream).toList()));
        }
        return plan.jobs.stream().mapToInt(job -> scheduled(job, plan.destination.resolve(job.database), true)).max().orElseThrow();
    }

    /** Copies a server's archive to a place that the command names. */
    int to(BackupPlace place) {
        Plan plan = directories.variable(TIMER_VARIABLE) == null ? null : plan();
        if (plan != null && plan.destination == null) {
            return scheduled(only(plan), place, false);
        }
        List<String> archiveAndLag = flush(database);
        return Math.max(copy(Path.of(archiveAndLag.getFirst()), place), archiveAndLag.size() > 1 ? ServerCommands.DEGRADED : 0);
    }

    /** Copies an archive without its server. */
    int copy(Path archive, BackupPlace place) {
        localPath(place);
        return transfer(archive, place).isEmpty() ? 0 : ServerCommands.FAILED;
    }

    int forget() {
        Plan plan = plan();
        plan.jobs.forEach(job -> report(job, "forget"));
        print(plan.destination == null ? "backups are no longer expected, until the timer runs again"
                : "forgot the earlier backups; new ones are expected for as long as the server has --backup-to");
        return 0;
    }

    private Plan plan() {
        List<String> lines = server.ask("backup-plan", Stream.ofNullable(database).toList()).lines().toList();
        String name = lines.get(1).isEmpty() ? ThisHost.name() : lines.get(1);
        return new Plan(lines.getFirst().isEmpty() ? null : new BackupPlace(lines.getFirst()).resolve(name),
                lines.stream().skip(2).map(line -> line.split(" ", 2)).map(words -> new Job(words[0], Path.of(words[1]))).toList());
    }

    private Job only(Plan plan) {
        if (plan.jobs.size() > 1) {
            String reason = "a directory holds the backup of one database, but the server has several; give it --backup-to, or name one with --db";
            plan.jobs.forEach(job -> report(job, "failed", reason));
            throw new ArchiveException(reason);
        }
        return plan.jobs.getFirst();
    }

    /** Returns the archive's directory and, if it is not up to date, the reason. */
    private List<String> flush(String name) {
        List<String> lines = server.ask("archive", Stream.ofNullable(name).toList()).lines().toList();
        lines.stream().skip(1).forEach(warnings);
        return lines;
    }

    /** A copy of an archive that lags is not a good backup, but the lag has a finding of its own. */
    private int scheduled(Job job, BackupPlace place, boolean needsOtherDisk) {
        long startMs = System.currentTimeMillis();
        try {
            boolean lags = flush(job.database).size() > 1;
            if (lags && !isReadable(job.archive)) {
                // A new server that still waits for its data has nothing to copy.
                return ServerCommands.DEGRADED;
            }
            String mount = checkMount(job, place, needsOtherDisk);
            List<String> faults = transfer(job.archive, place);
            if (!faults.isEmpty()) {
                report(job, "failed", "it is incomplete: " + faults.getFirst());
                return ServerCommands.FAILED;
            } else if (!lags) {
                report(job, "good", Long.toString(startMs), place.text(), mount);
            }
            return lags ? ServerCommands.DEGRADED : 0;
        } catch (ArchiveException | FatalException e) {
            warnings.accept(e.getMessage());
            report(job, "failed", e.getMessage());
            return ServerCommands.REFUSED;
        }
    }

    private static boolean isReadable(Path archive) {
        try {
            Archive.open(archive);
            return true;
        } catch (ArchiveException e) {
            return false;
        }
    }

    private void report(Job job, String... result) {
        server.ask("backup-result", Stream.concat(Stream.of(job.database), Stream.of(result)).toList());
    }

    /** Null if the place is reached over the network. */
    private Path localPath(BackupPlace place) {
        try {
            Path path = place.isRemote() ? remotes.rclone(place).localPath(place) : Path.of(place.text()).toAbsolutePath();
            if (path != null && !path.isAbsolute()) {
                throw new IOException("rclone's configuration makes it the relative path " + path + " on this host; check the remote for a missing colon");
            }
            return path;
        } catch (IOException e) {
            throw refusal(place, IoErrors.reason(e));
        }
    }

    /** Returns the mount point that the backup goes to; empty if it goes over the network. */
    private String checkMount(Job job, BackupPlace place, boolean needsOtherDisk) {
        Path path = localPath(place);
        if (path == null) {
            return "";
        }
        try {
            Path mount = Mounts.of(path);
            Path earlier = earlierMount(job, place);
            if (needsOtherDisk && Mounts.isOwn(mount, job.archive)) {
                throw refusal(place, path + " is on this host's own disk (" + mount + "); mount the storage for backups, or correct the server's --backup-to");
            } else if (earlier != null && !earlier.equals(mount) && earlier.startsWith(mount)) {
                throw refusal(place, earlier + " is no longer mounted; mount it or, if that is intended, run: understudy backup --forget");
            }
            return mount.toString();
        } catch (IOException e) {
            throw refusal(place, IoErrors.reason(e));
        }
    }

    /** Null if it is not known. */
    private static Path earlierMount(Job job, BackupPlace place) {
        try {
            BackupState state = BackupState.read(job.archive);
            return state != null && state.place().equals(place.text()) && !state.mount().isEmpty() ? Path.of(state.mount()) : null;
        } catch (IOException reportedByTheServer) {
            return null;
        }
    }

    private static ArchiveException refusal(BackupPlace place, String reason) {
        return new ArchiveException("cannot back up to " + place + ": " + reason);
    }

    /** Returns the damage that it has met. */
    private List<String> transfer(Path archive, BackupPlace place) {
        ArchiveBackup.Result result = place.isRemote() ? ArchiveBackup.run(archive, remotes.rclone(place), place, prunes)
                : ArchiveBackup.run(archive, Path.of(place.text()), prunes);
        result.faults().stream().distinct().forEach(fault -> warnings.accept("the backup is incomplete: " + fault));
        if (result.setAside() != null) {
            warnings.accept("the backup's history has a gap, because the server's archive no longer reaches back to the previous backup; that backup was "
                    + "moved to " + result.setAside() + "; to avoid such gaps, back up more often, or raise the server's --archive-max-age and "
                    + "--archive-max-size");
        }
        if (result.faults().isEmpty()) {
            print("copied " + result.copiedBytes() + " bytes; " + place + " holds "
                    + Timeline.describeEnd(result.original(), new TimeText(ZoneId.systemDefault(), System.currentTimeMillis())));
        } else {
            warnings.accept("the intact files were copied" + (prunes ? ", and nothing was pruned" : "") + "; keep your earlier backups, and check this one "
                    + "with: understudy verify --archive=" + ShellWords.quote(place.text()));
        }
        return result.faults();
    }

    private void print(String line) {
        out.println(PlainText.line(line));
        out.flush();
    }

    private static int run(List<String> command) {
        try {
            return new ProcessBuilder(command).inheritIO().start().onExit().join().exitValue();
        } catch (IOException e) {
            throw new FatalException("cannot run the backup as the server's user: " + e.getMessage(), e);
        }
    }
}
