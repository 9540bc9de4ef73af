package dev.understudy.pair.peering;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import dev.understudy.data.json.JsonException;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonRecords;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.net.wire.BadMessageException;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.ServerId;
import dev.understudy.store.record.Position;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * What a server says of itself when it meets another: {@code
 * {"protocol":3,"server":NAME,"instance":UUID,"key":K,"partners":{NAME:FINGERPRINT,...},"databases":{NAME:{"position":P,"schema":SUM,
 * "version":V,"epoch":E,"role":R,"refusal":WHY},...}}}, where SUM identifies the schema whatever its spelling. In the place of the key stands a {@code
 * "fingerprint"} when the other side made the connection. Unknown members are for later protocols, and ignored.
 *
 * @param protocol the number of what is spoken; the lower of the two counts
 * @param server the name of the server
 * @param instance another one each time a server is started, so that it knows itself
 * @param key what only those are told that this server was told to connect to, or null
 * @param fingerprint by which who has the key is known, or null
 * @param partners the fingerprints of the other servers that it knows
 * @param databases what it has, by name
 */
record Hello(long protocol, @JsonSetter(nulls = Nulls.FAIL) ServerId server, String instance, String key, String fingerprint,
        Map<ServerId, String> partners, Map<String, Described> databases) {
    /** What this server speaks, and the lowest that it accepts. */
    static final long PROTOCOL = 3;
    /** A longer text is cut. Only a refusal can be this long in a server's hello. */
    private static final int TEXT_LIMIT_CHARACTERS = 1_024;

    /**
     * A database.
     *
     * @param position the last of its log
     * @param schema what identifies its schema
     * @param version the version of its schema
     * @param epoch the latest epoch known there
     * @param role {@code active}, {@code backup}, ...; {@code standalone} when no other server has to do with it yet
     * @param refusal why it takes no writes although it is active, or null
     */
    record Described(@JsonSetter(nulls = Nulls.FAIL) @JsonFormat(shape = JsonFormat.Shape.ARRAY) Position position,
            @JsonSetter(nulls = Nulls.FAIL) String schema, String version, @JsonFormat(shape = JsonFormat.Shape.ARRAY) Epoch epoch, String role,
            String refusal) {
        /** The role of one that takes a copy of another in the place of its own, whatever that is. */
        static final String REPLACING = "replacing";
        /** The role of one that follows another row by row, and whose records nobody can share. */
        static final String MIRROR = "mirror";
        /** The role of one that takes writes and that nobody follows yet. */
        static final String STANDALONE = "standalone";
        private static final String ACTIVE = "active";

        Described {
            schema = cut(schema);
            version = cut(Objects.requireNonNullElse(version, ""));
            epoch = Objects.requireNonNullElse(epoch, Epoch.NONE);
            role = Objects.requireNonNullElse(role, "");
            refusal = cut(refusal);
        }

        /** Whether clients write to it. */
        boolean isWritten() {
            return role.equals(STANDALONE) || role.equals(ACTIVE);
        }

        /** Whether it has been active, so that others may have followed it. */
        boolean isActive() {
            return role.equals(ACTIVE);
        }

        /** Why the database of another server cannot be a copy of this, or null. One that is still empty can, whatever its schema: the copy brings its own. */
        String objection(ServerId server, Described other) {
            if (role.equals(REPLACING) || other.role.equals(REPLACING)) {
                return null;
            }
            boolean bothBegan = position.index() > 0 && other.position.index() > 0;
            return !bothBegan || position.lineage().equals(other.position.lineage()) ? null
                    : "the database of " + server + " has an unrelated history, so it is not a copy of this one (lineage " + other.position.lineage()
                    + ", here " + position.lineage() + "); check that --sync-from or --group names the right server; if it does, "
                    + "decide which copy to discard; on that copy's server, which must have --sync-from, run \"understudy demote DB\" if it is "
                    + "active, then \"understudy rejoin --replace DB\" (a plain rejoin does not help)";
        }
    }

    /** The same of a server that is called otherwise here. */
    Hello from(ServerId name) {
        return new Hello(protocol, name, instance, key, fingerprint, partners, databases);
    }

    void write(JsonWriter out) {
        out.raw(JsonRecords.write(this));
    }

    /** Reads what {@link #write} writes, and what later protocols add to it. */
    static Hello read(JsonReader reader) {
        Hello sent;
        try {
            sent = JsonRecords.readMessage(reader, Hello.class);
        } catch (JsonException e) {
            throw new BadMessageException(PeerMethod.HELLO + ": " + cut(e.getMessage()));
        }
        require(sent.protocol > 0, "protocol is missing");
        require(ServerId.isValid(sent.server.name()), "the server's name is not valid");
        require(sent.partners.size() <= MessageLimits.PEERS, "more than " + MessageLimits.PEERS + " partners");
        for (Described described : sent.databases.values()) {
            require(described.role.matches("[a-z]{0,32}"), "the role is not a word");
            require(described.position.index() >= 0 && described.epoch.number() >= 0, "a position or epoch is negative");
        }
        sent.partners.replaceAll((_, itsFingerprint) -> cut(itsFingerprint));
        return new Hello(sent.protocol, sent.server, cut(Objects.requireNonNullElse(sent.instance, "")), cut(sent.key), cut(sent.fingerprint),
                new TreeMap<>(sent.partners), new TreeMap<>(sent.databases));
    }

    private static String cut(String text) {
        return text == null ? null : text.substring(0, Math.min(text.length(), TEXT_LIMIT_CHARACTERS));
    }

    private static void require(boolean holds, String what) {
        if (!holds) {
            throw new BadMessageException(PeerMethod.HELLO + ": " + what);
        }
    }
}
