package dev.understudy.serve.configuration;

import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.schema.DatabaseSchema;

/** The form {@code db:DB,TABLE,COLUMN}, by which a setting comes from a database. Errors are in Open vSwitch's words. */
public record ColumnName(String text, String database, String table, String column) {
    private static final String PREFIX = "db:";

    public static boolean looksLike(String text) {
        return text.startsWith(PREFIX);
    }

    /** @throws AdministrationException if a part is missing */
    public static ColumnName parse(String text) {
        String[] parts = text.substring(PREFIX.length()).split(",");
        if (parts.length < 3) {
            throw new AdministrationException("\"" + text + "\": invalid syntax");
        }
        return new ColumnName(text, parts[0], parts[1], parts[2]);
    }

    /** @throws AdministrationException if the schema lacks the table or the column */
    public ColumnSchema in(DatabaseSchema schema) {
        if (schema.table(table) == null) {
            throw error("no table named " + table);
        } else if (schema.table(table).column(column) == null) {
            throw error("table \"" + table + "\" has no column \"" + column + "\"");
        }
        return schema.table(table).column(column);
    }

    public AdministrationException noDatabase() {
        return error("no database named " + database);
    }

    public AdministrationException error(String reason) {
        return new AdministrationException("\"" + text + "\": " + reason);
    }
}
