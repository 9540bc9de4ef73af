package dev.understudy.store.record;

import dev.understudy.store.disk.LogFile;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.util.Arrays;

/**
 * Tells a snapshot from a first transaction, when the file ends before that record does. A snapshot is durable before its file gets its name, so only
 * damage leaves it incomplete, whereas a crash can tear a transaction. Open vSwitch's format does not distinguish them, so Understudy adds white space, which
 * every JSON reader skips: a tab after a schema that a snapshot follows, and a space after the opening brace of a record that is appended to a lone schema.
 */
final class SnapshotMarks {
    static final byte FIRST_APPENDED = ' ';
    private static final byte SNAPSHOT_FOLLOWS = '\t';

    private SnapshotMarks() {}

    /** The text of a schema that a snapshot follows. The snapshot must state its position, since the mark changes the schema's hash. */
    static byte[] beforeSnapshot(byte[] schema) {
        byte[] marked = Arrays.copyOf(schema, schema.length + 1);
        marked[schema.length] = SNAPSHOT_FOLLOWS;
        return marked;
    }

    /** Whether the schema's record says that a snapshot follows. */
    static boolean promisesSnapshot(FileChannel channel, long schemaEnd) throws IOException {
        return LogFile.read(channel, schemaEnd - 2, 1)[0] == SNAPSHOT_FOLLOWS;
    }

    /**
     * Whether the record after the schema must be treated as a snapshot. That includes every record of another program, once its text has begun: taking
     * a snapshot for a torn transaction would lose the whole database.
     */
    static boolean mayBeSnapshot(FileChannel channel, long schemaEnd, long fileBytes) throws IOException {
        byte[] start = LogFile.read(channel, schemaEnd, (int) Math.min(fileBytes - schemaEnd, RecordHeader.LINE_LIMIT_BYTES + 2));
        int text = 1;
        while (text < start.length && start[text - 1] != '\n') {
            text++;
        }
        return promisesSnapshot(channel, schemaEnd) || text + 1 < start.length && start[text] == '{' && start[text + 1] == '"';
    }
}
