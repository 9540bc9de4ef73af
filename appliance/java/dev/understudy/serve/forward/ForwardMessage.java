package dev.understudy.serve.forward;

import dev.understudy.data.json.JsonException;
import dev.understudy.data.json.JsonReader;
import java.util.Arrays;

/** The messages that forward transactions and locks. Each is a JSON object whose first member has one of these names. */
public final class ForwardMessage {
    /** Transactions for the leader, which answers {@link #YES} if it takes them. */
    public static final String TRANSACTIONS = "transactions";
    /** The replies to transactions, except those that a cluster's log carries. */
    public static final String ANSWERS = "answers";
    /** A client has withdrawn a transaction. */
    public static final String CANCEL = "cancel";
    /** The clients of a member that want locks. The leader answers with a {@link LockDecision}. */
    public static final String LOCKS = "locks";
    /** A holder has changed, so the member is to send {@link #LOCKS}. */
    public static final String HOLDERS = "holders";

    static final byte[] YES = verdict(true);
    static final byte[] NO = verdict(false);

    private ForwardMessage() {}

    /** The answer that says whether a message was taken. */
    public static byte[] verdict(boolean isTaken) {
        return new byte[] {(byte) (isTaken ? 'y' : 'n')};
    }

    /**
     * The number in a later member of a message.
     *
     * @throws JsonException if the message has no such member
     */
    public static long extra(byte[] message, String name) {
        JsonReader reader = new JsonReader(message);
        reader.beginObject();
        while (reader.nextMember()) {
            if (reader.name().equals(name)) {
                return reader.readLong();
            }
            reader.skipValue();
        }
        throw new JsonException("the message lacks the member \"" + name + "\"");
    }

    /** The text of the next value. */
    public static byte[] raw(JsonReader reader) {
        reader.peek();
        int from = reader.position();
        reader.skipValue();
        return Arrays.copyOfRange(reader.text(), from, reader.position());
    }
}
