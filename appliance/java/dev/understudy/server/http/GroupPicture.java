package dev.understudy.server.http;

import dev.understudy.base.vlog.NumberText;
import dev.understudy.net.group.DatabaseReport;
import dev.understudy.net.group.GroupView;
import dev.understudy.net.group.Member;
import dev.understudy.net.group.Presence;
import dev.understudy.serve.role.DatabaseStatus;
import dev.understudy.serve.role.FollowerStatus;
import dev.understudy.serve.role.PeerStatus;
import dev.understudy.serve.role.RoleStatus;
import dev.understudy.serve.role.ServerId;
import dev.understudy.server.metrics.CopyStatus;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The servers that have copies of a database as a picture: who is active above, the others below, each with whom it follows and what it lacks. */
final class GroupPicture {
    private static final String NO_LAG = "no lag";

    /**
     * A server.
     *
     * @param isThere whether it is connected, or heard of in the group
     * @param source whom it follows, or null
     * @param lag how far it is behind its source, in words; empty when nobody knows
     */
    private record Node(String name, String role, String state, boolean isThere, boolean isSelf, String source, String lag) {}

    private final Map<String, Node> nodes = new TreeMap<>();

    private GroupPicture() {
    }

    /** Draws what this server, which has a copy itself, knows of a database. */
    static void draw(DatabaseStatus status, CopyStatus copy, ServerId self, GroupView group, Html to) {
        GroupPicture picture = new GroupPicture();
        RoleStatus own = status.roleStatus();
        picture.add(new Node(self.name(), own.role().toString(), own.state(), true, true, copy.follows() && own.source() != null ? own.source().name() : null,
                copy.lagRecords() == CopyStatus.UNKNOWN ? "" : copy.lagRecords() == 0 ? NO_LAG : NumberText.number(copy.lagRecords()) + " records behind"));
        status.peers().forEach(peer -> picture.add(node(peer, own, self)));
        if (group != null) {
            group.members().stream().filter(member -> !member.isSelf()).forEach(member -> picture.add(member, status.database()));
        }
        picture.draw(to);
    }

    /** Draws a server that has a database by itself. */
    static void drawAlone(CopyStatus copy, String name, Html to) {
        GroupPicture picture = new GroupPicture();
        picture.add(new Node(name, copy.role(), !copy.trouble().isEmpty() ? copy.trouble() : copy.isActive() ? "no followers" : "", true, true, null, ""));
        picture.draw(to);
    }

    private void add(Node node) {
        nodes.put(node.name(), node);
    }

    private static Node node(PeerStatus peer, RoleStatus own, ServerId self) {
        boolean isActive = peer.id().equals(own.epoch().active());
        String role = isActive ? "active" : peer.role().equals("replica") ? "replica" : "backup";
        FollowerStatus following = peer.following();
        boolean follows = following != null && following.isStreaming();
        String lag = !follows ? "" : following.lagRecords() == 0 ? NO_LAG : NumberText.number(following.lagRecords()) + " records, "
                + NumberText.seconds(following.lagMs() / 1e3) + " behind";
        // A member of a cluster says whom it follows, whoever is asked; its name tells people less than its address.
        boolean isMember = peer.member() != null;
        String state = peer.trouble() != null ? peer.trouble() : peer.address() == null ? "not connected" : isMember ? peer.address()
                : peer.inSync() ? "in sync" : "not in sync";
        String source = follows ? self.name() : isMember && peer.member().source() != null ? peer.member().source().name() : null;
        return new Node(peer.id().name(), role, state, peer.address() != null, false, source, lag);
    }

    /** What a member tells of itself completes what is known of it. */
    private void add(Member member, String database) {
        DatabaseReport report = member.publication().report(database);
        Node known = nodes.get(member.name());
        boolean isThere = member.presence() == Presence.PRESENT;
        if (report == null) {
            if (known == null) {
                add(new Node(member.name(), member.publication().isOfWitness() ? PeerStatus.WITNESS : "unknown", member.presence().word(), isThere, false,
                        null, ""));
            }
            return;
        }
        String source = known != null && known.source() != null ? known.source() : report.source().isEmpty() ? null : report.source();
        add(new Node(member.name(), report.role().word(), isThere ? report.state() : member.presence().word(), isThere, false, isThere ? source : null,
                known == null ? "" : known.lag()));
    }

    private void draw(Html to) {
        to.add("<div class=\"group\" role=\"group\" aria-label=\"replication topology\">");
        drawFloor(nodes.values().stream().filter(GroupPicture::isAbove).toList(), to);
        drawFloor(nodes.values().stream().filter(node -> !isAbove(node)).toList(), to);
        to.add("</div>");
    }

    private static boolean isAbove(Node node) {
        return node.role().equals("active") || node.role().equals("promoting");
    }

    private void drawFloor(List<Node> floor, Html to) {
        to.add("<div class=\"floor\">");
        floor.forEach(node -> draw(node, to));
        to.add("</div>");
    }

    private void draw(Node node, Html to) {
        to.add("<div class=\"node %s%s%s\" data-server=\"%s\" data-role=\"%s\">", node.role(), node.isThere() ? "" : " gone", node.isSelf() ? " self" : "",
                node.name(), node.isThere() ? node.role() : "gone");
        Node source = node.source() == null ? null : nodes.get(node.source());
        if (source != null) {
            to.add("<p class=\"follows\">%s <span class=\"lag\">%s</span></p>", isAbove(source) ? "" : "follows " + source.name(), node.lag());
        }
        to.add("<div><b class=\"name\">%s</b><span class=\"role\">%s</span><span class=\"state\">%s</span></div></div>", node.name(),
                node.isSelf() ? node.role() + ", this server" : node.role(), node.state());
    }
}
