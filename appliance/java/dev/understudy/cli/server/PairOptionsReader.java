package dev.understudy.cli.server;

import dev.understudy.cli.DefaultDirectories;
import dev.understudy.cli.FatalException;
import dev.understudy.cli.Option;
import dev.understudy.net.group.GroupException;
import dev.understudy.net.group.GroupSettings;
import dev.understudy.net.group.MemberAddress;
import dev.understudy.net.socket.MalformedRemoteException;
import dev.understudy.net.socket.Remote;
import dev.understudy.net.socket.RemoteList;
import dev.understudy.net.wire.RemoteOptions;
import dev.understudy.pair.vote.VoteDirectory;
import dev.understudy.serve.configuration.AdministrationException;
import dev.understudy.serve.configuration.CommitPolicies;
import dev.understudy.serve.configuration.ExcludedTables;
import dev.understudy.serve.configuration.FailoverMode;
import dev.understudy.serve.configuration.FailoverSettings;
import dev.understudy.serve.configuration.PairModel;
import dev.understudy.serve.configuration.PairSettings;
import dev.understudy.serve.configuration.SyncSettings;
import dev.understudy.serve.role.CommitPolicy;
import dev.understudy.serve.role.ServerId;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** The options of a server about other servers that have the same databases. */
final class PairOptionsReader {
    private final DefaultDirectories directories;

    private String source;
    private String followed;
    private ExcludedTables excludedTables;
    private boolean active;
    private boolean replica;
    private boolean forwardsWrites;
    private String policy;
    private Long maximumLagRecords;
    private PairModel model = PairModel.STANDALONE;
    private String serverName;
    private FailoverMode mode = FailoverMode.MANUAL;
    private String members;
    private String secret;
    private String voters;
    private String voteDirectory;
    private VoteDirectory defaultVotes;
    private String registerProgram;
    private String groupRemote;

    PairOptionsReader(DefaultDirectories directories) {
        this.directories = directories;
    }

    List<Option> options() {
        return List.of(Option.required("sync-from", value -> source = value),
                Option.required("sync-exclude-tables", this::exclude),
                Option.flag("active", () -> active = true),
                Option.flag("replica", () -> replica = true).yielding(),
                Option.required("follow", value -> followed = value).yielding(),
                Option.required("commit-policy", value -> policy = checked("--commit-policy", value, text -> {
                    CommitPolicies.parse(text, null);
                    return text;
                })).yielding(),
                Option.required("maximum-lag", value -> maximumLagRecords = checked("--maximum-lag", value, CommitPolicies::parseLag)).yielding(),
                Option.required("pair-model", value -> model = checked("--pair-model", value, PairModel::parse)).yielding(),
                Option.flag("forward-writes", () -> forwardsWrites = true).yielding(),
                Option.required("server-name", value -> serverName = value).yielding(),
                Option.required("failover", value -> mode = checked("--failover", value, FailoverMode::parse)).yielding(),
                Option.required("group", value -> members = value).yielding(),
                Option.required("group-secret", value -> secret = value).yielding(),
                Option.required("group-remote", value -> groupRemote = value).yielding(),
                Option.required("voters", value -> voters = value).yielding(),
                Option.required("vote-directory", value -> voteDirectory = value).yielding(),
                Option.required("register-program", value -> registerProgram = value).yielding());
    }

    /** The complaint is the peer's, which does not name the option. */
    private void exclude(String tables) {
        try {
            excludedTables = ExcludedTables.parse(tables);
        } catch (AdministrationException e) {
            throw new FatalException(e.getMessage());
        }
    }

    private interface Parser<T> {
        T parse(String text) throws GroupException;
    }

    private static <T> T checked(String option, String value, Parser<T> parser) {
        try {
            return parser.parse(value);
        } catch (AdministrationException | GroupException e) {
            throw wrong(option, value, e.getMessage());
        }
    }

    private static FatalException wrong(String option, String value, String why) {
        return new FatalException(option + "=" + value + ": " + why);
    }

    /** Refuses what a configuration file says itself. */
    void refuseBesideFile() {
        if (source != null || excludedTables != null || active) {
            throw new FatalException("--config-file is mutually exclusive with --sync-from, --sync-exclude-tables and --active");
        } else if (replica || isRecorder()) {
            throw new FatalException("--config-file is mutually exclusive with " + (replica ? "--replica" : "--follow"));
        }
    }

    boolean isRecorder() {
        return followed != null;
    }

    /** A recorder probes as often as a relay, so that it soon leaves a server that hangs. */
    private SyncSettings recorder(List<String> own) {
        if (source != null || excludedTables != null || active || forwardsWrites || members != null || mode != FailoverMode.MANUAL) {
            throw new FatalException("--follow is mutually exclusive with --sync-from, --sync-exclude-tables, --active, --forward-writes, --group "
                    + "and --failover: a recorder copies the whole database, and is not part of a pair");
        }
        List<Remote> remotes = RemoteList.of(followed).remotes().stream().map(this::parse).toList();
        if (remotes.isEmpty() || remotes.stream().anyMatch(remote -> remote == null || remote.direction() != Remote.Direction.ACTIVE)) {
            throw wrong("--follow", followed, "must be remotes to connect to, separated by commas, such as ssl:HOST:PORT, tcp:HOST:PORT or unix:FILE");
        } else if (remotes.stream().anyMatch(remote -> own.stream().anyMatch(each -> isSame(remote, parse(each))))) {
            throw wrong("--follow", followed, "names one of this server's own remotes");
        }
        return SyncSettings.NONE.withSource(followed).withBackup(true).withReplica(true).withRecorder(true).withProbeInterval(RemoteOptions.PROBE_INTERVAL_MS);
    }

    /**
     * What databases in files are told about another server.
     *
     * @param remotes the remotes of this server
     */
    SyncSettings sync(List<String> remotes) {
        if (isRecorder()) {
            return recorder(remotes);
        }
        checkSource(remotes);
        boolean backup = mode.startsAsBackup() || source != null && !active;
        return SyncSettings.NONE.withSource(source).withExcludedTables(excludedTables == null ? ExcludedTables.NONE : excludedTables).withBackup(backup)
                .withReplica(replica);
    }

    private void checkSource(List<String> remotes) {
        if (PairSettings.GROUP.equals(source) && members == null) {
            throw wrong("--sync-from", source, "requires --group");
        } else if (active && mode.startsAsBackup()) {
            throw new FatalException("--active is mutually exclusive with --failover=" + mode.word() + ": in that mode, every server starts as a backup");
        } else if (replica && (source == null || active)) {
            throw new FatalException(source == null ? "--replica: requires --sync-from, the server to replicate from"
                    : "--replica is mutually exclusive with --active");
        } else if (forwardsWrites && (replica || excludedTables != null)) {
            throw new FatalException("--forward-writes is mutually exclusive with --replica and --sync-exclude-tables; use a relay instead");
        } else if (source != null && !active) {
            Remote remote = parse(source);
            for (String own : remotes) {
                if (remote != null && isSame(remote, parse(own))) {
                    throw wrong("--sync-from", source, "Self replicating is not allowed: that is this server's own --remote=" + own);
                }
            }
        }
    }

    /** The remote, or null when the text is none: as with the peer, that does not keep a server from starting. */
    private Remote parse(String text) {
        try {
            return Remote.parse(text, directories.run());
        } catch (MalformedRemoteException e) {
            return null;
        }
    }

    /**
     * Whether a connection to the one remote goes to the other without doubt. An address other than those of loopback may be another machine's: OVN's
     * resource agent has all servers listen at, and follow, one address that moves with the active server.
     */
    private static boolean isSame(Remote source, Remote own) {
        if (own == null || own.direction() != Remote.Direction.PASSIVE || source.direction() != Remote.Direction.ACTIVE) {
            return false;
        } else if (source.place() instanceof Remote.PortPlace there && own.place() instanceof Remote.PortPlace here) {
            boolean isHere = here.host().isEmpty() || here.host().equals("::") || here.host().equals(there.host());
            return there.port() == here.port() && isLoopback(there.host()) && isHere;
        }
        return source.place().equals(own.place());
    }

    private static boolean isLoopback(String host) {
        return host.equals("localhost") || host.equals("::1") || host.startsWith("127.");
    }

    /**
     * What holds for all databases that other servers have copies of.
     *
     * @param lasting makes the name of a file one that stays right
     * @param files the database files; only needed for a voter
     */
    FailoverSettings failover(UnaryOperator<String> lasting, Supplier<List<Path>> files) {
        GroupSettings group = group(lasting);
        return new FailoverSettings(name(), mode, group, voters(group), groupRemote(), policy(), model,
                voteDirectory(group, lasting, files), registerProgram(lasting), forwardsWrites);
    }

    private String registerProgram(UnaryOperator<String> lasting) {
        if (registerProgram == null) {
            return null;
        } else if (mode != FailoverMode.EXTERNAL) {
            throw wrong("--register-program", registerProgram, "requires --failover=external");
        } else if (members == null) {
            throw wrong("--register-program", registerProgram, "requires --group");
        } else if (registerProgram.matches(FailoverSettings.PACEMAKER_PREFIX + "[\\p{L}\\p{N}_.-]+")) {
            return registerProgram;
        }
        Path program = Path.of(lasting.apply(registerProgram));
        if (!Files.isExecutable(program) || Files.isDirectory(program)) {
            throw wrong("--register-program", registerProgram, "not an executable file");
        }
        return program.toString();
    }

    private Path voteDirectory(GroupSettings group, UnaryOperator<String> lasting, Supplier<List<Path>> files) {
        if (mode != FailoverMode.VOTE) {
            if (voteDirectory != null) {
                throw wrong("--vote-directory", voteDirectory, "requires --failover=vote");
            }
            return null;
        }
        if (voteDirectory != null) {
            return Path.of(lasting.apply(voteDirectory));
        }
        defaultVotes = new VoteDirectory(group.own(), group.members(), files.get(), directories.database());
        return defaultVotes.find();
    }

    /** After {@link #failover}: null unless the server votes in its default directory. */
    VoteDirectory defaultVotes() {
        return defaultVotes;
    }

    private CommitPolicy policy() {
        CommitPolicy read = policy == null ? FailoverSettings.DEFAULT_POLICY : CommitPolicies.parse(policy, maximumLagRecords);
        if (maximumLagRecords != null && !(read instanceof CommitPolicy.Async)) {
            throw wrong("--maximum-lag", maximumLagRecords.toString(),
                    "requires --commit-policy=async");
        }
        return read;
    }

    private String name() {
        return serverName == null ? null : checked("--server-name", serverName, text -> {
            MemberAddress.parse(text + "=name:1");
            if (!ServerId.isValid(text)) {
                throw new GroupException("use at most " + MemberAddress.NAME_LIMIT_BYTES + " letters, digits, dots, hyphens and underscores");
            }
            return text;
        });
    }

    private GroupSettings group(UnaryOperator<String> lasting) {
        if (members == null) {
            refuseWithoutGroup("--group-secret", secret);
            refuseWithoutGroup("--group-remote", groupRemote);
            refuseWithoutGroup("--voters", voters);
            if (mode == FailoverMode.VOTE) {
                throw wrong("--failover", mode.word(), "requires --group, which lists the voters");
            }
            return null;
        } else if (serverName == null) {
            throw wrong("--group", members, "requires --server-name, this server's name in the list");
        } else if (secret == null) {
            throw wrong("--group", members, "requires --group-secret, the file that contains the group's shared secret");
        }
        Path file = Path.of(lasting.apply(secret));
        if (!Files.isReadable(file) || Files.isDirectory(file)) {
            throw wrong("--group-secret", secret, "not a readable file");
        }
        return checked("--group", members, text -> GroupSettings.of(name(), text, file));
    }

    private static void refuseWithoutGroup(String option, String value) {
        if (value != null) {
            throw wrong(option, value, "requires --group");
        }
    }

    private SortedSet<String> voters(GroupSettings group) {
        if (mode != FailoverMode.VOTE) {
            if (voters != null) {
                throw wrong("--voters", voters, "requires --failover=vote");
            }
            return Collections.emptySortedSet();
        }
        SortedSet<String> names = new TreeSet<>();
        for (MemberAddress member : group.members()) {
            names.add(member.name());
        }
        if (voters != null) {
            names = chosen(names);
        }
        if (names.size() < FailoverSettings.LEAST_VOTERS) {
            throw wrong(voters == null ? "--group" : "--voters", voters == null ? members : voters, "--failover=vote needs "
                    + FailoverSettings.LEAST_VOTERS + " voters or more, so that a majority remains if one fails; "
                    + (group.members().size() < FailoverSettings.LEAST_VOTERS ? "add a server or a witness" : "list more members of --group"));
        }
        return names;
    }

    private SortedSet<String> chosen(SortedSet<String> members) {
        SortedSet<String> names = new TreeSet<>();
        for (String name : voters.split(",", -1)) {
            if (!members.contains(name)) {
                throw wrong("--voters", voters, "\"" + name + "\" is not a member of the group");
            } else if (!names.add(name)) {
                throw wrong("--voters", voters, "\"" + name + "\" is named twice");
            }
        }
        return names;
    }

    /** Where others shall reach this server, if the operator says it. */
    private String groupRemote() {
        if (groupRemote != null) {
            Remote remote = parse(groupRemote);
            if (remote == null || remote.direction() != Remote.Direction.ACTIVE) {
                throw wrong("--group-remote", groupRemote, "must be a remote to connect to, such as tcp:HOST:PORT");
            }
        }
        return groupRemote;
    }
}
