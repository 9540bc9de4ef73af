package dev.understudy.cluster.host;

import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.serve.forward.ForwardMessage;
import dev.understudy.serve.transact.Siblings;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** What members of a cluster say to each other beside the log: an object whose first member has one of these words as its name. */
enum ClusterMessage {
    TRANSACTIONS(ForwardMessage.TRANSACTIONS),
    ANSWERS(ForwardMessage.ANSWERS),
    CANCEL(ForwardMessage.CANCEL),
    LOCKS(ForwardMessage.LOCKS),
    HOLDERS(ForwardMessage.HOLDERS),
    /** Whether the other member is there; answered by {@link #YES}, by the leader with the election timer in ms, or by {@link #NO} to who was removed. */
    GREETING("greeting"),
    /** How far the database has come where it is decided; answered by that index, or {@link #NO}. */
    POSITION("position"),
    /** The database is to be brought under a schema; answered by {@link #YES} when it is, or {@link #NO}. */
    CONVERT("convert"),
    /** Another member compares its contents with those here. */
    VERIFY("verify"),
    /** Another member probes this one, and gets its profile. */
    PROFILE("profile"),
    /** Another member drains or rebalances. */
    LOAD(Siblings.LOAD),
    /** An operator manages the site on another member. */
    MANAGE(Siblings.MANAGE),
    /** A server wants to be a member; answered by {@link #YES} when that is under way, or by why it cannot be. */
    JOIN("join"),
    /** A member is to be removed; answered as {@link #JOIN}. */
    REMOVE("remove"),
    /** A member is to have the database without a vote; answered as {@link #JOIN}. */
    LISTEN("listen"),
    /** A member listens at another address; answered as {@link #JOIN}. */
    MOVE("move"),
    /** Whether the other member is changing its address, or is about to. */
    MOVING("moving"),
    /** A server asks for its {@link Standing}. */
    STANDING("standing");

    static final byte[] YES = ForwardMessage.verdict(true);
    static final byte[] NO = ForwardMessage.verdict(false);

    private final String word;

    ClusterMessage(String word) {
        this.word = word;
    }

    String word() {
        return word;
    }

    static ClusterMessage of(String word) {
        for (ClusterMessage message : values()) {
            if (message.word.equals(word)) {
                return message;
            }
        }
        return null;
    }

    /** The message whose value is an array of words. */
    byte[] with(String... words) {
        JsonWriter text = new JsonWriter().beginObject().name(word).beginArray();
        Stream.of(words).forEach(text::value);
        return text.endArray().endObject().toByteArray();
    }

    /** The message without a value. */
    byte[] alone() {
        return new JsonWriter().beginObject().name(word).nullValue().endObject().toByteArray();
    }

    /** @param newestMembers the number of the newest set of members that the server knows of */
    static byte[] greeting(String server, long newestMembers) {
        return new JsonWriter().beginObject().name(GREETING.word).beginArray().value(server).value(newestMembers).endArray().endObject().toByteArray();
    }

    /** Reads an array of words. */
    static List<String> words(JsonReader reader) {
        List<String> words = new ArrayList<>();
        reader.beginArray();
        while (reader.nextElement()) {
            words.add(reader.readString());
        }
        return words;
    }

    /** Why the leader refuses a change of members, if its answer says so; else null. */
    static String refusal(byte[] answer) {
        return answer.length > 1 ? new String(answer, StandardCharsets.UTF_8) : null;
    }
}
