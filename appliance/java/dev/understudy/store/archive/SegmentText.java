package dev.understudy.store.archive;

import dev.understudy.data.json.JsonException;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.schema.SchemaReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** The contents of a segment: a line with the schema, and one for each transaction. Any {@link SummaryLine}s between them are skipped. */
final class SegmentText {
    /** The JDK's fast search needs a string, so it gets a copy of this many bytes at a time. */
    private static final int WINDOW_BYTES = 32 << 10;

    private final Path file;
    private final int segment;
    private final byte[] text;
    /** Where each transaction begins, and where the text ends. */
    private final int[] starts;

    /**
     * @param segment its index in the archive
     * @throws ArchiveException when the lines do not match the summary
     */
    SegmentText(Path file, int segment, Segment summary, byte[] text, int lengthBytes) {
        this.file = file;
        this.segment = segment;
        this.text = text;
        IntStream.Builder lines = IntStream.builder();
        search(lengthBytes, List.of("\n"), at -> {
            if (at + 1 == lengthBytes || text[at + 1] != '{') {
                lines.add(at + 1);
            }
        });
        this.starts = lines.build().toArray();
        if (count() != summary.count() || starts[count()] != lengthBytes) {
            throw miscounted(file, summary);
        }
    }

    static ArchiveException miscounted(Path file, Segment summary) {
        return Archive.damaged(file, "it does not have the " + summary.count() + " transaction(s) that its summary states");
    }

    /** Reports where some texts, given as one character for each byte, begin. */
    private void search(int lengthBytes, List<String> texts, IntConsumer found) {
        int overlapBytes = texts.stream().mapToInt(String::length).max().orElse(0);
        for (int from = 0; from < lengthBytes; from += WINDOW_BYTES) {
            String window = new String(text, from, Math.min(WINDOW_BYTES + overlapBytes, lengthBytes - from), StandardCharsets.ISO_8859_1);
            for (String each : texts) {
                for (int at = window.indexOf(each); at >= 0 && at < Math.min(window.length(), WINDOW_BYTES); at = window.indexOf(each, at + 1)) {
                    found.accept(from + at);
                }
            }
        }
    }

    DatabaseSchema schema() {
        return schema(file, schemaText());
    }

    static DatabaseSchema schema(Path file, byte[] schemaText) {
        try {
            return SchemaReader.read(schemaText);
        } catch (JsonException | OvsdbException e) {
            throw Archive.damaged(file, "its schema is invalid: " + e.getMessage());
        }
    }

    byte[] schemaText() {
        return Arrays.copyOf(text, SummaryLine.lineEnd(text, 0, starts[0]));
    }

    /** A copy without the summaries. */
    JsonWriter lines() {
        JsonWriter lines = new JsonWriter(starts[count()]);
        for (int index = -1; index < count(); index++) {
            int from = index < 0 ? 0 : starts[index];
            lines.append(text, from, SummaryLine.lineEnd(text, from, starts[index + 1]) + 1 - from);
        }
        return lines;
    }

    boolean startsWith(SegmentText other) {
        JsonWriter own = lines();
        JsonWriter start = other.lines();
        return own.length() >= start.length() && Arrays.equals(own.array(), 0, start.length(), start.array(), 0, start.length());
    }

    int count() {
        return starts.length - 1;
    }

    JsonReader line(int index) {
        return new JsonReader(text, starts[index], starts[index + 1]);
    }

    /** @param source gets this text again, so that the transaction need not keep it in memory */
    ArchivedTransaction transaction(int index, Supplier<SegmentText> source) {
        try {
            return new ArchivedTransaction(file, new Point(segment, index + 1), line(index), () -> source.get().line(index));
        } catch (JsonException e) {
            throw Archive.damaged(file, e.getMessage());
        }
    }

    /** Which transactions may hold any of some texts, given as one character for each byte. */
    BitSet holding(List<String> texts) {
        BitSet found = new BitSet();
        search(starts[count()], texts, at -> {
            int place = Arrays.binarySearch(starts, at);
            if (at >= starts[0]) {
                found.set(place < 0 ? -place - 2 : place);
            }
        });
        return found;
    }
}
