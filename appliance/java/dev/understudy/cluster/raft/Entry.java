package dev.understudy.cluster.raft;

import dev.understudy.data.json.JsonException;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonToken;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.value.UuidAtom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * What an entry of a cluster's log says: a line with a JSON object about it, and for {@link Transactions} the records behind that. An entry that is about the
 * database counts only if {@link #follows} says so: otherwise it was made for a state that never came about.
 */
public sealed interface Entry {
    /** The term for which it was written. */
    long term();

    /** The id of the position that it was executed on; null when it is not about the database. */
    UuidAtom before();

    /** Whether it counts when it is committed in a term and the database is at a position. */
    default boolean follows(long committedTerm, UuidAtom position) {
        return before() == null || term() == committedTerm && before().equals(position);
    }

    /**
     * Transactions that the leader executed one after the other.
     *
     * @param after the id of the position after them
     * @param replies what is to be said to clients of other members
     * @param text where the records are: each a JSON text that ends with a newline
     */
    record Transactions(long term, UuidAtom before, UuidAtom after, List<Reply> replies, byte[] text, int from, int to) implements Entry {}

    /**
     * The answer to a transaction that a member has passed on to the leader.
     *
     * @param origin which start of which member
     * @param serial the member's own number for the transaction
     * @param message the whole message for the client
     */
    record Reply(String origin, long serial, byte[] message) {}

    /** The database gets another schema. */
    record Conversion(long term, UuidAtom before, byte[] schema) implements Entry {}

    /** The election timer is another from now on, in ms. */
    record ElectionTimer(long term, long timerMs) implements Entry {
        @Override
        public UuidAtom before() {
            return null;
        }
    }

    /**
     * An entry that Open vSwitch's server made, and did not know to be committed when its file was converted. Members convert their files independently, so
     * the position after it has Open vSwitch's id, and the index of the position before it.
     *
     * @param data an array of a schema and a transaction, either of which may be null
     */
    record Imported(long term, UuidAtom id, byte[] data) implements Entry {
        @Override
        public UuidAtom before() {
            return null;
        }

        /** Null when it has none. */
        public byte[] schema() {
            return element(0);
        }

        /** Null when it has none. */
        public byte[] transaction() {
            return element(1);
        }

        private byte[] element(int place) {
            JsonReader reader = new JsonReader(data);
            reader.beginArray();
            for (int i = 0; reader.nextElement() && i < place; i++) {
                reader.skipValue();
            }
            return reader.peek() == JsonToken.NULL ? null : readRaw(reader);
        }
    }

    /** An entry that never counts, in any release. Its commit shows who can commit. */
    static Entry barrier() {
        return new Transactions(0, UuidAtom.ZERO, UuidAtom.ZERO, List.of(), new byte[0], 0, 0);
    }

    /** The text for the log. */
    default byte[] encode() {
        JsonWriter writer = new JsonWriter(256).beginObject().name("term").value(term());
        if (before() != null) {
            writer.name("before").value(before().toString());
        }
        // Not a switch over types, whose first use takes 10 ms: that would be when a member has just become the leader.
        if (this instanceof Transactions entry) {
            writer.name("after").value(entry.after.toString());
            if (!entry.replies.isEmpty()) {
                writer.name("replies").beginArray();
                for (Reply reply : entry.replies) {
                    writer.beginArray().value(reply.origin).value(reply.serial).raw(reply.message).endArray();
                }
                writer.endArray();
            }
            writer.endObject().put('\n').append(entry.text, entry.from, entry.to - entry.from);
            return writer.toByteArray();
        }
        if (this instanceof Conversion entry) {
            writer.name("schema").raw(entry.schema);
        } else if (this instanceof Imported entry) {
            writer.name("after").value(entry.id.toString()).name("imported").raw(entry.data);
        } else {
            writer.name("election_timer").value(((ElectionTimer) this).timerMs);
        }
        return writer.endObject().put('\n').toByteArray();
    }

    /** Reads what {@link #encode} made; throws {@link dev.understudy.data.json.JsonException} when it is something else. */
    static Entry decode(byte[] text) {
        JsonReader reader = new JsonReader(text);
        long term = 0;
        long timerMs = 0;
        UuidAtom before = null;
        UuidAtom after = null;
        byte[] schema = null;
        byte[] imported = null;
        List<Reply> replies = List.of();
        reader.beginObject();
        while (reader.nextMember()) {
            switch (reader.name()) {
                case "term" -> term = reader.readLong();
                case "before" -> before = UuidAtom.parse(reader.readString());
                case "after" -> after = UuidAtom.parse(reader.readString());
                case "replies" -> replies = readReplies(reader);
                case "schema" -> schema = readRaw(reader);
                case "imported" -> imported = readRaw(reader);
                case "election_timer" -> timerMs = reader.readLong();
                // Written by a later version: this member must not pretend to know what it means.
                default -> throw new IllegalStateException("unknown field \"" + reader.name() + "\" in a Raft log entry; upgrade Understudy on this host");
            }
        }
        boolean isTransactions = imported == null && schema == null && timerMs == 0;
        if (after == null && (isTransactions || imported != null) || reader.position() == text.length) {
            throw new JsonException("a Raft log entry lacks its position or its newline");
        }
        if (imported != null) {
            return new Imported(term, after, imported);
        }
        return schema != null ? new Conversion(term, before, schema) : timerMs != 0 ? new ElectionTimer(term, timerMs)
                : new Transactions(term, before, after, replies, text, reader.position() + 1, text.length);
    }

    private static List<Reply> readReplies(JsonReader reader) {
        List<Reply> replies = new ArrayList<>();
        reader.beginArray();
        while (reader.nextElement()) {
            reader.beginArray();
            reader.nextElement();
            String origin = reader.readString();
            reader.nextElement();
            long serial = reader.readLong();
            reader.nextElement();
            replies.add(new Reply(origin, serial, readRaw(reader)));
            reader.nextElement();
        }
        return replies;
    }

    private static byte[] readRaw(JsonReader reader) {
        reader.peek();
        int from = reader.position();
        reader.skipValue();
        return Arrays.copyOfRange(reader.text(), from, reader.position());
    }
}
