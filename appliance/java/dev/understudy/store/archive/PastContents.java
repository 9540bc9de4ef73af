package dev.understudy.store.archive;

import dev.understudy.base.memory.NoRoomException;
import dev.understudy.data.engine.Row;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.store.record.RecordWriter;
import dev.understudy.store.record.SnapshotWriter;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The database at a point of its archive: the nearest snapshot, and the net changes from there, forward or backward. Only those changes are held in memory.
 * If they do not fit, the database is read in slices.
 */
public final class PastContents implements Contents, AutoCloseable {
    private static final int ATTEMPTS_LIMIT = 3;

    private final Archive archive;
    private final DatabaseSchema schema;
    private final RowConverter converter;
    /** That of the point. */
    private final RowParser parser;
    /** The index of the segment before which the snapshot is. */
    private final int base;
    private final Point point;
    /** Null if they do not fit. */
    private final NetDeltas changes;

    PastContents(Archive archive, int base, Point point, RowParser wanted) {
        this.archive = archive;
        this.schema = wanted.schema();
        this.converter = new RowConverter(archive, wanted);
        this.parser = converter.source(point.segment());
        this.base = base;
        this.point = point;
        this.changes = sumIfFitting();
    }

    /** Leaves half of the room to the reader. */
    private NetDeltas sumIfFitting() {
        long roomBytes = archive.memory().roomBytes();
        try {
            NetDeltas all = NetDeltas.atOnce(archive, new Point(base, 0), point, parser);
            if (archive.memory().roomBytes() >= roomBytes / 2) {
                return all;
            }
            all.close();
            return null;
        } catch (NoRoomException tooMany) {
            return null;
        }
    }

    private void forEachSlice(Consumer<NetDeltas> consumer) {
        if (changes == null) {
            NetDeltas.forEachSlice(archive, new Point(base, 0), point, parser, _ -> true, consumer);
        } else {
            consumer.accept(changes);
        }
    }

    @Override
    public void close() {
        if (changes != null) {
            changes.close();
        }
    }

    /**
     * Passes the contents at a point to a reader. If that meets damage, it starts again from another snapshot.
     *
     * @param parser says under which schema the rows are wanted
     */
    public static <T> T read(Archive archive, Point point, RowParser parser, Function<PastContents, T> reader) {
        return open(archive, point, parser, contents -> {
            try (contents) {
                return reader.apply(contents);
            }
        });
    }

    /** The contents at a point, for as long as the archive's memory is reserved. A damaged snapshot is not replaced by another. */
    public static PastContents open(Archive archive, Point point, RowParser parser) {
        return open(archive, point, parser, contents -> contents);
    }

    private static <T> T open(Archive archive, Point point, RowParser parser, Function<PastContents, T> reader) {
        archive.requireIntact(point.segment());
        ArchiveException first = null;
        for (int base : archive.bases(point.segment()).stream().limit(ATTEMPTS_LIMIT).toList()) {
            try {
                return reader.apply(new PastContents(archive, base, point, parser));
            } catch (ArchiveException e) {
                first = first == null ? e : first;
            }
        }
        throw first != null ? first : archive.missingSnapshot(point.segment());
    }

    @Override
    public DatabaseSchema schema() {
        return schema;
    }

    @Override
    public void forEachRow(Predicate<TableSchema> tables, BiConsumer<TableSchema, Row> consumer) {
        new Reading(table -> schema.table(table.name()) != null && tables.test(schema.table(table.name()))) {
            @Override
            void unchanged(TableSchema table, UuidAtom uuid, byte[] line, int from, int to) {
                changed(table, uuid, parse(table, line, from, to));
            }

            @Override
            void changed(TableSchema table, UuidAtom uuid, Datum[] columns) {
                consumer.accept(schema.table(table.name()), new Row(uuid, 0, converter.values(base, table, columns, true)));
            }
        }.run();
    }

    /**
     * Writes a standalone database, which starts a history of its own. The parser must be that of the point. Rows that have not changed since the snapshot are
     * copied without being parsed.
     */
    public void write(FileChannel channel, String comment, long dateMs) throws IOException {
        Path snapshot = archive.snapshot(base);
        long guessBytes = Archive.read(snapshot, () -> SnapshotFile.textBytes(snapshot));
        new SnapshotWriter(channel).write(schema(), this::writeTables, null, comment, dateMs, guessBytes);
    }

    private void writeTables(JsonWriter text, Runnable afterRow) {
        TableSchema[] open = {null};
        Consumer<TableSchema> enter = table -> {
            if (open[0] != table) {
                (open[0] == null ? text : text.endObject()).name(table.encodedName()).beginObject();
                open[0] = table;
            }
        };
        new Reading(table -> true) {
            @Override
            void unchanged(TableSchema table, UuidAtom uuid, byte[] line, int from, int to) {
                enter.accept(table);
                text.raw(line, from, to);
                afterRow.run();
            }

            @Override
            void changed(TableSchema table, UuidAtom uuid, Datum[] columns) {
                enter.accept(table);
                RecordWriter.writeRow(text, table, new Row(uuid, 0, columns));
                afterRow.run();
            }
        }.run();
        if (open[0] != null) {
            text.endObject();
        }
    }

    /** One pass over the rows, table by table. */
    private abstract class Reading implements SnapshotFile.Visitor {
        private final Predicate<TableSchema> wanted;
        /** Null while the rows are skipped. */
        private TableSchema current;
        private NetDeltas slice;
        private List<RowDelta> deltas;
        private int appliedCount;

        Reading(Predicate<TableSchema> wanted) {
            this.wanted = wanted;
        }

        abstract void unchanged(TableSchema table, UuidAtom uuid, byte[] line, int from, int to);

        abstract void changed(TableSchema table, UuidAtom uuid, Datum[] columns);

        final void run() {
            forEachSlice(this::read);
        }

        private void read(NetDeltas next) {
            slice = next;
            deltas = next.rows();
            appliedCount = 0;
            archive.readSnapshot(base, this);
            long wantedCount = deltas.stream().filter(delta -> wanted.test(delta.table())).count();
            deltas = null;
            if (appliedCount != wantedCount) {
                throw misfit("the snapshot lacks rows that the transactions change");
            }
        }

        @Override
        public final void table(String name) {
            TableSchema table = parser.schema().table(name);
            current = table != null && wanted.test(table) ? table : null;
            for (RowDelta delta : deltas) {
                if (delta.table() == current && delta.isInsert()) {
                    appliedCount++;
                    changed(current, delta.uuid(), delta.added());
                }
            }
        }

        @Override
        public final void row(UuidAtom uuid, byte[] line, int from, int to) {
            RowKey key = new RowKey(current, uuid);
            if (current == null || !slice.range().contains(key)) {
                return;
            }
            RowDelta delta = slice.get(key);
            if (delta == null) {
                unchanged(current, uuid, line, from, to);
                return;
            }
            Datum[] before = parse(current, line, from, to);
            if (delta.obstacle(before) != null) {
                throw misfit("row " + uuid + " of " + current.name() + " differs in " + delta.obstacle(before).name());
            }
            appliedCount++;
            if (!delta.isDelete()) {
                changed(current, uuid, delta.apply(before));
            }
        }

        final Datum[] parse(TableSchema table, byte[] line, int from, int to) {
            return parser.row(table, new JsonReader(line, from + SnapshotFile.VALUES_OFFSET_BYTES, to));
        }

        private ArchiveException misfit(String how) {
            return new ArchiveException(archive.snapshot(base) + " is inconsistent with the transactions in the archive: " + how
                    + "; use another server's archive or a backup");
        }
    }
}
