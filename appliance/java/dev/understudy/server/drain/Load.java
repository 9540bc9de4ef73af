package dev.understudy.server.drain;

import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.serve.readiness.Profile;
import dev.understudy.serve.transact.Siblings;

/**
 * What a server reports to one that drains or rebalances.
 *
 * @param clients how many of its clients can be moved. A client counts once it has resumed
 * @param moved how many it has disconnected for this request
 * @param isReady whether it serves all its databases, and does not drain
 * @param profile null only in {@link #UNKNOWN}
 */
record Load(long clients, long moved, boolean isReady, boolean takesWrites, Profile profile) {
    /** Of a server that does not answer. */
    static final Load UNKNOWN = new Load(0, 0, false, false, null);

    /** Requests the load, after moving up to so many clients that connected at least so long ago. */
    record Request(long count, long ageMs, boolean withLockHolders) {
        static final Request QUERY = new Request(0, 0, false);

        byte[] encode() {
            return new JsonWriter().beginObject().name(Siblings.LOAD).beginArray().value(count).value(ageMs).value(withLockHolders).endArray()
                    .endObject().toByteArray();
        }

        static Request read(JsonReader array) {
            array.beginArray();
            return new Request(next(array).readLong(), next(array).readLong(), next(array).readBoolean());
        }
    }

    boolean takesClients() {
        return isReady && takesWrites;
    }

    byte[] encode() {
        return new JsonWriter().beginArray().value(clients).value(moved).value(isReady).value(takesWrites).value(profile.encode()).endArray().toByteArray();
    }

    static Load decode(byte[] answer) {
        JsonReader array = new JsonReader(answer);
        array.beginArray();
        return new Load(next(array).readLong(), next(array).readLong(), next(array).readBoolean(), next(array).readBoolean(),
                Profile.decode(next(array).readString()));
    }

    private static JsonReader next(JsonReader array) {
        array.nextElement();
        return array;
    }
}
