package dev.understudy.store.archive;

import dev.understudy.data.json.JsonReader;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.BitSet;
import java.util.stream.IntStream;

/** The contents of a segment: a line with the schema, and one for each transaction. */
final class SegmentText {
    private final int segment;
    private final byte[] text;
    /** Where each transaction begins, and where the last one ends. */
    private final int[] starts;
    /** The same bytes, for the JDK's fast search. */
    private final String searched;

    /** @param segment its index in the archive */
    SegmentText(int segment, byte[] text) {
        this.segment = segment;
        this.text = text;
        this.searched = new String(text, StandardCharsets.ISO_8859_1);
        this.starts = IntStream.iterate(searched.indexOf('\n') + 1, start -> start > 0, start -> searched.indexOf('\n', start) + 1).toArray();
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
        return new ArchivedTransaction(new Point(segment, index + 1), new JsonReader(text, starts[index], starts[index + 1]));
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
