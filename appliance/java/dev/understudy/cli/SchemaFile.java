package dev.understudy.cli;

import dev.understudy.data.json.JsonDiagnosis;
import dev.understudy.data.json.JsonException;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonToken;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.schema.SchemaReader;
import dev.understudy.store.disk.IoErrors;
import dev.understudy.store.record.EphemeralColumns;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.LoggerFactory;

/** Schemas in files, as command lines name them. */
public final class SchemaFile {
    private SchemaFile() {
    }

    /**
     * Reads a schema.
     *
     * @throws FatalException with a line that names the file
     */
    public static DatabaseSchema read(Path file) {
        byte[] text = bytes(file);
        try {
            JsonReader reader = new JsonReader(text);
            JsonToken top = reader.peek();
            if (top != JsonToken.OBJECT && top != JsonToken.ARRAY) {
                throw new JsonException("syntax error at beginning of input");
            }
            reader.skipValue();
            reader.expectEnd();
            return SchemaReader.read(text);
        } catch (JsonException e) {
            throw new FatalException(unreadable(file, JsonDiagnosis.of(text, e)));
        } catch (OvsdbException e) {
            throw new FatalException((e.syntax() == null ? "" : "syntax \"" + e.syntax() + "\": ") + e.tag().word() + ": failed to parse \""
                    + file + "\" as ovsdb schema: " + e.details());
        }
    }

    private static byte[] bytes(Path file) {
        try {
            if (file.toString().isEmpty()) {
                throw new NoSuchFileException("");
            }
            return Files.readAllBytes(file);
        } catch (IOException e) {
            String what = Files.isDirectory(file) && !file.toString().isEmpty() ? "reading JSON stream" : "opening \"" + file + '"';
            throw new FatalException(unreadable(file, "error " + what + ": " + IoErrors.reason(e)));
        }
    }

    private static String unreadable(Path file, String reason) {
        return "failed to read schema: \"" + file + "\" could not be read as JSON (" + reason + ")";
    }

    /**
     * A schema that calls no column ephemeral, as clusters need it. That there were some is logged.
     *
     * @param file where the schema is from
     */
    public static DatabaseSchema lasting(DatabaseSchema schema, Path file) {
        List<String> changed = EphemeralColumns.of(schema).names();
        if (changed.isEmpty()) {
            return schema;
        }
        String[] example = changed.getFirst().split("\\.");
        LoggerFactory.getLogger("ovsdb").warn("{}: changed {} columns in '{}' database from ephemeral to persistent, including '{}' column in '{}' table, "
                + "because clusters do not support ephemeral columns", file, changed.size(), schema.name(), example[1], example[0]);
        return schema.withoutEphemeralColumns();
    }
}
