package dev.understudy.endtoend.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The schema of the database in which writers of {@link dev.understudy.support.pair} keep their entries. */
public final class LedgerSchema {
    public static final String TEXT = """
            {"name":"Ledger","version":"1.0.0","tables":{
            "Entry":{"isRoot":true,"indexes":[["writer","serial"]],"columns":{
            "writer":{"type":"integer"},"serial":{"type":"integer"},"text":{"type":"string"}}}}}""";

    private LedgerSchema() {}

    /** Writes it to a file in a directory. */
    public static Path in(Path directory) {
        try {
            return Files.writeString(directory.resolve("ledger.ovsschema"), TEXT);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
