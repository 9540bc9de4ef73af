package dev.understudy.cluster.host;

import dev.understudy.cluster.raft.MemberSet;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A change of members that a server has requested, and the rules for it. A pure function of the members and of who can commit.
 *
 * @param message {@link ClusterMessage#JOIN}, {@link ClusterMessage#REMOVE}, {@link ClusterMessage#LISTEN} or {@link ClusterMessage#MOVE}
 * @param predecessor the id that a joining server has given up in a repair; or null
 */
record MemberChange(ClusterMessage message, String server, String address, String predecessor) {

    MemberChange(ClusterMessage message, String server, String address) {
        this(message, server, address, null);
    }
    /** The members afterwards. A server that joins at the address of a listener takes its place as a listener. */
    MemberSet applyTo(MemberSet present) {
        if (message == ClusterMessage.REMOVE) {
            return present.without(server);
        } else if (message == ClusterMessage.LISTEN) {
            return present.address(server) == null ? present : present.with(server, present.address(server), false);
        } else if (message == ClusterMessage.MOVE) {
            MemberSet moved = present.with(server, address, present.voters().containsKey(server));
            return moved.differsOnlyInAddresses(present) ? moved : present;
        } else if (present.address(server) != null) {
            return present;
        }
        MemberSet voting = present.with(server, address, true);
        return voting.listeners().size() == present.listeners().size() ? voting : present.with(server, address, false);
    }

    /**
     * Whether the change can be committed. It is in force as soon as it is in the log, so if it cannot, nothing is committed any more and it cannot be taken
     * back either.
     *
     * @param confirmed the members that have just shown that they can commit
     */
    boolean canCommit(MemberSet present, Set<String> confirmed) {
        Set<String> able = new HashSet<>(confirmed);
        if (message == ClusterMessage.JOIN) {
            // Ratis puts the change into the log only once the new server has caught up.
            able.add(server);
        }
        return present.isMajority(confirmed) && applyTo(present).isMajority(able) && (message != ClusterMessage.MOVE || confirmed.contains(server));
    }

    /** Why the change is refused; null when it is safe. */
    String refusal(MemberSet present, Set<String> confirmed) {
        if (predecessor != null && present.address(predecessor) != null && !present.isAt(predecessor, address)) {
            return "the member that it would replace has moved to " + present.address(predecessor) + "; stop this server and remove its database file";
        } else if (canCommit(present, confirmed)) {
            return null;
        } else if (message == ClusterMessage.MOVE) {
            return "the leader cannot reach " + address + ", or has no majority; check that the other members are running and can connect to that address";
        }
        MemberSet next = applyTo(present);
        if (next.voters().isEmpty()) {
            return address + " is the only server in the cluster that votes; add another member first";
        }
        String missing = (present.isMajority(confirmed) ? next : present).voters().entrySet().stream().filter(voter -> !confirmed.contains(voter.getKey()))
                .map(Map.Entry::getValue).filter(other -> message != ClusterMessage.JOIN || !other.equals(address)).collect(Collectors.joining(", "));
        if (!present.isMajority(confirmed) && !missing.isEmpty()) {
            // A kick needs a majority too.
            return "the cluster has no majority: first start " + missing + ", or check the network and the disks there";
        }
        return (message == ClusterMessage.JOIN ? "with " : "without ") + address + " the cluster would have no majority"
                + (missing.isEmpty() ? "" : ": first start or kick " + missing + " (see ovs-appctl cluster/kick)");
    }
}
