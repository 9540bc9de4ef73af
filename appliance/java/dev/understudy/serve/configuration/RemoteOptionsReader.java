package dev.understudy.serve.configuration;

import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonToken;
import java.util.HashSet;
import java.util.Set;
import java.util.function.BiConsumer;

/** Reads the options of one remote. A mistake that may hide a restriction is a {@linkplain RemoteSettings#fault fault}; any other is reported and ignored. */
final class RemoteOptionsReader {
    static final Set<String> CONNECTION_OPTIONS = Set.of("max-backoff", "inactivity-probe", "dscp");

    private static final int DSCP_LIMIT = 63;
    private static final String IN_FILE = "in the configuration file, ";
    private static final String NO_OBJECT = "its options must be an object or null";

    private final boolean forClients;
    private final BiConsumer<String, String> ignored;
    private final Set<String> restrictions = new HashSet<>();
    private Integer maxBackoffMs;
    private Integer probeIntervalMs;
    private Integer dscp;
    private boolean readOnly;
    private String role = "";
    private String fault;

    /**
     * Makes a reader that has read nothing.
     *
     * @param forClients whether the remote brings clients, for which there are more options
     * @param ignored is given the name of each member that has no effect, and the reason
     */
    RemoteOptionsReader(boolean forClients, BiConsumer<String, String> ignored) {
        this.forClients = forClients;
        this.ignored = ignored;
    }

    /** Reads the options, an object or null. */
    void read(JsonReader reader) {
        if (reader.peek() == JsonToken.NULL) {
            reader.readNull();
        } else if (forClients && reader.peek() == JsonToken.STRING) {
            String saved = reader.readString(); // A server saves a remote that it keeps closed as the reason for that.
            fault = saved.startsWith(IN_FILE) ? saved.substring(IN_FILE.length()) : NO_OBJECT;
        } else if (reader.peek() != JsonToken.OBJECT) {
            if (forClients) {
                fault = NO_OBJECT;
            } else {
                ignored.accept("options", "must be an object or null; using the defaults");
            }
            reader.skipValue();
        } else {
            reader.beginObject();
            while (reader.nextMember()) {
                readMember(reader, reader.name());
            }
        }
    }

    private void readMember(JsonReader reader, String name) {
        if (name.equals("max-backoff")) {
            maxBackoffMs = integer(reader, name, Integer.MAX_VALUE, maxBackoffMs);
        } else if (name.equals("inactivity-probe")) {
            probeIntervalMs = integer(reader, name, Integer.MAX_VALUE, probeIntervalMs);
        } else if (name.equals("dscp")) {
            dscp = integer(reader, name, DSCP_LIMIT, dscp);
        } else if (forClients && !CONNECTION_OPTIONS.contains(name.replace('_', '-'))) {
            readRestriction(reader, name);
        } else {
            passOver(reader, name, "is not a known option; ignoring it; " + options());
        }
    }

    /** An unknown member may be a misspelled restriction. */
    private void readRestriction(JsonReader reader, String name) {
        if (!restrictions.add(name)) {
            refuse(reader, name, "is given twice");
        } else if (name.equals("read-only") && reader.peek() == JsonToken.BOOLEAN) {
            readOnly = reader.readBoolean();
        } else if (name.equals("role") && reader.peek() == JsonToken.STRING) {
            role = reader.readString();
        } else {
            refuse(reader, name, switch (name) {
                case "read-only" -> "must be true or false, without quotation marks";
                case "role" -> "must be a string";
                default -> "is not a known option (" + options() + ")";
            });
        }
    }

    private String options() {
        return "the options are " + (forClients ? "read-only, role, " : "") + "max-backoff, inactivity-probe and dscp";
    }

    private void refuse(JsonReader reader, String name, String problem) {
        fault = "\"" + name + "\" " + problem;
        reader.skipValue();
    }

    private Integer integer(JsonReader reader, String name, int limit, Integer otherwise) {
        if (reader.peek() != JsonToken.NUMBER) {
            passOver(reader, name, "must be an integer; using the default");
            return otherwise;
        }
        boolean isInteger = reader.readNumber();
        if (isInteger && reader.longValue() >= 0 && reader.longValue() <= limit) {
            return (int) reader.longValue();
        }
        ignored.accept(name, "must be an integer in the range 0 to " + limit + "; using the default");
        return otherwise;
    }

    private void passOver(JsonReader reader, String name, String problem) {
        ignored.accept(name, problem);
        reader.skipValue();
    }

    ConnectionSettings connection() {
        return new ConnectionSettings(maxBackoffMs, probeIntervalMs, dscp);
    }

    RemoteSettings settings() {
        return fault == null ? new RemoteSettings(connection(), readOnly, role) : RemoteSettings.closed(IN_FILE + fault);
    }
}
