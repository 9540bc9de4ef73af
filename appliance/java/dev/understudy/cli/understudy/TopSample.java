package dev.understudy.cli.understudy;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import dev.understudy.base.vlog.Durations;
import dev.understudy.data.json.JsonRecords;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** What a server said of itself at one moment, in answer to {@code understudy/figures}. */
record TopSample(long takenNs, String server, List<Database> databases, long sessions, List<Session> slowest, List<Session> busiest, List<String> work) {
    /**
     * @param trouble what is the matter and what to do about it; empty when nothing is
     * @param replies how many transactions took how long until now, by the classes of {@link Durations}
     */
    record Database(@JsonProperty("database") String name, String role, @JsonProperty("ready") boolean isReady, String state,
            @JsonSetter(nulls = Nulls.AS_EMPTY) String trouble, long commits, long[] replies, long monitors, long fileBytes, List<Follower> followers,
            List<Table> tables) {
        Database {
            replies = Arrays.copyOf(replies == null ? new long[0] : replies, Durations.CLASSES);
        }
    }

    /** All figures but {@code rows} are counters. */
    record Table(@JsonProperty("table") String name, long rows, long writes, long inserted, long updated, long deleted, long addedBytes, long removedBytes) {
        /** What has happened since an earlier sample, which may be null. A schema conversion restarts the counters. */
        Table since(Table before) {
            return before == null || before.writes > writes ? this : new Table(name, rows, writes - before.writes, inserted - before.inserted,
                    updated - before.updated, deleted - before.deleted, addedBytes - before.addedBytes, removedBytes - before.removedBytes);
        }

        long changedRows() {
            return inserted + updated + deleted;
        }
    }

    record Follower(String server, @JsonProperty("in_sync") boolean isInSync, @JsonProperty("streaming") boolean isStreaming, long lagRecords, long lagMs) {}

    record Session(String connection, @JsonSetter(nulls = Nulls.AS_EMPTY) String client, long ageMs, double cpuShare, long sentBytes, long transactions,
            long conditionChanges, long queuedBytes) {}

    /** Reads an answer. Members that this does not know are passed over. */
    static TopSample read(byte[] text, long takenNs) {
        return JsonRecords.read(text, TopSample.class).at(takenNs);
    }

    /** The slowest and the busiest clients, each once. */
    List<Session> clients() {
        Map<String, Session> clients = new LinkedHashMap<>();
        Stream.concat(slowest.stream(), busiest.stream()).forEach(session -> clients.put(session.connection(), session));
        return List.copyOf(clients.values());
    }

    /** The same, as if it were said at another moment. */
    TopSample at(long ns) {
        return new TopSample(ns, server, databases, sessions, slowest, busiest, work);
    }

    /** What a database was before, or as it is now when it was not there. */
    Database before(Database now) {
        return databases.stream().filter(database -> database.name().equals(now.name()) && database.commits() <= now.commits()).findFirst().orElse(now);
    }
}
