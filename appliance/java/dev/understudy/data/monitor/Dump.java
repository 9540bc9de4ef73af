package dev.understudy.data.monitor;

import dev.understudy.data.engine.Row;
import dev.understudy.data.engine.RowChange;
import dev.understudy.data.engine.TableSnapshot;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.TableSchema;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The text of a &lt;table-updates&gt; or &lt;table-updates2&gt; object: initial contents, the effect of a condition change, or missed changes. It holds only
 * references to the rows until they are sent. Without any row it has no text at all.
 */
final class Dump implements TextParts {
    private static final int SLICE_BYTES = 100;
    /**
     * The first part copies a shared text up to this size if that completes the dump, which then needs no other thread. Every client that connects
     * requests such a dump: the schemas in {@code _Server}.
     */
    private static final int COPIED_LIMIT_BYTES = 64 << 10;

    private final Monitors monitors;
    private final SharedView view;
    private final ArrayDeque<Slice> slices = new ArrayDeque<>(0);
    private final List<TableSnapshot> tables = new ArrayList<>(0);
    /** Adds the rows; null once it has. */
    private Consumer<Dump> plan;
    private JsonWriter text = new JsonWriter();
    private JsonWriter scratch = new JsonWriter();
    /** A shared text that follows the last part; or null. */
    private ByteBuffer shared;
    private TableSchema openTable;
    /** The next row of the first slice. */
    private int next;
    private boolean isFirstPart = true;
    private int rowCount;
    private long heldBytes;
    /** The earlier versions of changed rows. They cost nothing for as long as the history has them too. */
    private long earlierBytes;
    private long startBytes;

    /** Some rows of the table at a position in the spec. */
    private sealed interface Slice {
        int position();
    }

    private record Selected(int position, MonitorSelect kind, RowIndexes.Part part) implements Slice {}

    private record Changed(int position, List<RowChange> rows) implements Slice {}

    /** @param plan adds the rows, in the order of the spec's tables */
    Dump(Monitors monitors, SharedView view, Consumer<Dump> plan) {
        this.monitors = monitors;
        this.view = view;
        this.plan = plan;
    }

    /** Adds the rows of a table that one filter sees and another does not. */
    void add(HistorySnapshot moment, int position, MonitorSelect kind, RowFilter seen, RowFilter unseen) {
        if (unseen == RowFilter.ALL || !view.spec().get(position).tells(kind)) {
            return;
        }
        int before = rowCount;
        for (RowIndexes.Part found : monitors.indexes().select(view.table(moment, position), seen.without(unseen))) {
            RowIndexes.Part part = found.without(unseen);
            int wanted = 0;
            for (Row row : part.rows()) {
                wanted += part.wants(row) ? 1 : 0;
            }
            if (wanted > 0) {
                slices.add(new Selected(position, kind, part));
                rowCount += wanted;
                heldBytes += SLICE_BYTES;
            }
        }
        if (rowCount > before && !tables.contains(view.table(moment, position))) {
            tables.add(view.table(moment, position));
        }
    }

    void add(MergedChanges changes) {
        for (int position = 0; position < view.spec().size(); position++) {
            if (!changes.rows(position).isEmpty()) {
                slices.add(new Changed(position, List.copyOf(changes.rows(position))));
            }
        }
        heldBytes += (long) changes.rowCount() * Integer.BYTES;
        earlierBytes = changes.retainedBytes();
        startBytes = changes.startBytes();
        heldBytes += Math.min(earlierBytes, (long) changes.rowCount() * ChangeDigest.ROW_CHANGE_BYTES);
    }

    @Override
    public void prepare() {
        if (plan != null) {
            plan.accept(this);
            plan = null;
        }
    }

    /** How many rows it takes from snapshots. */
    int rowCount() {
        return rowCount;
    }

    /** The snapshots that it reads. */
    List<TableSnapshot> tables() {
        return tables;
    }

    boolean isComplete() {
        return slices.isEmpty() && shared == null && openTable == null;
    }

    @Override
    public ByteBuffer next(int wantedBytes) {
        if (shared != null || isComplete()) {
            ByteBuffer part = shared;
            shared = null;
            return part;
        }
        text.truncate(0);
        while (shared == null && !slices.isEmpty() && text.length() < wantedBytes) {
            if (write(slices.getFirst())) {
                slices.removeFirst();
                next = 0;
            }
        }
        if (shared == null && slices.isEmpty() && openTable != null) {
            text.put('}').put('}');
            openTable = null;
        }
        isFirstPart = false;
        return ByteBuffer.wrap(text.array(), 0, text.length());
    }

    /** Writes the next row of a slice, or all of them from the cache. Returns whether the slice is done. */
    private boolean write(Slice slice) {
        RowWriter writer = view.writer(slice.position());
        TableSchema table = writer.watched().table();
        int start = text.length();
        if (table == openTable) {
            text.put(',');
        } else {
            text.put(openTable == null ? '{' : '}').name(table.encodedName()).put('{');
        }
        int empty = text.length();
        boolean isDone = switch (slice) {
            case Selected selected -> writeSelected(writer, selected.kind(), selected.part());
            case Changed(int position, List<RowChange> rows) -> {
                RowFilter filter = view.filter(position);
                RowChange row = rows.get(next++);
                writer.writeChange(text, filter.sees(row.before()) ? row.before() : null, filter.sees(row.after()) ? row.after() : null);
                yield next == rows.size();
            }
        };
        if (text.length() == empty && shared == null) {
            text.truncate(start);
        } else {
            openTable = table;
        }
        return isDone;
    }

    private boolean writeSelected(RowWriter writer, MonitorSelect kind, RowIndexes.Part part) {
        ByteBuffer cached = next == 0 ? monitors.dumps().text(writer, kind, part, scratch) : null;
        if (cached == null) {
            Row row = part.rows()[next++];
            if (part.wants(row)) {
                writer.write(text, kind, row);
            }
        } else if (cached.isDirect() && !(isFirstPart && slices.size() == 1 && cached.remaining() <= COPIED_LIMIT_BYTES)) {
            shared = cached.slice(1, cached.remaining() - 1);
        } else {
            text.append(cached, 1, cached.remaining() - 1);
        }
        return cached != null || next == part.rows().length;
    }

    @Override
    public void rest() {
        text = new JsonWriter();
        scratch = new JsonWriter();
    }

    @Override
    public long heldBytes() {
        return heldBytes + Math.min(earlierBytes, monitors.history().forgottenBytes(startBytes)) + text.array().length + scratch.array().length;
    }
}
