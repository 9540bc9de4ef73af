package dev.understudy.serve.timeline;

import dev.understudy.data.engine.ClientIdentity;
import dev.understudy.data.engine.Provenance;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.BaseType;
import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.schema.ColumnType;
import dev.understudy.data.schema.DatumText;
import dev.understudy.data.value.Atom;
import dev.understudy.data.value.AtomMap;
import dev.understudy.data.value.AtomSet;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.store.archive.RowDelta;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats a {@link Report} for people. Clients choose most of the text, so no line holds a control character. */
public record ReportText(Report report) {
    private static final String INDENT = "    ";
    private static final int COMMENT_LIMIT_CHARACTERS = 140;

    /** @param growth is told the length of each line before it is kept */
    String text(IntConsumer growth) {
        StringBuilder text = new StringBuilder();
        Consumer<String> lines = line -> {
            growth.accept(line.length() + 1);
            text.append(ClientIdentity.printable(line)).append('\n');
        };
        for (Report.Item item : report.items()) {
            switch (item) {
                case Report.Notice notice -> lines.accept("-- " + notice.text());
                case Report.Fold fold -> lines.accept("-- " + fold.text());
                case Report.Entry entry when entry.id() == null -> body(entry, lines);
                case Report.Entry entry -> {
                    lines.accept(heading(entry.id(), entry.provenance(), report.times()));
                    body(entry, line -> lines.accept(INDENT + line));
                }
            }
        }
        return text.toString();
    }

    static String heading(String id, Provenance provenance, TimeText times) {
        return times.format(provenance.dateMs()) + "  " + id + "  " + client(provenance);
    }

    public static String client(Provenance provenance) {
        return provenance.client().isEmpty() ? "(client not recorded)"
                : provenance.client().equals(Provenance.UNREPORTED) ? "(client unknown: Open vSwitch does not report it)" : provenance.client();
    }

    /** Leaves out the middle of a long comment. Tools put their name first and the command last. */
    public static String brief(String comment) {
        int headLength = COMMENT_LIMIT_CHARACTERS * 2 / 3;
        return comment.length() <= COMMENT_LIMIT_CHARACTERS ? comment
                : comment.substring(0, headLength) + " ... " + comment.substring(comment.length() - COMMENT_LIMIT_CHARACTERS + headLength);
    }

    /** The comment, the summary and the rows. The caller makes each line printable. */
    public void body(Report.Entry entry, Consumer<String> lines) {
        if (entry.provenance() != null && !entry.provenance().comment().isEmpty()) {
            String comment = new JsonWriter().value(entry.provenance().comment()).toString();
            lines.accept("comment: " + (report.kind() == Request.Kind.SHOW ? comment : brief(comment)));
        }
        if (entry.rows().size() != 1 || entry.rowCount() != 1) {
            entry.counts().forEach(count -> lines.accept(summary(count)));
        }
        entry.rows().forEach(row -> addRow(row, lines));
        if (!entry.rows().isEmpty() && entry.rows().size() < entry.rowCount()) {
            lines.accept("and " + (entry.rowCount() - entry.rows().size()) + " more rows; raise --limit to see them");
        }
    }

    private String summary(Report.Count count) {
        String examples = count.examples().stream().map(row -> name(row.uuid())).collect(Collectors.joining(", "));
        return count.table() + ": " + count.rows() + " " + count.action() + " (" + examples + (count.rows() > count.examples().size() ? ", ...)" : ")");
    }

    private String name(UuidAtom row) {
        return Objects.requireNonNullElseGet(report.names().of(row), row::toString);
    }

    static String row(String table, UuidAtom uuid, Names names) {
        return table + " " + (names.of(uuid) == null ? uuid.toString() : names.of(uuid) + " (" + uuid + ")");
    }

    private void addRow(RowDelta row, Consumer<String> lines) {
        lines.accept(row.action() + " " + row(row.table().name(), row.uuid(), report.names()));
        for (ColumnSchema column : row.table().columns()) {
            if (row.concerns(column)) {
                lines.accept(INDENT + column.name() + ": " + change(row, column));
            }
        }
    }

    private String change(RowDelta row, ColumnSchema column) {
        ColumnType type = column.type();
        if (row.isInsert() || row.isDelete()) {
            return value(type, (row.isInsert() ? row.added() : row.removed())[column.index()]);
        }
        Datum removed = row.removed()[column.index()];
        Datum added = row.added()[column.index()];
        if (type.max() == 1 || !removed.isEmpty() && !added.isEmpty() && type.isMap()) {
            return value(type, removed) + " -> " + value(type, added);
        }
        return Stream.of(removed.isEmpty() ? null : "removed " + value(type, removed), added.isEmpty() ? null : "added " + value(type, added))
                .filter(Objects::nonNull).collect(Collectors.joining(", "));
    }

    private String value(ColumnType type, Datum value) {
        List<String> elements = new ArrayList<>();
        if (value instanceof AtomMap map) {
            for (int i = 0; i < Math.min(map.size(), Names.ELEMENTS_LIMIT); i++) {
                elements.add(atom(type.key(), map.key(i)) + "=" + atom(type.value(), map.value(i)));
            }
        } else {
            for (Iterator<Atom> atoms = AtomSet.iterator(value); atoms.hasNext() && elements.size() < Names.ELEMENTS_LIMIT; ) {
                elements.add(atom(type.key(), atoms.next()));
            }
        }
        String text = String.join(", ", elements) + (elements.size() < value.size() ? ", and " + (value.size() - elements.size()) + " more" : "");
        return type.isMap() ? "{" + text + "}" : type.max() == 1 && value.size() == 1 ? text : "[" + text + "]";
    }

    private String atom(BaseType type, Atom atom) {
        return type.reference() != null ? name((UuidAtom) atom) : DatumText.of(ColumnType.scalar(type), atom);
    }
}
