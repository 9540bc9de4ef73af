package dev.understudy.cli.understudy;

import dev.understudy.cli.Command;
import dev.understudy.cli.DefaultDirectories;
import dev.understudy.cli.FatalException;
import dev.understudy.cli.Option;
import dev.understudy.cli.ProgramRunner;
import dev.understudy.cli.instance.Instance;
import dev.understudy.cli.instance.Instances;
import dev.understudy.cluster.file.ClusterHeader;
import dev.understudy.cluster.file.MemberSummary;
import dev.understudy.store.disk.IoErrors;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The command that takes one instance away: its service, the file that describes it, and, only if that is asked for, its data. */
public final class RemoveCommand {
    /** As long as the service waits for it, too. */
    private static final int STOP_LIMIT_SECONDS = 30;
    /** What the names of files that belong to a database go on with after its own: no other instance has a database of such a name. */
    private static final Pattern BELONGING = Pattern.compile("\\.((understudy|archive|raft|raft\\.d)(\\.(damaged|replaced)-.*)?|lost|source"
            + "|(standalone|clustered)(-\\d+)?|(discarded|replaced|damaged|cut)-.*)");

    private final DefaultDirectories directories;
    private final Instances instances;
    private final ProgramRunner programs;
    private boolean stops;
    private boolean purges;

    public RemoveCommand(DefaultDirectories directories, Instances instances, ProgramRunner programs) {
        this.directories = directories;
        this.instances = instances;
        this.programs = programs;
    }

    List<Option> options() {
        return List.of(Option.flag("stop", () -> stops = true).yielding(), Option.flag("purge", () -> purges = true).yielding());
    }

    Subcommand task() {
        return new Subcommand(new Command("remove", "NAME [--stop] [--purge]", 1, 1, arguments -> {
            remove(arguments.getFirst());
            return 0;
        }), List.of("stop", "purge"));
    }

    private void remove(String name) {
        if (!instances.names().contains(name)) {
            throw new FatalException("there is no instance '" + name + "' on this host" + (instances.names().isEmpty() ? ""
                    : "; the instances are: " + String.join(", ", instances.names())));
        }
        Instance instance;
        String fault = null;
        try {
            instance = instances.read(name);
        } catch (FatalException e) {
            fault = e.getMessage();
            instance = null;
        }
        if (instance == null && purges) {
            throw new FatalException("cannot tell which data belongs to " + name + ": " + fault + "; to keep all data, remove the instance without --purge");
        }
        if (!Files.isWritable(directories.instances())) {
            throw new FatalException("cannot write to " + directories.instances() + "; run this command as root");
        }
        if (instances.process(name) != 0 && !stops) {
            throw new FatalException(name + " is running; to stop and remove it, run: understudy remove " + name + " --stop" + (purges ? " --purge" : ""));
        }
        List<Path> data = instance == null ? List.of() : dataAndLogs(instance);
        List<String> farewell = instance != null ? farewell(instance) : List.of("Its file could not be read as options, so any data was kept; look in "
                + directories.instancesData() + " and " + directories.instancesLog() + ".");
        stop(name);
        delete(instances.description(name));
        if (instances.haveUnits()) {
            // Which 'understudy migrate' writes.
            delete(Path.of("/etc/tmpfiles.d/understudy-" + name + ".conf"));
            delete(Path.of("/etc/systemd/system/understudy@" + name + ".service.d/socket-owner.conf"));
        }
        // What one that was killed has left.
        files(directories.instancesRun(), file -> file.matches(Pattern.quote(name) + "\\.(pid|sock|\\d+\\.ctl)")).forEach(RemoveCommand::delete);
        System.out.println("removed " + name);
        if (purges) {
            data.forEach(RemoveCommand::delete);
        }
        if (!data.isEmpty()) {
            System.out.println(purges ? "deleted its data:" : "kept its data:");
            data.forEach(file -> System.out.println("  " + file));
        }
        farewell.forEach(System.out::println);
    }

    /** Ends the service for good, and whoever runs the instance without one. */
    private void stop(String name) {
        if (instances.haveUnits() && Files.isDirectory(Path.of("/run/systemd/system"))) {
            programs.ask(List.of("systemctl", "disable", "--now", "--quiet", "understudy@" + name, "understudy-backup@" + name + ".timer"));
        }
        ProcessHandle.of(instances.process(name)).ifPresent(process -> {
            process.destroy();
            try {
                process.onExit().get(STOP_LIMIT_SECONDS, TimeUnit.SECONDS);
            } catch (TimeoutException | ExecutionException e) {
                throw new FatalException(name + " did not stop within " + STOP_LIMIT_SECONDS + " s; retry when process " + process.pid() + " has exited");
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new FatalException("interrupted");
            }
        });
    }

    /** Its databases with everything that belongs to them, or its vote; and its logs. */
    private List<Path> dataAndLogs(Instance instance) {
        List<Path> data = data(instance, purges);
        data.addAll(files(directories.instancesLog(), other -> other.matches(Pattern.quote(instance.name() + ".log") + "(\\.\\d+(\\.gz)?)?")));
        return data;
    }

    /** @param isExclusive whether to leave out what another instance uses too */
    public List<Path> data(Instance instance, boolean isExclusive) {
        List<Path> data = new ArrayList<>();
        for (Path database : instance.databases()) {
            String file = database.getFileName().toString();
            data.addAll(files(database.toAbsolutePath().getParent(),
                    other -> other.equals(file) || other.matches("\\." + Pattern.quote(file) + "\\.(member|keys|history|history\\.old)")
                            || other.startsWith(file) && BELONGING.matcher(other.substring(file.length())).matches()));
        }
        // A directory that --vote-directory names can hold other files too.
        instance.votes(directories).filter(votes -> Files.exists(votes) && votes.toString().endsWith(".vote") && !data.contains(votes)).ifPresent(data::add);
        // Two instances can name the same files, by mistake or by an earlier release's defaults.
        for (Instance other : isExclusive ? instances.others(instance.name()) : List.<Instance>of()) {
            Stream.concat(other.votes(directories).stream(), other.databases().stream())
                    .forEach(used -> data.removeIf(file -> used.toAbsolutePath().normalize().startsWith(file.normalize())));
        }
        return data;
    }

    private static List<Path> files(Path directory, Predicate<String> wanted) {
        List<Path> found = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, file -> wanted.test(file.getFileName().toString()))) {
            files.forEach(found::add);
        } catch (IOException | DirectoryIteratorException e) {
            return List.of();
        }
        found.sort(Comparator.naturalOrder());
        return found;
    }

    /** What the other members of its clusters have to be told. */
    private static List<String> farewell(Instance instance) {
        List<String> lines = new ArrayList<>();
        for (Path database : instance.kind().equals(Instance.WITNESS) ? List.<Path>of() : instance.databases()) {
            MemberSummary summary = Instance.summary(database);
            if (summary != null && !summary.hasLeft()) {
                ClusterHeader member = summary.identity().header();
                lines.add("It has not left its cluster. If other members still list it, run on one of them: understudy appctl -t " + instance.name()
                        + " cluster/kick " + member.name() + " " + member.localAddress());
            }
        }
        return lines;
    }

    private static void delete(Path file) {
        try (Stream<Path> files = Files.exists(file) ? Files.walk(file) : Stream.empty()) {
            for (Path each : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(each);
            }
        } catch (IOException e) {
            throw new FatalException(file + ": cannot be removed: " + IoErrors.reason(e));
        }
    }
}
