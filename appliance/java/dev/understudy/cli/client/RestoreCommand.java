package dev.understudy.cli.client;

import dev.understudy.cli.FatalException;
import dev.understudy.cli.Terminal;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonToken;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.json.PartwiseText;
import dev.understudy.data.schema.AtomWriter;
import dev.understudy.data.schema.BaseType;
import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.schema.ColumnType;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.DatumWriter;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.Atom;
import dev.understudy.data.value.AtomMap;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.net.client.SystemError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/**
 * Puts the contents of a database file, which standard input is, in the place of what a database holds, in one transaction. Rows get new
 * UUIDs, and references follow them: the same rows may still be there when the transaction begins, and a UUID cannot be given out twice in it.
 */
final class RestoreCommand {
    private static final int STANDARD_INPUT = 0;
    private static final Path INPUT = Path.of("/dev/stdin");

    private final boolean force;

    /** @param force whether to restore although the schemas differ */
    RestoreCommand(boolean force) {
        this.force = force;
    }

    void run(ServerRequests server) {
        if (Terminal.is(STANDARD_INPUT)) {
            throw new FatalException("not reading backup from a terminal; please redirect stdin from a file");
        }
        try (BackupFile backup = open()) {
            checkSchemas(backup.schema(), server.schema());
            JsonReader results = server.ask("transact", text -> writeTransaction(text, server.database(), backup));
            results.beginArray();
            while (results.nextElement()) {
                checkResult(results);
            }
        }
    }

    private static void checkResult(JsonReader results) {
        if (results.peek() != JsonToken.OBJECT) {
            results.skipValue();
            return;
        }
        int start = results.position();
        results.beginObject();
        while (results.nextMember()) {
            if (results.name().equals("error")) {
                results.seek(start);
                throw new FatalException("server returned error reply: " + ServerRequests.text(results));
            }
            results.skipValue();
        }
    }

    private static BackupFile open() {
        if (Files.isRegularFile(INPUT)) {
            return BackupFile.open(INPUT);
        }
        Path copy = null;
        try {
            copy = Files.createTempFile("ovsdb-client", ".db");
            Files.copy(System.in, copy, StandardCopyOption.REPLACE_EXISTING);
            return BackupFile.open(copy);
        } catch (IOException e) {
            throw new FatalException(INPUT + ": cannot copy the backup to a temporary file (" + SystemError.text(e) + "); check the free space in TMPDIR");
        } catch (OvsdbException e) {
            throw new FatalException(e.getMessage().replace(copy.toString(), INPUT.toString()));
        } finally {
            delete(copy);
        }
    }

    private static void delete(Path copy) {
        try {
            if (copy != null) {
                Files.delete(copy);
            }
        } catch (IOException e) {
            ClientProgram.LOG.warn("{}: cannot remove this temporary file ({}); you can delete it", copy, SystemError.text(e));
        }
    }

    private void checkSchemas(DatabaseSchema backup, DatabaseSchema database) {
        if (backup.equals(database)) {
            return;
        }
        String difference = backup.version().equals(database.version())
                ? "backup schema and database schema are both version " + backup.version() + " but still differ"
                : "backup schema has version \"" + backup.version() + "\" but database schema has version \"" + database.version() + "\"";
        if (!force) {
            throw new FatalException(difference + " (use --force to override differences, or \"ovsdb-client convert\" to change the schema)");
        }
        ClientProgram.LOG.info("{}", difference);
    }

    /** Writes the parameters of the transaction: all rows go, and those of the backup come. */
    private static void writeTransaction(PartwiseText text, String database, BackupFile backup) {
        JsonWriter params = text.writer().beginArray().value(database);
        for (TableSchema table : backup.schema().tables()) {
            params.beginObject().name("op").value("delete").name("table").value(table.name()).name("where").beginArray().endArray().endObject();
        }
        backup.forEachRow((table, uuid, columns) -> {
            params.beginObject().name("op").value("insert").name("table").value(table.name()).name("uuid-name").value(nameOf(uuid));
            writeRow(params.name("row"), table, columns);
            params.endObject();
            text.mayPart();
        });
        params.endArray();
    }

    private static String nameOf(UuidAtom uuid) {
        return "row" + uuid.toString().replace('-', '_');
    }

    private static void writeRow(JsonWriter out, TableSchema table, Datum[] row) {
        out.beginObject();
        for (ColumnSchema column : table.columns()) {
            Datum value = row[column.index()];
            if (!value.equals(column.defaultDatum())) {
                write(out.name(column.encodedName()), column.type(), value);
            }
        }
        out.endObject();
    }

    /** Writes a value in which references are made by the names of rows. */
    private static void write(JsonWriter out, ColumnType type, Datum value) {
        if (!type.hasReferences()) {
            DatumWriter.write(out, value);
            return;
        }
        if (!(value instanceof AtomMap map)) {
            DatumWriter.write(out, value, atomWriter(type.key()));
            return;
        }
        out.beginArray().value("map").beginArray();
        for (int i = 0; i < map.size(); i++) {
            out.beginArray();
            atomWriter(type.key()).write(out, map.key(i));
            atomWriter(type.value()).write(out, map.value(i));
            out.endArray();
        }
        out.endArray().endArray();
    }

    private static AtomWriter atomWriter(BaseType type) {
        return type.reference() == null ? DatumWriter::write : RestoreCommand::writeReference;
    }

    private static void writeReference(JsonWriter out, Atom atom) {
        out.beginArray().value("named-uuid").value(nameOf((UuidAtom) atom)).endArray();
    }
}
