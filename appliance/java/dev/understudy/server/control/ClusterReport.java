package dev.understudy.server.control;

import dev.understudy.base.vlog.PlainText;
import dev.understudy.cluster.host.ClusterState;
import dev.understudy.cluster.raft.MemberStatus;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.serve.role.MemberCondition;

/** The answer to "cluster/status", line by line as scripts read it from the peer. */
final class ClusterReport {
    private static final int SHOWN_DIGITS = 4;

    private ClusterReport() {}

    static String text(ClusterState state) {
        StringBuilder out = new StringBuilder();
        out.append(name(state.serverId().toString(), state.address())).append('\n');
        out.append("Name: ").append(state.name()).append('\n');
        out.append("Cluster ID: ").append(state.clusterId() == null ? "not yet known" : withId(state.clusterId().toString())).append('\n');
        out.append("Server ID: ").append(withId(state.serverId().toString())).append('\n');
        out.append("Address: ").append(state.address()).append('\n');
        out.append("Status: ").append(state.condition()).append('\n');
        if (!state.remotes().isEmpty()) {
            out.append("Remotes for joining: ").append(String.join(" ", state.remotes())).append('\n');
        }
        MemberStatus member = state.member();
        // Between its attempts Ratis calls a member a follower. Probes know a lost majority by this role.
        boolean isCandidate = state.condition() == MemberCondition.DISCONNECTED && member.leader() == null && member.role().equals("follower");
        out.append("Role: ").append(isCandidate ? "candidate" : member.role()).append('\n');
        out.append("Term: ").append(member.term()).append('\n');
        out.append("Leader: ").append(name(member.leader(), state)).append('\n');
        out.append("Vote: ").append(name(member.vote(), state)).append('\n');
        out.append('\n');
        append(out, member.election());
        out.append("Election timer: ").append(state.electionTimerMs());
        if (state.nextElectionTimerMs() != 0) {
            out.append(" (changing to ").append(state.nextElectionTimerMs()).append(')');
        }
        out.append('\n');
        out.append("Log: [").append(member.first()).append(", ").append(member.last() + 1).append("]\n");
        out.append("Entries not yet committed: ").append(Math.max(0, member.last() - member.committed())).append('\n');
        out.append("Entries not yet applied: ").append(Math.max(0, member.last() - member.applied())).append('\n');
        appendConnections(out, state);
        out.append("Servers:\n");
        member.members().forEach(peer -> append(out, peer, state));
        return out.toString();
    }

    /** Each pair of members has one connection here for what the one says and one for what the other says. */
    private static void appendConnections(StringBuilder out, ClusterState state) {
        out.append("Connections:");
        if (state.member() == MemberStatus.OUTSIDE) {
            state.remotes().forEach(address -> out.append(" (->").append(name(UuidAtom.ZERO.toString(), address)).append(')'));
        }
        for (String arrow : new String[] {"->", "<-"}) {
            for (MemberStatus.Peer peer : state.member().members()) {
                if (!peer.id().equals(state.serverId().toString())) {
                    boolean isConnected = peer.isConnected();
                    out.append(isConnected ? " " : " (").append(arrow).append(name(peer.id(), peer.address())).append(isConnected ? "" : ")");
                }
            }
        }
        out.append("\nDisconnections: ").append(state.disconnections()).append('\n');
    }

    private static void append(StringBuilder out, MemberStatus.Election last) {
        if (last != null) {
            out.append("Last Election started ").append(last.startedMs()).append(" ms ago, reason: ")
                    .append(last.isTransfer() ? "leadership_transfer" : "timeout").append('\n');
            if (last.wonMs() >= 0) {
                out.append("Last Election won: ").append(last.wonMs()).append(" ms ago\n");
            }
        }
    }

    private static void append(StringBuilder out, MemberStatus.Peer peer, ClusterState state) {
        out.append("    ").append(name(peer.id(), peer.address())).append(" (").append(shown(peer.id())).append(" at ").append(PlainText.line(peer.address()))
                .append(')');
        if (peer.id().equals(state.serverId().toString())) {
            out.append(" (self)");
            if (state.member().role().equals("candidate")) {
                out.append(" (voted for ").append(name(peer.id(), peer.address())).append(')');
            }
        }
        if (!peer.votes()) {
            out.append(" (listener)");
        }
        if (peer.nextIndex() >= 0) {
            out.append(" next_index=").append(peer.nextIndex()).append(" match_index=").append(peer.matchIndex());
        }
        if (peer.silentMs() >= 0) {
            out.append(" last msg ").append(peer.silentMs()).append(" ms ago");
        }
        out.append('\n');
    }

    private static String name(String server, ClusterState state) {
        return server == null ? "unknown" : server.equals(state.serverId().toString()) ? "self" : state.member().members().stream()
                .filter(peer -> peer.id().equals(server)).findFirst().map(peer -> name(server, peer.address())).orElse(shown(server));
    }

    /** A server with a UNIX socket is called by the file's name up to the first dot, others by the beginning of their id. */
    private static String name(String server, String address) {
        return PlainText.line(address.startsWith("unix:") ? address.substring(Math.max("unix:".length(), address.lastIndexOf('/') + 1)).split("\\.", 2)[0]
                : shown(server));
    }

    private static String shown(String id) {
        return id.substring(0, SHOWN_DIGITS);
    }

    private static String withId(String id) {
        return shown(id) + " (" + id + ")";
    }
}
