package dev.understudy.cli.instance;

import dev.understudy.cli.DefaultDirectories;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The lines of an instance file that make a server part of a pair or group. */
public final class InstanceLines {
    /** For a server of a group with automatic failover. */
    public static final List<String> VOTING = List.of("--sync-from=group", "--failover=vote");
    /** Let clients use every server, and find the active one. */
    public static final List<String> FORWARDING = List.of("--pair-model=clustered", "--forward-writes");
    public static final String ACTIVE = "--active";
    /** The first line of the instance files that {@code apply} owns. */
    public static final String MARK = "# Written by 'understudy apply', which overwrites any edits. Change the site file instead.";

    private InstanceLines() {}

    /** For a pair with manual failover. */
    public static List<String> pair(String name, String partner, boolean isActive) {
        return Stream.concat(Stream.of("--server-name=" + name, "--sync-from=" + partner), isActive ? Stream.of(ACTIVE) : Stream.empty()).toList();
    }

    public static List<String> group(String name, String members, Path secret) {
        return List.of("--server-name=" + name, "--group=" + members, "--group-secret=" + secret);
    }

    /** A directory for votes that no other instance of this host has. */
    public static Path numberedVotes(DefaultDirectories directories, String name, int port) {
        return directories.instancesData().resolve(name + "@" + port + ".vote");
    }

    public static String votes(Path directory, boolean isWitness) {
        return (isWitness ? "" : "--vote-directory=") + directory;
    }
}
