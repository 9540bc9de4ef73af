package dev.understudy.cli.client;

import dev.understudy.base.vlog.LongWork;
import dev.understudy.cli.FatalException;
import dev.understudy.cli.Terminal;
import dev.understudy.data.json.JsonStream;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.DatumWriter;
import dev.understudy.data.schema.TableSchema;
import java.util.ArrayList;
import java.util.List;

/** Prints a database as a database file: a record with the schema and one with all rows, without ephemeral columns. */
final class BackupCommand {
    private static final int STANDARD_OUTPUT = 1;
    private static final String COMMENT = "produced by \"ovsdb-client backup\"";

    private final StandardOutput out;

    BackupCommand(StandardOutput out) {
        this.out = out;
    }

    void run(ServerRequests server) {
        if (Terminal.is(STANDARD_OUTPUT)) {
            throw new FatalException("not writing backup to a terminal; please redirect stdout to a file");
        }
        DatabaseSchema schema = server.schema();
        List<List<ColumnSchema>> columns = new ArrayList<>();
        JsonWriter params = new JsonWriter().beginArray().value(server.database());
        for (TableSchema table : schema.tables()) {
            columns.add(lasting(table));
            SelectedRows.writeSelect(params, table, columns.getLast());
        }
        try (BackupRecord schemaText = new BackupRecord(); BackupRecord rows = new BackupRecord()) {
            schemaText.writer().append(schema.text(), 0, schema.text().length);
            rows.writer().beginObject();
            read(server, params.endArray(), columns, rows, schema);
            rows.writer().name("_comment").value(COMMENT).name("_date").value(System.currentTimeMillis()).name("_is_diff").value(true).endObject();
            schemaText.print(out);
            rows.print(out);
        }
    }

    private static void read(ServerRequests server, JsonWriter params, List<List<ColumnSchema>> columns, BackupRecord rows, DatabaseSchema schema) {
        try (LongWork work = LongWork.begin("backup of " + schema.name(), columns.size())) {
            server.ask("transact", params, result -> SelectedRows.read(result, columns.size(), i -> {
                writeRows(rows, schema.tables().get(i), columns.get(i), result);
                work.reach(i + 1);
            }));
        }
    }

    /** The row's UUID and then the columns that are not ephemeral. */
    private static List<ColumnSchema> lasting(TableSchema table) {
        List<ColumnSchema> columns = new ArrayList<>(List.of(ColumnSchema.UUID));
        for (ColumnSchema column : table.columns()) {
            if (!column.isEphemeral()) {
                columns.add(column);
            }
        }
        return columns;
    }

    private static void writeRows(BackupRecord text, TableSchema table, List<ColumnSchema> columns, JsonStream result) {
        JsonWriter out = text.writer();
        boolean[] any = new boolean[1];
        new SelectedRows(table, columns).read(result, row -> {
            if (!any[0]) {
                out.name(table.encodedName()).beginObject();
                any[0] = true;
            }
            out.name(row[0].toString()).beginObject();
            for (int i = 1; i < row.length; i++) {
                DatumWriter.write(out.name(columns.get(i).encodedName()), row[i]);
            }
            out.endObject();
            text.mayPart();
        });
        if (any[0]) {
            out.endObject();
        }
    }
}
