package dev.understudy.serve.forward;

import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.serve.transact.LockTable;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The leader's answer to a member's {@link ForwardMessage#LOCKS}.
 *
 * @param holders the numbers of the requests that hold their locks
 * @param gone the numbers of those that are not in line any more
 * @param contested the locks whose former holders may not know of their loss yet
 */
record LockDecision(Set<Long> holders, Set<Long> gone, Set<String> contested) {
    /** A member of the report. Release 1.0.0 lacks it, and understands no refusal but {@link ForwardMessage#NO}. */
    static final String EVERY_DATABASE = "every_database";
    private static final byte[] NOT_NOW = {'w'};

    /** The answer of a server that does not take a report. */
    static byte[] refusal(byte[] report) {
        return ForwardMessage.has(report, EVERY_DATABASE) ? NOT_NOW : ForwardMessage.NO;
    }

    /** Returns null for a refusal. Release 1.0.0 refuses all reports outside its first database, and relies on the member there. */
    static LockDecision read(byte[] answer, LockTable.Lines reported, boolean isFirstDatabase) {
        if (Arrays.equals(answer, ForwardMessage.NO) && !isFirstDatabase) {
            return new LockDecision(reported.claims().stream().map(LockTable.Claim::number).collect(Collectors.toSet()), Set.of(), Set.of());
        } else if (Arrays.equals(answer, ForwardMessage.NO) || Arrays.equals(answer, NOT_NOW)) {
            return null;
        }
        JsonReader reader = new JsonReader(answer);
        reader.beginArray();
        return new LockDecision(readNext(reader, reader::readLong), readNext(reader, reader::readLong), readNext(reader, reader::readString));
    }

    /** The answer of release 1.0.0 ends before the last array. */
    private static <T> Set<T> readNext(JsonReader reader, Supplier<T> element) {
        Set<T> elements = new HashSet<>();
        if (reader.nextElement()) {
            for (reader.beginArray(); reader.nextElement(); ) {
                elements.add(element.get());
            }
        }
        return elements;
    }

    byte[] encode() {
        JsonWriter writer = new JsonWriter().beginArray().beginArray();
        holders.forEach(number -> writer.value(number.longValue()));
        writer.endArray().beginArray();
        gone.forEach(number -> writer.value(number.longValue()));
        writer.endArray().beginArray();
        contested.forEach(writer::value);
        return writer.endArray().endArray().toByteArray();
    }
}
