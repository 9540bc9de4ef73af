package dev.understudy.store.archive;

import dev.understudy.data.json.JsonException;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.schema.SchemaReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import java.util.stream.IntStream;

/** The contents of a segment: a line with the schema, and one for each transaction. */
final class SegmentText {
    private final Path file;
    private final int segment;
    private final byte[] text;
    /** Where each transaction begins, and where the last one ends. */
    private final int[] starts;
    /** The same bytes, for the JDK's fast search. */
    private final String searched;

    /**
     * @param segment its index in the archive
     * @throws ArchiveException when the lines do not match the summary
     */
    SegmentText(Path file, int segment, Segment summary, byte[] text) {
        this.file = file;
        this.segment = segment;
        this.text = text;
        this.searched = new String(text, StandardCharsets.ISO_8859_1);
        this.starts = IntStream.iterate(searched.indexOf('\n') + 1, start -> start > 0, start -> searched.indexOf('\n', start) + 1).toArray();
        if (count() != summary.count() || starts[count()] != text.length) {
            throw Archive.damaged(file, "it does not have the " + summary.count() + " transaction(s) that its summary states");
        }
    }

    DatabaseSchema schema() {
        try {
            return SchemaReader.read(schemaText());
        } catch (JsonException | OvsdbException e) {
            throw Archive.damaged(file, "its schema is invalid: " + e.getMessage());
        }
    }

    byte[] schemaText() {
        return Arrays.copyOf(text, starts[0] - 1);
    }

    boolean startsWith(SegmentText other) {
        return searched.startsWith(other.searched);
    }

    int count() {
        return starts.length - 1;
    }

    ArchivedTransaction transaction(int index) {
        try {
            return new ArchivedTransaction(file, new Point(segment, index + 1), new JsonReader(text, starts[index], starts[index + 1]));
        } catch (JsonException e) {
            throw Archive.damaged(file, e.getMessage());
        }
    }

    /** Which transactions hold some bytes, given as one character each. */
    BitSet holding(String bytes) {
        BitSet found = new BitSet();
        for (int at = searched.indexOf(bytes, starts[0]); at >= 0; ) {
            int place = Arrays.binarySearch(starts, at);
            int index = place < 0 ? -place - 2 : place;
            found.set(index);
            at = searched.indexOf(bytes, starts[index + 1]);
        }
        return found;
    }
}
