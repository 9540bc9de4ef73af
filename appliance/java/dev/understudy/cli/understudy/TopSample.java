package dev.understudy.cli.understudy;

import dev.understudy.base.vlog.Durations;
import dev.understudy.data.json.JsonReader;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** What a server said of itself at one moment, in answer to {@code understudy/figures}. */
record TopSample(long takenNs, String server, List<Database> databases, long sessions, List<Session> clients, List<String> work) {
    /**
     * @param trouble what is the matter and what to do about it; empty when nothing is
     * @param replies how many transactions took how long until now, by the classes of {@link Durations}
     */
    record Database(String name, String role, boolean isReady, String state, String trouble, long commits, long[] replies, long monitors, long fileBytes,
            List<Follower> followers) {}

    record Follower(String server, boolean isInSync, boolean isStreaming, long lagRecords, long lagMs) {}

    record Session(String connection, String client, long ageMs, double cpuShare, long sentBytes, long transactions, long conditionChanges, long queuedBytes) {}

    /** Reads an answer. Members that this does not know are passed over. */
    static TopSample read(byte[] text, long takenNs) {
        JsonReader in = new JsonReader(text);
        String server = "";
        List<Database> databases = new ArrayList<>();
        Map<String, Session> clients = new LinkedHashMap<>();
        List<String> work = new ArrayList<>();
        long sessions = 0;
        in.beginObject();
        while (in.nextMember()) {
            switch (in.name()) {
                case "server" -> server = in.readString();
                case "databases" -> each(in, () -> databases.add(database(in)));
                case "sessions" -> sessions = in.readLong();
                case "slowest", "busiest" -> each(in, () -> {
                    Session session = session(in);
                    clients.put(session.connection(), session);
                });
                case "work" -> each(in, () -> work.add(in.readString()));
                default -> in.skipValue();
            }
        }
        return new TopSample(takenNs, server, databases, sessions, List.copyOf(clients.values()), work);
    }

    private static void each(JsonReader in, Runnable element) {
        in.beginArray();
        while (in.nextElement()) {
            element.run();
        }
    }

    private static Database database(JsonReader in) {
        String name = "";
        String role = "";
        String state = "";
        String trouble = "";
        boolean ready = false;
        long[] numbers = new long[3];
        long[] replies = new long[Durations.CLASSES];
        List<Follower> followers = new ArrayList<>();
        in.beginObject();
        while (in.nextMember()) {
            switch (in.name()) {
                case "database" -> name = in.readString();
                case "role" -> role = in.readString();
                case "state" -> state = in.readString();
                case "trouble" -> trouble = in.readString();
                case "ready" -> ready = in.readBoolean();
                case "commits" -> numbers[0] = in.readLong();
                case "monitors" -> numbers[1] = in.readLong();
                case "file_bytes" -> numbers[2] = in.readLong();
                case "replies" -> {
                    int[] place = {0};
                    each(in, () -> replies[place[0]++] = in.readLong());
                }
                case "followers" -> each(in, () -> followers.add(follower(in)));
                default -> in.skipValue();
            }
        }
        return new Database(name, role, ready, state, trouble, numbers[0], replies, numbers[1], numbers[2], followers);
    }

    private static Follower follower(JsonReader in) {
        String server = "";
        boolean inSync = false;
        boolean streaming = false;
        long records = 0;
        long ms = 0;
        in.beginObject();
        while (in.nextMember()) {
            switch (in.name()) {
                case "server" -> server = in.readString();
                case "in_sync" -> inSync = in.readBoolean();
                case "streaming" -> streaming = in.readBoolean();
                case "lag_records" -> records = in.readLong();
                case "lag_ms" -> ms = in.readLong();
                default -> in.skipValue();
            }
        }
        return new Follower(server, inSync, streaming, records, ms);
    }

    private static Session session(JsonReader in) {
        String connection = "";
        String client = "";
        double cpuShare = 0;
        long[] numbers = new long[5];
        in.beginObject();
        while (in.nextMember()) {
            switch (in.name()) {
                case "connection" -> connection = in.readString();
                case "client" -> client = in.readString();
                case "cpu_share" -> cpuShare = in.readDouble();
                case "age_ms" -> numbers[0] = in.readLong();
                case "sent_bytes" -> numbers[1] = in.readLong();
                case "transactions" -> numbers[2] = in.readLong();
                case "condition_changes" -> numbers[3] = in.readLong();
                case "queued_bytes" -> numbers[4] = in.readLong();
                default -> in.skipValue();
            }
        }
        return new Session(connection, client, numbers[0], cpuShare, numbers[1], numbers[2], numbers[3], numbers[4]);
    }

    /** The same, as if it were said at another moment. */
    TopSample at(long ns) {
        return new TopSample(ns, server, databases, sessions, clients, work);
    }

    /** What a database was before, or as it is now when it was not there. */
    Database before(Database now) {
        return databases.stream().filter(database -> database.name().equals(now.name()) && database.commits() <= now.commits()).findFirst().orElse(now);
    }
}
