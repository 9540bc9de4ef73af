package dev.understudy.server.http;

import dev.understudy.base.vlog.Durations;
import dev.understudy.base.vlog.LongWork;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.monitor.TableVolume;
import dev.understudy.serve.health.Finding;
import dev.understudy.serve.health.HealthJudgement;
import dev.understudy.serve.role.DatabaseStatus;
import dev.understudy.serve.role.FollowerStatus;
import dev.understudy.server.assembly.Administration;
import dev.understudy.server.assembly.ObservedDatabase;
import dev.understudy.server.assembly.ObservedTable;
import dev.understudy.server.metrics.CopyStatus;
import dev.understudy.server.session.ObservedSession;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * What a server does, in JSON, for programs that draw it again and again: numbers count from the start, so that two of them tell what happened between. Its
 * members are part of the interface (the manual of ovsdb-server, {@code understudy/figures}).
 */
public final class OverviewJson {
    private static final int SESSIONS_TOLD = 50;

    private OverviewJson() {
    }

    /** Asks nobody who could be busy. */
    public static String json(Administration server) {
        Map<String, DatabaseStatus> together = server.shared().stream().collect(Collectors.toMap(DatabaseStatus::database, Function.identity()));
        Map<String, CopyStatus> copies = CopyStatus.all(server).stream().collect(Collectors.toMap(CopyStatus::database, Function.identity()));
        Map<String, HealthJudgement> health = server.health();
        JsonWriter out = new JsonWriter().beginObject().name("server").value(server.pairing().server().name()).name("databases").beginArray();
        for (ObservedDatabase database : server.observation().databases()) {
            CopyStatus copy = copies.get(database.name());
            if (copy != null) {
                write(database, copy, together.get(database.name()), health.getOrDefault(database.name(), HealthJudgement.NOTHING_KNOWN), out.beginObject());
                write(server.observation().tables(database.name()), out);
                out.endObject();
            }
        }
        List<ObservedSession> sessions = server.observation().sessions();
        out.endArray().name("sessions").value(sessions.size());
        ClientList.write(ClientList.top(sessions, "backlog", SESSIONS_TOLD), out.name("slowest"));
        ClientList.write(ClientList.top(sessions, "cpu", SESSIONS_TOLD), out.name("busiest"));
        out.name("work").beginArray();
        LongWork.all().forEach(work -> out.value(work.toString()));
        return out.endArray().endObject().toString();
    }

    private static void write(ObservedDatabase database, CopyStatus copy, DatabaseStatus status, HealthJudgement judgement, JsonWriter out) {
        out.name("database").value(database.name()).name("role").value(copy.role()).name("ready").value(copy.isReady())
                .name("state").value(status != null ? status.roleStatus().state() : copy.trouble())
                .name("health").value(copy.health().word()).name("trouble").value(copy.trouble())
                .name("commits").value(database.commits()).name("replies").beginArray();
        for (int i = 0; i < Durations.CLASSES; i++) {
            out.value(database.timings().reply().count(i));
        }
        out.endArray().name("monitors").value(database.monitors()).name("file_bytes").value(database.file() == null ? 0 : database.file().sizeBytes())
                .name("followers").beginArray();
        for (FollowerStatus follower : status == null ? List.<FollowerStatus>of() : status.roleStatus().followers()) {
            out.beginObject().name("server").value(follower.id().name()).name("in_sync").value(status.roleStatus().register().inSync().contains(follower.id()))
                    .name("streaming").value(follower.isStreaming()).name("lag_records").value(follower.lagRecords()).name("lag_ms").value(follower.lagMs())
                    .endObject();
        }
        Finding.write(out.endArray(), judgement.findings());
    }

    private static void write(List<ObservedTable> tables, JsonWriter out) {
        out.name("tables").beginArray();
        for (ObservedTable table : tables) {
            TableVolume volume = table.volume();
            out.beginObject().name("table").value(table.name()).name("rows").value(table.rows()).name("writes").value(volume.writes())
                    .name("inserted").value(volume.inserted()).name("updated").value(volume.updated()).name("deleted").value(volume.deleted())
                    .name("added_bytes").value(volume.addedBytes()).name("removed_bytes").value(volume.removedBytes()).endObject();
        }
        out.endArray();
    }
}
