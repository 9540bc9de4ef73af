package dev.understudy.cli.instance;

import dev.understudy.cli.DefaultDirectories;
import dev.understudy.cli.FatalException;
import dev.understudy.cli.Posix;
import dev.understudy.store.disk.FilePaths;
import dev.understudy.store.disk.IoErrors;
import dev.understudy.store.disk.LocalDisk;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The instances of this machine: the servers and witnesses that files in /etc/understudy describe. */
public final class Instances {
    private static final String DESCRIPTION = ".conf";
    /** More than a start that fails writes into the log. */
    private static final int LOG_END_BYTES = 1 << 16;
    private static final Pattern COMPLAINT = Pattern.compile("[^|]*\\|\\d+\\|[^|]*\\|(?:WARN|ERR|EMER)\\|(.*)");

    private final DefaultDirectories directories;

    public Instances(DefaultDirectories directories) {
        this.directories = directories;
    }

    /** Their names, in order; none where nothing was set up. */
    public List<String> names() {
        List<String> names = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directories.instances(), "*" + DESCRIPTION)) {
            files.forEach(file -> names.add(file.getFileName().toString().replace(DESCRIPTION, "")));
        } catch (IOException | DirectoryIteratorException e) {
            return List.of();
        }
        Collections.sort(names);
        return names;
    }

    /** The file that describes one. */
    public Path description(String name) {
        return directories.instances().resolve(name + DESCRIPTION);
    }

    /** An instance as its service would start it. A database and a socket that the file does not name get their defaults. */
    public Instance read(String name) {
        if (Files.notExists(description(name))) {
            throw new FatalException(description(name) + " is missing; to create the instance, run: understudy setup " + name);
        } else if (!Files.isReadable(description(name))) {
            throw new FatalException(description(name) + " cannot be read by the user " + System.getProperty("user.name") + "; check its permissions");
        }
        return of(name, InstanceFile.read(description(name)));
    }

    /** The instance that a file with these lines would describe. */
    public Instance parse(String name, List<String> lines) {
        return of(name, InstanceFile.parse(description(name), lines));
    }

    /** Whether {@code understudy apply} has written an instance's file. */
    public boolean isApplied(String name) {
        try {
            return Files.readAllLines(description(name), StandardCharsets.ISO_8859_1).contains(InstanceLines.MARK);
        } catch (IOException noInstance) {
            return false;
        }
    }

    /** Creates or replaces the file of an instance atomically. */
    public void write(String name, List<String> lines) {
        Path file = description(name);
        Path next = file.resolveSibling(file.getFileName() + ".new");
        try {
            Files.write(next, lines, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.SYNC);
            // The server, which runs as its own user, reads it.
            Files.setPosixFilePermissions(next, PosixFilePermissions.fromString("rw-r--r--"));
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
            new LocalDisk().syncDirectory(FilePaths.directory(file));
        } catch (IOException e) {
            throw new FatalException(file + ": cannot be written: " + IoErrors.reason(e));
        }
    }

    private Instance of(String name, List<String> words) {
        String kind = Instance.SERVER;
        List<String> arguments = new ArrayList<>();
        List<String> jvmOptions = new ArrayList<>();
        for (String word : words) {
            if (word.equals(Instance.WITNESS) || word.equals(Instance.MEMBER)) {
                kind = word;
            } else if (word.startsWith("-J")) {
                jvmOptions.add(word.substring("-J".length()));
            } else {
                arguments.add(word);
            }
        }
        if (!kind.equals(Instance.WITNESS) && arguments.stream().noneMatch(word -> word.startsWith("--config-file"))) {
            if (arguments.stream().allMatch(word -> word.startsWith("-") && !word.equals("--no-dbs"))) {
                arguments.add(directories.instancesData().resolve(name + ".db").toString());
            }
            arguments.addFirst("--remote=punix:" + directories.instancesRun().resolve(name + ".sock"));
        }
        return new Instance(name, kind, arguments, jvmOptions);
    }

    /** All instances but one, without those whose files cannot be parsed. */
    public List<Instance> others(String name) {
        List<Instance> others = new ArrayList<>();
        for (String other : names()) {
            try {
                if (!other.equals(name)) {
                    others.add(read(other));
                }
            } catch (FatalException e) {
                // Its start reports that.
            }
        }
        return others;
    }

    /** Whether the systemd units run these instances. They read only the default directory, so a unit of the same name may run another instance. */
    public boolean haveUnits() {
        return directories.instances().equals(Path.of(DefaultDirectories.INSTANCES));
    }

    /** The command that starts an instance. */
    public String startCommand(String name, String systemctlVerb) {
        return (haveUnits() ? "systemctl " + systemctlVerb + " understudy@" : "instance.sh ") + name;
    }

    /** The process of one, or 0 when it does not run. */
    public long process(String name) {
        return Posix.lockOwner(pidfile(name));
    }

    public Path pidfile(String name) {
        return directories.instancesRun().resolve(name + ".pid");
    }

    /** Whether the file of a running instance has changed since its start. A copy may keep its modification time, so this uses its change time. */
    public boolean isEdited(String name) {
        try {
            return ((FileTime) Files.getAttribute(description(name), "unix:ctime")).compareTo(Files.getLastModifiedTime(pidfile(name))) > 0;
        } catch (IOException noInstance) {
            return false;
        }
    }

    /**
     * Refuses an instance that does not run.
     *
     * @throws FatalException which says why, and how to start it
     */
    public void checkStarted(String name) {
        // One that was killed has left its pidfile; who may not write there cannot tell.
        Path pidfile = pidfile(name);
        if (!Files.exists(description(name)) || Files.exists(pidfile) && (!Files.isWritable(pidfile) || process(name) != 0)) {
            return;
        }
        Instance instance = read(name);
        if (!instance.missing().isEmpty()) {
            throw new FatalException(name + " is not running, and " + instance.describeMissing(instance.missing().getFirst()));
        }
        Path log = directories.instancesLog().resolve(name + ".log");
        String failure = failure(log);
        throw new FatalException(name + " is not running" + (failure.isEmpty() ? "; "
                : ", because its last start failed: " + failure + "; see " + log + ", fix the cause, then ") + "start it with: " + startCommand(name, "start"));
    }

    /** The first thing that a server complained about in its log when its last start failed; empty when it did not. */
    private static String failure(Path log) {
        String text;
        try (SeekableByteChannel file = Files.newByteChannel(log)) {
            file.position(Math.max(0, file.size() - LOG_END_BYTES));
            text = new String(Channels.newInputStream(file).readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            return "";
        }
        String start = text.substring(Math.max(0, text.lastIndexOf("|vlog|INFO|opened log file")));
        boolean hasServed = start.contains(" (Open vSwitch) ") || start.contains("|fatal_signal|");
        return hasServed ? "" : start.lines().map(COMPLAINT::matcher).filter(Matcher::matches).map(line -> line.group(1)).findFirst().orElse("");
    }
}
