package dev.understudy.pair.peering;

import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonToken;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.net.wire.BadMessageException;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.ServerId;
import dev.understudy.store.record.Position;
import java.util.Map;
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
 * @param partners the fingerprints of the other servers that it knows; optional, because version 1.0.0 sends none
 * @param databases what it has, by name
 */
record Hello(long protocol, ServerId server, String instance, String key, String fingerprint, Map<ServerId, String> partners,
        Map<String, Described> databases) {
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
    record Described(Position position, String schema, String version, Epoch epoch, String role, String refusal) {
        /** The role of one that takes a copy of another in the place of its own, whatever that is. */
        static final String REPLACING = "replacing";
        /** The role of one that follows another row by row, and whose records nobody can share. */
        static final String MIRROR = "mirror";
        /** The role of one that takes writes and that nobody follows yet. */
        static final String STANDALONE = "standalone";
        private static final String ACTIVE = "active";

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
        out.beginObject().name("protocol").value(protocol).name("server").value(server.name()).name("instance").value(instance);
        if (key != null) {
            out.name("key").value(key);
        }
        if (fingerprint != null) {
            out.name("fingerprint").value(fingerprint);
        }
        out.name("partners").beginObject();
        partners.forEach((partner, itsFingerprint) -> out.name(partner.name()).value(itsFingerprint));
        out.endObject().name("databases").beginObject();
        databases.forEach((name, described) -> {
            out.name(name).beginObject();
            MessageWriter.position(out.name("position"), described.position());
            out.name("schema").value(described.schema()).name("version").value(described.version());
            MessageWriter.epoch(out.name("epoch"), described.epoch());
            out.name("role").value(described.role());
            if (described.refusal() != null) {
                out.name("refusal").value(described.refusal());
            }
            out.endObject();
        });
        out.endObject().endObject();
    }

    /** Reads what {@link #write} writes, and what later protocols add to it. */
    static Hello read(JsonReader reader) {
        long protocol = 0;
        String server = null;
        String instance = "";
        String key = null;
        String fingerprint = null;
        Map<ServerId, String> partners = new TreeMap<>();
        Map<String, Described> databases = new TreeMap<>();
        require(reader.peek() == JsonToken.OBJECT, "object expected");
        reader.beginObject();
        while (reader.nextMember()) {
            switch (reader.name()) {
                case "protocol" -> protocol = reader.readLong();
                case "server" -> server = string(reader);
                case "instance" -> instance = string(reader);
                case "key" -> key = string(reader);
                case "fingerprint" -> fingerprint = string(reader);
                case "partners" -> readPartners(reader, partners);
                case "databases" -> readDatabases(reader, databases);
                default -> reader.skipValue();
            }
        }
        require(protocol > 0 && server != null, "protocol or server is missing");
        require(ServerId.isValid(server), "the server's name is not valid");
        return new Hello(protocol, new ServerId(server), instance, key, fingerprint, partners, databases);
    }

    private static void readPartners(JsonReader reader, Map<ServerId, String> partners) {
        require(reader.peek() == JsonToken.OBJECT, "object expected");
        reader.beginObject();
        while (reader.nextMember()) {
            require(partners.size() < MessageLimits.PEERS, "more than " + MessageLimits.PEERS + " partners");
            partners.put(new ServerId(reader.name()), string(reader));
        }
    }

    private static void readDatabases(JsonReader reader, Map<String, Described> databases) {
        require(reader.peek() == JsonToken.OBJECT, "object expected");
        reader.beginObject();
        while (reader.nextMember()) {
            require(databases.size() < MessageLimits.HELLO_DATABASES, "more than " + MessageLimits.HELLO_DATABASES + " databases");
            databases.put(reader.name(), readDescribed(reader));
        }
    }

    private static Described readDescribed(JsonReader reader) {
        Position position = null;
        String schema = null;
        String version = "";
        Epoch epoch = Epoch.NONE;
        String role = "";
        String refusal = null;
        require(reader.peek() == JsonToken.OBJECT, "object expected");
        reader.beginObject();
        while (reader.nextMember()) {
            switch (reader.name()) {
                case "position" -> position = MessageReader.positionHere(reader);
                case "schema" -> schema = string(reader);
                case "version" -> version = string(reader);
                case "epoch" -> epoch = MessageReader.epochHere(reader);
                case "role" -> role = string(reader);
                case "refusal" -> refusal = string(reader);
                default -> reader.skipValue();
            }
        }
        require(position != null && schema != null, "position or schema is missing");
        require(role.matches("[a-z]{0,32}"), "the role is not a word");
        return new Described(position, schema, version, epoch, role, refusal);
    }

    private static String string(JsonReader reader) {
        require(reader.peek() == JsonToken.STRING, "string expected");
        String text = reader.readString();
        return text.substring(0, Math.min(text.length(), TEXT_LIMIT_CHARACTERS));
    }

    private static void require(boolean holds, String what) {
        if (!holds) {
            throw new BadMessageException(PeerMethod.HELLO + ": " + what);
        }
    }
}
