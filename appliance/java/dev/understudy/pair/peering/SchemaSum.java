package dev.understudy.pair.peering;

import dev.understudy.data.schema.DatabaseSchema;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** What identifies a schema among servers, whatever its spelling. */
public final class SchemaSum {
    private SchemaSum() {}

    /** The SHA-256 of the schema's canonical text, in hexadecimal digits. */
    public static String of(DatabaseSchema schema) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(schema.text()));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java runtime has SHA-256", e);
        }
    }
}
