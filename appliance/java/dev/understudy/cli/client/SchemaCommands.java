package dev.understudy.cli.client;

import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonText;
import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.TableSchema;
import java.util.List;

/** Commands that print schemas, or parts of them. Tables and columns come in the order of their names. */
final class SchemaCommands {
    private final TableOptions options;
    private final StandardOutput out;

    SchemaCommands(TableOptions options, StandardOutput out) {
        this.options = options;
        this.out = out;
    }

    void schema(ServerRequests server) {
        json(server.schema().text());
    }

    /** Prints JSON text. */
    private void json(byte[] text) {
        out.bytes(options.pretty() ? JsonText.pretty(new JsonReader(text)) : text).line();
    }

    void listTables(ServerRequests server) {
        PrintableTable table = new PrintableTable(options, null, "Table");
        for (TableSchema schema : server.schema().tables()) {
            table.text(schema.name());
        }
        new TablePrinter(options, out).print(table);
    }

    /** @param arguments the one table whose columns are wanted, or nothing for all tables */
    void listColumns(ServerRequests server, List<String> arguments) {
        DatabaseSchema schema = server.schema();
        boolean one = !arguments.isEmpty();
        PrintableTable table = one ? new PrintableTable(options, null, "Column", "Type") : new PrintableTable(options, null, "Table", "Column", "Type");
        for (TableSchema each : schema.tables()) {
            if (one && !each.name().equals(arguments.getFirst())) {
                continue;
            }
            for (ColumnSchema column : each.allColumns()) {
                if (!one) {
                    table.text(each.name());
                }
                table.text(column.name());
                table.json(new JsonReader(column.type().text()));
            }
        }
        new TablePrinter(options, out).print(table);
    }
}
