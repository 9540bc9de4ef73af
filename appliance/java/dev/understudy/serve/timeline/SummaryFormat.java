package dev.understudy.serve.timeline;

import dev.understudy.base.vlog.NumberText;
import dev.understudy.data.engine.ClientIdentity;
import dev.understudy.data.engine.Provenance;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.serve.timeline.Summary.Part;
import dev.understudy.serve.timeline.Summary.Volume;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;

/** Formats a {@link Summary} as text or JSON. */
final class SummaryFormat {
    /** The name is last, because clients choose it, and it can be long. */
    private static final String LINE = "%9s %9s %9s %9s %10s %10s %8s  %s";
    /** How many tables the text lists under each client, unless only one more would be left. */
    private static final int TABLES_SHOWN = 3;

    private SummaryFormat() {
    }

    /** The caller makes each line printable. */
    static void text(Summary summary, TimeText times, Consumer<String> lines) {
        long writes = summary.total().writes();
        if (writes == 0) {
            lines.accept("-- no transaction matches");
            return;
        }
        lines.accept("-- " + writes + (writes == 1 ? " transaction" : " transactions")
                + (summary.firstMs() == 0 ? "" : " from " + times.format(summary.firstMs()) + " to " + times.format(summary.lastMs())));
        lines.accept(heading("TABLE"));
        summary.tables().forEach(table -> lines.accept(line(table.volume(), table.name())));
        lines.accept(line(summary.total(), "(total)"));
        lines.accept("");
        lines.accept(heading("CLIENT"));
        for (Part client : summary.clients()) {
            lines.accept(line(client.volume(), ReportText.client(new Provenance(0, client.name(), ""))));
            int shown = client.tables().size() <= TABLES_SHOWN + 1 ? client.tables().size() : TABLES_SHOWN;
            client.tables().subList(0, shown).forEach(table -> lines.accept(line(table.volume(), "  " + table.name())));
            if (shown < client.tables().size()) {
                lines.accept(LINE.formatted("", "", "", "", "", "", "", "  and " + (client.tables().size() - shown) + " more tables"));
            }
        }
        if (summary.others().writes() > 0) {
            lines.accept(line(summary.others(), "(other clients; raise --limit to see them)"));
        }
    }

    private static String heading(String subject) {
        return LINE.formatted("NET", "INSERTED", "UPDATED", "DELETED", "BYTES", "NET-BYTES", "WRITES", subject);
    }

    private static String line(Volume volume, String name) {
        return LINE.formatted(sign(volume.net()) + Math.abs(volume.net()), volume.inserted(), volume.updated(), volume.deleted(),
                NumberText.bytes(volume.bytes()), sign(volume.netBytes()) + NumberText.bytes(Math.abs(volume.netBytes())), volume.writes(), name);
    }

    private static String sign(long value) {
        return value > 0 ? "+" : value < 0 ? "-" : "";
    }

    /** Writes the members of an entry. */
    static void json(Summary summary, JsonWriter out, Runnable afterClient) {
        out.name("type").value("summary");
        if (summary.firstMs() != 0) {
            out.name("first").value(Instant.ofEpochMilli(summary.firstMs()).toString()).name("last").value(Instant.ofEpochMilli(summary.lastMs()).toString());
        }
        finish(summary.total(), out.name("total").beginObject());
        write(summary.tables(), out);
        out.name("clients").beginArray();
        for (Part client : summary.clients()) {
            out.beginObject().name("client").beginObject();
            ClientIdentity.fields(client.name()).forEach((name, value) -> out.name(name).value(value));
            write(client.tables(), out.endObject());
            finish(client.volume(), out);
            afterClient.run();
        }
        finish(summary.others(), out.endArray().name("other_clients").beginObject());
    }

    private static void write(List<Part> tables, JsonWriter out) {
        out.name("tables").beginArray();
        tables.forEach(table -> finish(table.volume(), out.beginObject().name("table").value(table.name())));
        out.endArray();
    }

    /** Adds the figures to an object, and ends it. */
    private static void finish(Volume volume, JsonWriter out) {
        out.name("net").value(volume.net()).name("inserted").value(volume.inserted()).name("updated").value(volume.updated())
                .name("deleted").value(volume.deleted()).name("bytes").value(volume.bytes()).name("net_bytes").value(volume.netBytes())
                .name("writes").value(volume.writes()).endObject();
    }
}
