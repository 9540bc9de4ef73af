package dev.understudy.cli.instance;

import dev.understudy.cli.DefaultDirectories;
import dev.understudy.cluster.file.ClusterHeader;
import dev.understudy.cluster.file.MemberSummary;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.net.group.GroupException;
import dev.understudy.net.group.MemberAddress;
import dev.understudy.pair.host.SourceMark;
import dev.understudy.pair.vote.VoteDirectory;
import dev.understudy.server.assembly.StoredDatabase;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A server or a witness that a file in /etc/understudy describes.
 *
 * @param kind {@link #SERVER}, {@link #MEMBER} or {@link #WITNESS}
 * @param arguments with which its program is started
 */
public record Instance(String name, String kind, List<String> arguments, List<String> jvmOptions) {
    public static final String SERVER = "server";
    /** Its database is one of a cluster. */
    public static final String MEMBER = "member";
    public static final String WITNESS = "witness";

    private static final Pattern LISTENING = Pattern.compile("--remote=p(?:tcp|ssl):(\\d+)(?::.*)?|--http=(?:.*:)?(\\d+)");
    private static final Pattern CLUSTER_PORT = Pattern.compile("(?:tcp|ssl):.*:(\\d+)");

    /** The files of its databases; of a witness, the directory with its vote, if it has one of its own. */
    public List<Path> databases() {
        return arguments.stream().filter(argument -> !argument.startsWith("-") && !argument.startsWith("relay:")).map(Path::of).toList();
    }

    /** The databases that are not there. A recorder creates its own. */
    public List<Path> missing() {
        return kind.equals(WITNESS) || option("follow") != null ? List.of() : databases().stream().filter(Files::notExists).toList();
    }

    /** Why a recorder must not use a file; empty if the file is missing or a recorder's. */
    public static Optional<String> recordingObstacle(Path database) {
        return Files.notExists(database) || Files.exists(Path.of(database + SourceMark.ENDING)) ? Optional.empty()
                : Optional.of(database + " already exists, and a recorder would replace its rows with those of the source"
                        + "; choose another name, or move the file and its archive away");
    }

    /** Whether a server with these arguments would fetch a missing database from the other servers. */
    public static boolean isRepairable(Path database, List<String> arguments) {
        return !arguments.contains("--no-self-repair")
                && StoredDatabase.isRepairable(database, arguments.stream().anyMatch(word -> word.startsWith("--sync-from")));
    }

    /** Says that a database is missing, and how to recreate it. */
    String describeMissing(Path database) {
        return database + " is missing; put it back or, if it is lost, " + (kind.equals(MEMBER)
                ? "rejoin the cluster with: understudy setup " + name + " --schema=DB_NAME --address=THIS_HOST:PORT --join=OTHER_HOST:PORT"
                : "create an empty one with: understudy setup " + name + " --schema=FILE");
    }

    /** The value of an option, or null. The last one counts, as for the server. */
    public String option(String name) {
        String start = "--" + name + "=";
        return arguments.stream().filter(argument -> argument.startsWith(start)).map(argument -> argument.substring(start.length()))
                .reduce((_, last) -> last).orElse(null);
    }

    /** The directory of its votes, which need not exist; empty if it is in no group. */
    public Optional<Path> votes(DefaultDirectories directories) {
        return Optional.ofNullable(option("vote-directory")).map(Path::of).or(() -> databases().stream().filter(_ -> kind.equals(WITNESS)).findFirst())
                .or(() -> member().map(own -> new VoteDirectory(own, members(), databases(), directories.instancesData()).find()))
                .map(directory -> directory.toAbsolutePath().normalize());
    }

    /** The TCP ports on which it listens when it runs, as far as its options and its databases say. */
    public SortedSet<Integer> ports() {
        SortedSet<Integer> ports = memberPorts();
        for (String argument : arguments) {
            Matcher listening = LISTENING.matcher(argument);
            if (listening.matches()) {
                ports.add(Integer.valueOf(listening.group(1) == null ? listening.group(2) : listening.group(1)));
            }
        }
        return ports;
    }

    /** Those of its ports that are for the other members of its group and its clusters. */
    public SortedSet<Integer> memberPorts() {
        SortedSet<Integer> ports = new TreeSet<>();
        member().ifPresent(own -> ports.add(own.port()));
        if (!kind.equals(WITNESS)) {
            databases().stream().map(Instance::membership).filter(member -> member != null).map(member -> CLUSTER_PORT.matcher(member.localAddress()))
                    .filter(Matcher::matches).forEach(address -> ports.add(Integer.valueOf(address.group(1))));
        }
        return ports;
    }

    /** Its own entry in its group. */
    public Optional<MemberAddress> member() {
        return members().stream().filter(member -> member.name().equals(option("server-name"))).findFirst();
    }

    /** All members of its group. */
    public List<MemberAddress> members() {
        try {
            return option("group") == null ? List.of() : MemberAddress.parse(option("group"));
        } catch (GroupException e) {
            return List.of();
        }
    }

    /** Who this server is in the cluster of a database; null when the file is none of a cluster, or cannot be read. */
    public static ClusterHeader membership(Path database) {
        MemberSummary member = summary(database);
        return member == null ? null : member.identity().header();
    }

    /** The same, with whether it has left. */
    public static MemberSummary summary(Path database) {
        try {
            return MemberSummary.read(database);
        } catch (OvsdbException e) {
            return null;
        }
    }
}
