package dev.understudy.cli.client;

import dev.understudy.cli.FatalException;
import dev.understudy.cli.LogDate;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonStream;
import dev.understudy.data.json.JsonToken;
import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.schema.DatumReader;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.Interner;
import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Prints what a monitor is told: one table for each watched table in which something happened. Rows stand in the order of the message. */
final class UpdatePrinter {
    private static final int INTERNER_CAPACITY = 1 << 12;
    private static final int FIXED_COLUMNS = 2;

    /** A row's values by column. For one that does not fit its column's type, {@code positions} has its place in the reader instead. */
    private record Line(JsonReader reader, Datum[] values, int[] positions) {}

    private final TableOptions options;
    private final List<MonitoredTable> tables;
    private final Supplier<Instant> clock;
    private final TablePrinter printer;
    private final Interner interner = new Interner(INTERNER_CAPACITY);

    /** @param clock tells the time that is printed with each table, or is null if none is */
    UpdatePrinter(TableOptions options, List<MonitoredTable> tables, Supplier<Instant> clock, StandardOutput out) {
        this.options = options;
        this.tables = tables;
        this.clock = clock;
        this.printer = new TablePrinter(options, out);
    }

    /**
     * Reads an object of updates row by row, and returns the tables to print.
     *
     * @param initial whether it is the answer to the monitor request
     */
    List<PrintableTable> read(JsonStream updates, boolean initial) {
        PrintableTable[] read = new PrintableTable[tables.size()];
        expectObject(updates.peek(), "<table-updates>");
        updates.beginObject();
        while (updates.nextMember()) {
            int index = 0;
            while (index < read.length && !tables.get(index).name().equals(updates.name())) {
                index++;
            }
            if (index < read.length) {
                read[index] = read(tables.get(index), updates, initial);
            } else {
                updates.value();
            }
        }
        return Stream.of(read).filter(table -> table != null && table.rows() > 0).toList();
    }

    void print(List<PrintableTable> read) {
        read.forEach(printer::print);
    }

    private static void expectObject(JsonToken next, String what) {
        if (next != JsonToken.OBJECT) {
            throw new FatalException("syntax error: " + what + " is not object");
        }
    }

    private PrintableTable read(MonitoredTable monitored, JsonStream rows, boolean initial) {
        PrintableTable table = new PrintableTable(options, tables.size() > 1 ? monitored.name() : null, headings(monitored));
        if (clock != null) {
            table.setTime(LogDate.ofMillis(clock.get().toEpochMilli()));
        }
        expectObject(rows.peek(), "<table-update> for table " + monitored.name());
        rows.beginObject();
        while (rows.nextMember()) {
            JsonReader row = rows.value();
            expectObject(row.peek(), "<row-update>");
            addRow(table, monitored, row, rows.name(), initial);
        }
        return table;
    }

    private static String[] headings(MonitoredTable monitored) {
        String[] headings = new String[FIXED_COLUMNS + monitored.columns().size()];
        headings[0] = "row";
        headings[1] = "action";
        for (int i = FIXED_COLUMNS; i < headings.length; i++) {
            headings[i] = monitored.columns().get(i - FIXED_COLUMNS).name();
        }
        return headings;
    }

    /** Adds what happened to one row. Members old and new are those of update; initial, insert, delete and modify those of update2. */
    private void addRow(PrintableTable table, MonitoredTable monitored, JsonReader reader, String uuid, boolean initial) {
        Line before = null;
        Line after = null;
        reader.beginObject();
        while (reader.nextMember()) {
            String kind = reader.name();
            switch (kind) {
                case "old" -> before = readLine(monitored, reader);
                case "new" -> after = readLine(monitored, reader);
                case "initial", "insert", "delete", "modify" -> addLine(table, monitored, readLine(monitored, reader), uuid, kind);
                default -> reader.skipValue();
            }
        }
        if (before != null) {
            addLine(table, monitored, before, uuid, after == null ? "delete" : "old");
        }
        if (after != null) {
            addLine(table, monitored, after, before == null ? uuid : "", before != null ? "new" : initial ? "initial" : "insert");
        }
    }

    /** Reads the columns of the row that comes next, which may be null. */
    private Line readLine(MonitoredTable monitored, JsonReader reader) {
        List<ColumnSchema> columns = monitored.columns();
        Line line = new Line(reader, new Datum[columns.size()], new int[columns.size()]);
        if (reader.peek() != JsonToken.OBJECT) {
            reader.skipValue();
            return line;
        }
        DatumReader values = new DatumReader(reader, null, interner);
        reader.beginObject();
        while (reader.nextMember()) {
            Integer index = reader.nameIn(monitored.indexes());
            if (index == null) {
                reader.skipValue();
                continue;
            }
            int position = reader.position();
            try {
                line.values()[index] = values.read(columns.get(index).type());
            } catch (OvsdbException e) {
                line.positions()[index] = position;
                reader.seek(position);
                reader.skipValue();
            }
        }
        return line;
    }

    /** What is no value of the column is shown as it came; so is a difference between two sets that has more elements than the column may have. */
    private static void addLine(PrintableTable table, MonitoredTable monitored, Line line, String uuid, String action) {
        table.text(uuid);
        table.text(action);
        int end = line.reader().position();
        for (int i = 0; i < line.values().length; i++) {
            if (line.positions()[i] > 0) {
                line.reader().seek(line.positions()[i]);
                table.json(line.reader());
            } else if (line.values()[i] != null) {
                table.datum(monitored.columns().get(i).type(), line.values()[i]);
            } else {
                table.empty();
            }
        }
        line.reader().seek(end);
    }
}
