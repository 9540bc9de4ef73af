package dev.understudy.serve.forward;

import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonWriter;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The leader's answer to a member's {@link ForwardMessage#LOCKS}.
 *
 * @param holders the numbers of the requests that hold their locks
 * @param gone the numbers of those that are not in line any more
 * @param contested the locks whose former holders may not know of their loss yet
 */
record LockDecision(Set<Long> holders, Set<Long> gone, Set<String> contested) {
    /** The answer of a server that does not take a report. */
    static final byte[] REFUSAL = {'w'};

    /** Returns null for a refusal. A server that does not forward writes answers {@link ForwardMessage#NO}. */
    static LockDecision read(byte[] answer) {
        if (Arrays.equals(answer, REFUSAL) || Arrays.equals(answer, ForwardMessage.NO)) {
            return null;
        }
        JsonReader reader = new JsonReader(answer);
        reader.beginArray();
        return new LockDecision(readNext(reader, reader::readLong), readNext(reader, reader::readLong), readNext(reader, reader::readString));
    }

    private static <T> Set<T> readNext(JsonReader reader, Supplier<T> element) {
        Set<T> elements = new HashSet<>();
        reader.nextElement();
        for (reader.beginArray(); reader.nextElement(); ) {
            elements.add(element.get());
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
