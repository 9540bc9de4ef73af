package dev.understudy.serve.timeline;

import dev.understudy.data.engine.ClientIdentity;
import dev.understudy.data.engine.Provenance;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.value.Datum;
import dev.understudy.store.archive.RowDelta;
import dev.understudy.store.record.ExactDatumWriter;
import java.time.Instant;
import java.util.HexFormat;
import java.util.function.IntConsumer;

/** Formats a {@link Report} for scripts, as understudy(8) describes it. */
final class ReportJson {
    private ReportJson() {
    }

    /** @param growth is told by how much the text grows, row by row */
    static String of(Report report, IntConsumer growth) {
        JsonWriter out = new JsonWriter().beginObject().name("database").value(report.database()).name("entries").beginArray();
        int[] toldLength = {0};
        Runnable afterPart = () -> {
            growth.accept(out.length() - toldLength[0]);
            toldLength[0] = out.length();
        };
        for (Report.Item item : report.items()) {
            out.beginObject();
            switch (item) {
                case Report.Notice notice -> out.name("type").value(notice.type()).name("text").value(notice.text());
                case Report.Fold fold -> out.name("type").value("fold").name("text").value(fold.text());
                case Summary summary -> SummaryFormat.json(summary, out, afterPart);
                case Report.Entry entry -> write(entry, report.names(), out, afterPart);
            }
            out.endObject();
            afterPart.run();
        }
        return escapeControls(out.endArray().endObject().toString()) + "\n";
    }

    /** JSON requires escapes only below the space, but a terminal also obeys some characters above it. */
    private static String escapeControls(String json) {
        StringBuilder text = new StringBuilder(json.length());
        for (int i = 0; i < json.length(); i++) {
            char c = json.charAt(i);
            if (Character.isISOControl(c) || Character.getType(c) == Character.FORMAT) {
                text.append("\\u").append(HexFormat.of().toHexDigits(c));
            } else {
                text.append(c);
            }
        }
        return text.toString();
    }

    private static void write(Report.Entry entry, Names names, JsonWriter out, Runnable afterRow) {
        out.name("type").value(entry.id() == null ? "changes" : "transaction");
        if (entry.id() != null) {
            Provenance provenance = entry.provenance();
            out.name("id").value(entry.id()).name("time").value(Instant.ofEpochMilli(provenance.dateMs()).toString()).name("client").beginObject();
            ClientIdentity.fields(provenance.client()).forEach((name, value) -> out.name(name).value(value));
            out.endObject().name("comment").value(provenance.comment());
        }
        out.name("tables").beginArray();
        entry.counts().forEach(count ->
                out.beginObject().name("table").value(count.table()).name("action").value(count.action()).name("count").value(count.rows()).endObject());
        out.endArray().name("rows").beginArray();
        for (RowDelta row : entry.rows()) {
            out.beginObject().name("table").value(row.table().name()).name("uuid").value(row.uuid().toString()).name("action").value(row.action());
            if (names.of(row.uuid()) != null) {
                out.name("name").value(names.of(row.uuid()));
            }
            write("old", row, row.removed(), out);
            write("new", row, row.added(), out);
            out.endObject();
            afterRow.run();
        }
        out.endArray();
    }

    private static void write(String name, RowDelta row, Datum[] values, JsonWriter out) {
        if (values != null) {
            out.name(name).beginObject();
            row.table().columns().stream().filter(row::concerns)
                    .forEach(column -> ExactDatumWriter.write(out.name(column.name()), column.type(), values[column.index()]));
            out.endObject();
        }
    }
}
