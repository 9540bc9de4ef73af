package dev.understudy.server.metrics;

import dev.understudy.cluster.host.ClusterState;
import dev.understudy.cluster.raft.MemberStatus;
import dev.understudy.net.group.GroupView;
import dev.understudy.serve.role.DatabaseStatus;
import dev.understudy.serve.role.PeerStatus;
import dev.understudy.serve.role.RoleStatus;
import dev.understudy.server.assembly.Administration;
import dev.understudy.server.assembly.ObservedDatabase;
import java.util.Arrays;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * What ovn_exporter and ovn-kubernetes tell of the members of a cluster, told of the servers that have copies of a database: the active one is the leader,
 * the epoch the term, and the lineage the cluster.
 */
final class OvnClusterMetrics {
    /** How much of an id the short form has. */
    private static final int SHORT_ID_CHARACTERS = 4;

    private final Administration server;
    private final String systemId;

    OvnClusterMetrics(Administration server, String systemId) {
        this.server = server;
        this.systemId = systemId;
    }

    void add(Scrape to) {
        Map<String, DatabaseStatus> statuses = server.shared().stream().collect(Collectors.toMap(DatabaseStatus::database, Function.identity()));
        Map<String, ClusterState> clusters = server.clustering().states().stream().collect(Collectors.toMap(ClusterState::name, Function.identity()));
        for (ObservedDatabase database : server.observation().databases()) {
            DatabaseStatus status = statuses.get(database.name());
            to.add("ovn_cluster_enabled", status != null, "system_id", systemId, "component", OvnMetrics.component(database.name()));
            if (status != null) {
                new Member(status, clusters.get(database.name()), database.file() == null ? 0 : database.file().firstIndex()).add(to);
            }
        }
        DatabaseStatus north = statuses.get(OvnMetrics.NORTHBOUND);
        DatabaseStatus south = statuses.get(OvnMetrics.SOUTHBOUND);
        if (north != null && south != null) {
            to.add("ovn_cluster_group", 1, "system_id", systemId, "cluster_group", shortId(north.roleStatus()) + shortId(south.roleStatus()));
        }
    }

    private static String shortId(RoleStatus roleStatus) {
        return shortened(roleStatus.last().lineage().toString());
    }

    private static String shortened(String id) {
        return id.substring(0, SHORT_ID_CHARACTERS);
    }

    /** What this server is among those with one database. */
    private final class Member {
        private final DatabaseStatus status;
        private final RoleStatus roleStatus;
        private final String self;
        /** The same in full where it is longer. */
        private final String selfId;
        private final String voted;
        private final long electionTimerMs;
        private final String lineage;
        private final long firstIndex;

        /** @param cluster null when the servers are no cluster */
        Member(DatabaseStatus status, ClusterState cluster, long firstIndex) {
            this.status = status;
            this.roleStatus = status.roleStatus();
            this.self = status.self(server.pairing().server()).name();
            this.selfId = cluster == null ? self : cluster.serverId().toString();
            this.lineage = roleStatus.last().lineage().toString();
            MemberStatus member = cluster == null ? null : cluster.member();
            this.firstIndex = member == null ? firstIndex : member.first();
            this.voted = member == null ? roleStatus.epoch().active().name() : member.vote() == null ? "" : shortened(member.vote());
            this.electionTimerMs = cluster != null ? cluster.electionTimerMs() : server.group() == null ? 0 : GroupView.SUSPICION_LIMIT_MS;
        }

        void add(Scrape to) {
            boolean isActive = roleStatus.isActive();
            boolean isBroken = roleStatus.isBroken();
            String role = isActive ? "leader" : roleStatus.role() == RoleStatus.Role.PROMOTING ? "candidate" : "follower";
            long next = roleStatus.last().index() + 1;
            long uncommitted = roleStatus.last().index() - roleStatus.released();
            long connected = status.peers().stream().filter(peer -> peer.address() != null).count();
            long missing = status.peers().stream().filter(peer -> peer.address() == null && peer.inSync()).count();

            to.add("ovn_cluster_role", isActive ? 3 : role.equals("candidate") ? 2 : 1, "system_id", systemId, "component", component(), "server_id", self,
                    "server_uuid", selfId, "cluster_id", shortId(roleStatus), "cluster_uuid", lineage);
            exporter(to, "status", isBroken ? 0 : 1);
            exporter(to, "leader_self", isActive ? 1 : 0);
            exporter(to, "vote_self", voted.equals(self) ? 1 : 0);
            exporter(to, "term", roleStatus.epoch().number());
            exporter(to, "log_low_index", firstIndex);
            exporter(to, "log_high_index", next);
            exporter(to, "next_index", next);
            exporter(to, "match_index", roleStatus.durable());
            exporter(to, "uncommitted_entry_count", uncommitted);
            exporter(to, "pending_entry_count", isActive ? 0 : uncommitted);
            exporter(to, "peer_count", status.peers().size());
            exporter(to, "inbound_peer_conn_total", connected);
            exporter(to, "outbound_peer_conn_total", connected);
            status.peers().forEach(peer -> add(peer, to));

            kubernetes(to, "server_id", 1);
            kubernetes(to, "server_role", 1, "server_role", role);
            kubernetes(to, "server_status", 1, "server_status", isBroken ? roleStatus.state() : "cluster member");
            kubernetes(to, "server_vote", 1, "server_vote", voted.equals(self) ? "self" : voted);
            kubernetes(to, "election_timer", electionTimerMs);
            kubernetes(to, "term", roleStatus.epoch().number());
            kubernetes(to, "log_index_start", firstIndex);
            kubernetes(to, "log_index_next", next);
            kubernetes(to, "log_not_committed", uncommitted);
            kubernetes(to, "log_not_applied", isActive ? 0 : uncommitted);
            kubernetes(to, "inbound_connections_total", connected);
            kubernetes(to, "outbound_connections_total", connected);
            kubernetes(to, "inbound_connections_error_total", missing);
            kubernetes(to, "outbound_connections_error_total", missing);
            to.add("ovn_db_cluster_id", 1, "db_name", status.database(), "cluster_id", lineage);
        }

        private String component() {
            return OvnMetrics.component(status.database());
        }

        private void add(PeerStatus peer, Scrape to) {
            String id = peer.id().name();
            if (peer.following() != null && peer.following().held() >= 0) {
                exporter(to, "peer_next_index", peer.following().held() + 1, "peer_id", id);
                exporter(to, "peer_match_index", peer.following().held(), "peer_id", id);
            }
            if (peer.address() != null) {
                exporter(to, "inbound_peer_connected", 1, "peer_id", id, "peer_address", address(peer));
                exporter(to, "outbound_peer_connected", 1, "peer_id", id, "peer_address", address(peer));
            }
        }

        /** Where a server is. That of a cluster has an address of its own; of others only a connection is known, whose port or number the next one has not. */
        private static String address(PeerStatus peer) {
            return peer.member() != null ? peer.address() : peer.address().replaceFirst("[:#]\\d+$", "");
        }

        private void exporter(Scrape to, String name, double value, String... more) {
            to.add("ovn_cluster_" + name, value, labels(more, "system_id", systemId, "component", component(), "server_id", self, "cluster_id",
                    shortId(roleStatus)));
        }

        private void kubernetes(Scrape to, String name, double value, String... more) {
            to.add("ovn_db_cluster_" + name, value, labels(more, "db_name", status.database(), "cluster_id", lineage, "server_id", self));
        }

        private static String[] labels(String[] more, String... first) {
            String[] labels = Arrays.copyOf(first, first.length + more.length);
            System.arraycopy(more, 0, labels, first.length, more.length);
            return labels;
        }
    }
}
