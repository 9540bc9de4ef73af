package dev.understudy.server.control;

import dev.understudy.base.vlog.PlainText;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.serve.configuration.CommitPolicies;
import dev.understudy.serve.health.Finding;
import dev.understudy.serve.health.HealthJudgement;
import dev.understudy.serve.role.CommitPolicy;
import dev.understudy.serve.role.DatabaseStatus;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.FollowerStatus;
import dev.understudy.serve.role.MemberReport;
import dev.understudy.serve.role.PeerStatus;
import dev.understudy.serve.role.RoleStatus;
import dev.understudy.serve.role.ServerId;
import dev.understudy.store.archive.Window;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What {@code understudy/status} says: for each database a line about it and a table of the servers that have a copy, as far as the one that is asked knows.
 * The keys of the JSON form are part of the interface (the manual of ovsdb-server).
 */
final class PairingReport {
    private static final List<String> HEADINGS = List.of("server", "role", "in sync", "position", "lag", "for", "connection", "state");
    private static final int MS_A_SECOND = 1_000;

    private final ServerId server;
    private final List<DatabaseStatus> databases;
    private final SortedMap<String, HealthJudgement> health;

    /**
     * @param databases those of which other servers can have copies
     * @param health how this server fares with these, and with databases that it only hands on
     */
    PairingReport(ServerId server, List<DatabaseStatus> databases, SortedMap<String, HealthJudgement> health) {
        this.server = server;
        this.databases = databases;
        this.health = health;
    }

    private HealthJudgement judgement(DatabaseStatus status) {
        return health.getOrDefault(status.database(), HealthJudgement.NOTHING_KNOWN);
    }

    /** The databases that this server only hands on. */
    private SortedMap<String, HealthJudgement> relays() {
        SortedMap<String, HealthJudgement> relays = new TreeMap<>(health);
        databases.forEach(status -> relays.remove(status.database()));
        return relays;
    }

    private static String archive(Window window) {
        return window == null ? "" : "  archive: restorable from " + Instant.ofEpochMilli(window.fromMs()) + " to " + Instant.ofEpochMilli(window.lastMs())
                + (window.gaps() == 0 ? "" : ", except in " + (window.gaps() == 1 ? "a gap" : window.gaps() + " gaps") + " (see understudy log)") + "\n";
    }

    String text() {
        if (databases.isEmpty() && health.isEmpty()) {
            return "this server serves no databases\n";
        }
        StringBuilder out = new StringBuilder();
        for (DatabaseStatus status : databases) {
            out.append("database ").append(status.database()).append(": ").append(judgement(status).health().word())
                    .append(status.isStandalone() ? ", standalone" : status.isRecorder() ? ", recorder"
                            : ", epoch " + epoch(status.roleStatus().epoch()) + ", policy " + policy(status))
                    .append('\n');
            findings(out, judgement(status));
            out.append(archive(judgement(status).archive()));
            Optional.ofNullable(judgement(status).backup()).ifPresent(backup -> out.append(backup.line()));
            if (status.isStandalone()) {
                continue;
            } else if (status.isRecorder() && status.peers().isEmpty()) {
                out.append("  ").append(PlainText.line(status.roleStatus().state())).append('\n');
                continue;
            }
            if (status.changedMs() > 0) {
                out.append("  ").append(server).append(" is ").append(status.roleStatus().role()).append(" since ")
                        .append(Instant.ofEpochMilli(status.changedMs()))
                        .append(status.reason().isEmpty() ? "" : " (" + PlainText.line(status.reason()) + ")").append('\n');
            }
            table(out, rows(status).stream().map(row -> row.stream().map(PlainText::line).toList()).toList());
            out.append(judgement(status).resilience().line());
        }
        relays().forEach((database, judgement) -> {
            out.append("database ").append(database).append(": ").append(judgement.health().word()).append(", relay\n");
            findings(out, judgement);
        });
        return out.toString();
    }

    /** What there is to know, and below each what to do about it. */
    private static void findings(StringBuilder out, HealthJudgement judgement) {
        judgement.findings().forEach(finding -> out.append(finding.lines()));
    }

    /** The number of an epoch, and whose it is: in a cluster it may be nobody's. */
    static String epoch(Epoch epoch) {
        return epoch.number() == 0 ? "-" : epoch.active().equals(Epoch.NONE.active()) ? Long.toString(epoch.number())
                : PlainText.line(epoch.toString());
    }

    private static String policy(DatabaseStatus status) {
        String text = CommitPolicies.text(status.roleStatus().policy());
        return status.roleStatus().policy() instanceof CommitPolicy.Async(long maximumLag) ? text + " (maximum lag " + maximumLag + ")" : text;
    }

    private List<List<String>> rows(DatabaseStatus status) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(HEADINGS);
        RoleStatus own = status.roleStatus();
        ServerId self = status.self(server);
        rows.add(List.of("*" + self, own.role().toString(), status.isRecorder() ? "-" : yes(own.isInSync(self)), Long.toString(own.last().index()),
                "-", "-", "-", own.state()));
        for (PeerStatus peer : status.peers()) {
            FollowerStatus following = peer.following();
            boolean isKnown = peer.inSync() || status.knowsOthers() && !peer.role().equals(PeerStatus.WITNESS);
            rows.add(List.of(peer.id().name(), role(status, peer), isKnown ? yes(peer.inSync()) : "-",
                    following == null ? "-" : number(following.held()), following == null ? "-" : number(following.lagRecords()),
                    following == null || following.lagMs() < 0 ? "-" : seconds(following.lagMs()), peer.address() == null ? "none" : peer.address(),
                    state(self, peer)));
        }
        return rows;
    }

    private static String state(ServerId self, PeerStatus peer) {
        MemberReport member = peer.member();
        if (peer.trouble() != null) {
            return peer.trouble();
        } else if (member != null && !member.isPresent()) {
            return member.presence() + " since " + Instant.ofEpochMilli(member.sinceMs()).truncatedTo(ChronoUnit.SECONDS);
        } else if (peer.following() != null && peer.following().isStreaming()) {
            return "following " + self
                    + (peer.role().equals(PeerStatus.PLAIN) ? " asynchronously (row by row, as in Open vSwitch), so it never counts as in sync" : "");
        }
        return member == null ? "-" : member.state().isEmpty() ? member.presence() : member.state();
    }

    private static String number(long value) {
        return value < 0 ? "-" : Long.toString(value);
    }

    private static String role(DatabaseStatus status, PeerStatus peer) {
        boolean isActive = peer.id().equals(status.roleStatus().epoch().active());
        if (isActive && !(peer.address() != null && peer.role().equals(PeerStatus.BACKUP))) {
            return "active"; // What it said when it connected may be out of date; but one that was demoted, or has a new disk, says so.
        } else if (peer.role().equals("active") && status.roleStatus().epoch().number() > 0) {
            return PeerStatus.BACKUP;
        }
        return peer.role().isEmpty() ? "unknown" : peer.role();
    }

    private static String yes(boolean is) {
        return is ? "yes" : "no";
    }

    private static String seconds(long ms) {
        return ms / MS_A_SECOND + "." + ms % MS_A_SECOND / 100 + " s";
    }

    static void table(StringBuilder out, List<List<String>> rows) {
        for (List<String> row : rows) {
            out.append("  ");
            for (int i = 0; i < row.size() - 1; i++) {
                int column = i;
                int width = rows.stream().mapToInt(each -> each.get(column).length()).max().orElse(0);
                out.append(row.get(i)).repeat(' ', width - row.get(i).length() + 2);
            }
            out.append(row.getLast()).append('\n');
        }
    }

    String json() {
        JsonWriter out = new JsonWriter().beginObject().name("server").value(server.name()).name("databases").beginArray();
        for (DatabaseStatus status : databases) {
            write(out, status);
        }
        out.endArray().name("relays").beginArray();
        relays().forEach((database, judgement) -> {
            out.beginObject().name("database").value(database).name("health").value(judgement.health().word());
            Finding.write(out, judgement.findings());
            out.endObject();
        });
        return new String(out.endArray().endObject().toByteArray(), StandardCharsets.UTF_8);
    }

    private void write(JsonWriter out, DatabaseStatus status) {
        out.beginObject().name("database").value(status.database()).name("role").value(status.roleStatus().role().toString())
                .name("state").value(status.roleStatus().state()).name("health").value(judgement(status).health().word())
                .name("epoch").value(status.roleStatus().epoch().number())
                .name("active").value(status.roleStatus().epoch().active().name())
                .name("policy").value(CommitPolicies.text(status.roleStatus().policy())).name("lineage").value(status.roleStatus().last().lineage().toString())
                .name("position").value(status.roleStatus().last().index()).name("position_id").value(status.roleStatus().last().id().toString())
                .name("durable").value(status.roleStatus().durable()).name("committed").value(status.roleStatus().released())
                .name("changed_ms").value(status.changedMs()).name("reason").value(status.reason()).name("in_sync").beginArray();
        status.roleStatus().register().inSync().forEach(member -> out.value(member.name()));
        out.endArray().name("servers").beginArray();
        for (PeerStatus peer : status.peers()) {
            FollowerStatus following = peer.following();
            out.beginObject().name("server").value(peer.id().name()).name("role").value(role(status, peer)).name("in_sync").value(peer.inSync())
                    .name("connected").value(peer.address() != null).name("streaming").value(following != null && following.isStreaming())
                    .name("held").value(following == null ? -1 : following.held())
                    .name("lag_records").value(following == null ? -1 : following.lagRecords())
                    .name("lag_ms").value(following == null ? -1 : following.lagMs())
                    .name("trouble").value(peer.trouble() == null ? "" : peer.trouble());
            if (peer.member() != null) {
                out.name("presence").value(peer.member().presence()).name("since_ms").value(peer.member().sinceMs()).name("state").value(peer.member().state());
                Optional.ofNullable(peer.member().epoch())
                        .ifPresent(epoch -> out.name("known_epoch").value(epoch.number()).name("known_active").value(epoch.active().name()));
            }
            out.endObject();
        }
        out.endArray();
        Finding.write(out, judgement(status).findings());
        judgement(status).resilience().write(out.name("standalone").value(status.isStandalone()));
        Optional.ofNullable(judgement(status).archive()).ifPresent(window -> out.name("archive").beginObject().name("from_ms").value(window.fromMs())
                .name("to_ms").value(window.lastMs()).name("gaps").value(window.gaps()).name("size_bytes").value(window.sizeBytes()).endObject());
        Optional.ofNullable(judgement(status).backup()).ifPresent(backup -> backup.write(out));
        out.endObject();
    }
}
