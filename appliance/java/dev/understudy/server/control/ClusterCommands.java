package dev.understudy.server.control;

import dev.understudy.cluster.host.ClusterAdministration;
import dev.understudy.cluster.host.ClusterState;
import dev.understudy.cluster.raft.BacklogThreshold;
import dev.understudy.cluster.raft.FailureTest;
import dev.understudy.server.assembly.Administration;
import java.math.BigInteger;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Commands about clustered databases (ovsdb-server(1), "Cluster Commands"). */
public final class ClusterCommands {

    /** What the peer reads of a time: it passes over what comes behind the number. */
    private static final Pattern LEADING_NUMBER = Pattern.compile("\\s*(\\d{1,18})");

    private final Administration administration;

    private ClusterCommands(Administration administration) {
        this.administration = administration;
    }

    /** Adds the commands. */
    public static void register(CommandTable commands, Administration administration) {
        ClusterCommands self = new ClusterCommands(administration);
        commands.add(new Command("cluster/cid", "DB", 1, 1, (options, arguments) -> {
            ClusterState state = self.clustering().state(arguments.getFirst());
            if (state.clusterId() == null) {
                throw new CommandException("cluster id not yet known");
            }
            return CommandReply.text(state.clusterId().toString());
        }));
        commands.add(new Command("cluster/sid", "DB", 1, 1, (options, arguments) ->
                CommandReply.text(self.clustering().state(arguments.getFirst()).serverId().toString())));
        commands.add(new Command("cluster/status", "DB", 1, 1, (options, arguments) ->
                CommandReply.text(ClusterReport.text(self.clustering().state(arguments.getFirst())))));
        commands.add(new Command("cluster/leave", "[--force] DB", 1, 2, self::leave));
        commands.add(new Command("cluster/kick", "DB SERVER", 2, 2, (options, arguments) ->
                CommandReply.text(self.clustering().remove(arguments.getFirst(), arguments.get(1)))));
        commands.add(new Command("cluster/change-election-timer", "DB TIME", 2, 2, self::changeElectionTimer));
        commands.add(new Command("cluster/set-backlog-threshold", "DB N_MSGS N_BYTES", 3, 3, self::setBacklogThreshold));
        commands.add(new Command("cluster/failure-test", "FAILURE SCENARIO", 1, 1, self::testFailure));
        commands.add(new Command("cluster/add-listener", "DB SERVER", 2, 2, (options, arguments) -> {
            self.clustering().addListener(arguments.getFirst(), arguments.get(1));
            return CommandReply.empty();
        }));
        commands.add(new Command("cluster/trust-file", "DB", 1, 1, (options, arguments) -> {
            self.clustering().trustFile(arguments.getFirst());
            return CommandReply.empty();
        }));
        commands.add(new Command("cluster/change-address", "DB ADDRESS", 2, 2, (options, arguments) -> {
            self.clustering().changeAddress(arguments.getFirst(), arguments.get(1));
            return CommandReply.empty();
        }));
        commands.add(new Command("cluster/transfer-leadership", "DB [SERVER]", 1, 2, (options, arguments) -> {
            self.clustering().transferLeadership(arguments.getFirst(), arguments.size() == 1 ? null : arguments.get(1));
            return CommandReply.empty();
        }));
    }

    private CommandReply leave(ReplyOptions options, List<String> arguments) {
        boolean isForced = arguments.size() > 1;
        if (isForced && !arguments.getFirst().equals("--force")) {
            throw new CommandException("unknown option " + arguments.getFirst());
        }
        clustering().leave(arguments.getLast(), isForced);
        return CommandReply.empty();
    }

    private CommandReply setBacklogThreshold(ReplyOptions options, List<String> arguments) {
        clustering().state(arguments.getFirst());
        BacklogThreshold threshold = new BacklogThreshold(parseUnsigned(arguments.get(1)), parseUnsigned(arguments.get(2)));
        if (threshold.messages() < BacklogThreshold.MIN_MESSAGES) {
            throw new CommandException("values out of range");
        }
        clustering().setBacklogThreshold(arguments.getFirst(), threshold);
        return CommandReply.empty();
    }

    /** As the peer reads it: a negative number is a very large one. */
    private static long parseUnsigned(String text) {
        try {
            BigInteger number = new BigInteger(text);
            if (number.bitLength() <= Long.SIZE) {
                return number.bitLength() == Long.SIZE || number.signum() < 0 ? Long.MAX_VALUE : number.longValue();
            }
        } catch (NumberFormatException e) {
            throw new CommandException("invalid argument");
        }
        throw new CommandException("invalid argument");
    }

    private CommandReply testFailure(ReplyOptions options, List<String> arguments) {
        FailureTest test = FailureTest.of(arguments.getFirst());
        if (test == null) {
            throw new CommandException("unknown test scenario");
        }
        clustering().testFailure(test);
        return CommandReply.text(test == FailureTest.CLEAR ? "test dismissed" : "test engaged");
    }

    private ClusterAdministration clustering() {
        return administration.clustering();
    }

    private CommandReply changeElectionTimer(ReplyOptions options, List<String> arguments) {
        Matcher number = LEADING_NUMBER.matcher(arguments.get(1));
        return CommandReply.text(clustering().setElectionTimer(arguments.getFirst(), number.lookingAt() ? Long.parseLong(number.group(1)) : 0));
    }
}
