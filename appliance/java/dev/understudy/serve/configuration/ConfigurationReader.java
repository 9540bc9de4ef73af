package dev.understudy.serve.configuration;

import dev.understudy.data.json.JsonException;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonToken;
import dev.understudy.data.schema.JsonMembers;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.serve.configuration.DatabaseSettings.ActiveBackup;
import dev.understudy.serve.configuration.DatabaseSettings.FileKind;
import dev.understudy.serve.configuration.DatabaseSettings.InFile;
import dev.understudy.serve.configuration.DatabaseSettings.Relay;
import dev.understudy.serve.role.CommitPolicy;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Reads a configuration from JSON text (ovsdb-server(5) of the peer since its version 3.3, "--config-file"). A mistake in a remote's options
 * concerns only that remote, a misplaced restriction closes all remotes, and any other mistake refuses the whole text.
 */
public final class ConfigurationReader {
    /** The member with what only Understudy knows: Open vSwitch's server passes over members that it does not know, but not within those that it does. */
    static final String EXTENSIONS = "understudy";

    /** How deep an unknown member is searched for settings. */
    private static final int SEARCH_LIMIT_LEVELS = 3;
    private static final byte[] BYTE_ORDER_MARK = "\ufeff".getBytes(StandardCharsets.UTF_8);

    private final JsonReader reader;
    private final UnaryOperator<String> fileNames;
    private final SortedMap<String, RemoteSettings> remotes = new TreeMap<>();
    private final SortedMap<String, DatabaseSettings> databases = new TreeMap<>();
    private final SortedMap<String, PairOptions> pairs = new TreeMap<>();
    private final SettingNames settingNames;
    private final List<String> misplacedSettings = new ArrayList<>();
    private final List<String> ignored = new ArrayList<>();
    private boolean hasRemotes;
    private boolean hasDatabases;
    private SyncSettings sync = SyncSettings.NONE;
    /** A restriction that belongs to no remote, and so may be meant for any; or null. */
    private String misplaced;
    /** The line of the text at the offset {@link #counted}. */
    private int line = 1;
    private int counted;

    private ConfigurationReader(byte[] text, UnaryOperator<String> fileNames, List<String> options) {
        this.reader = new JsonReader(withoutByteOrderMark(text));
        this.fileNames = fileNames;
        this.settingNames = new SettingNames(options);
    }

    /** Some editors begin a file with a mark that says that it is UTF-8. */
    private static byte[] withoutByteOrderMark(byte[] text) {
        int length = BYTE_ORDER_MARK.length;
        return Arrays.equals(text, 0, Math.min(length, text.length), BYTE_ORDER_MARK, 0, length) ? Arrays.copyOfRange(text, length, text.length) : text;
    }

    /**
     * Reads a configuration.
     *
     * @param fileNames turns names of files as they are written into those to be used
     * @throws AdministrationException saying what is wrong
     */
    public static Configuration read(byte[] text, UnaryOperator<String> fileNames) {
        return read(text, fileNames, List.of()).configuration();
    }

    /** @param options the names of command-line options, which are misplaced in the text */
    static ParsedConfiguration read(byte[] text, UnaryOperator<String> fileNames, List<String> options) {
        return new ConfigurationReader(text, fileNames, options).read();
    }

    private ParsedConfiguration read() {
        try {
            readMembers();
        } catch (JsonException e) {
            throw new AdministrationException("not JSON: " + located(e.getMessage()), e);
        } catch (OvsdbException | AdministrationException e) {
            throw new AdministrationException(located(e.getMessage()), e);
        }
        if (!hasRemotes || !hasDatabases) {
            throw new AdministrationException("\"" + (hasRemotes ? "databases" : "remotes") + "\" is missing; add it (its value may be null)");
        }
        checkPairs();
        if (misplaced != null) {
            remotes.replaceAll((_, _) -> RemoteSettings.closed("in the configuration file, \"" + misplaced + "\" is outside the options of any remote"));
        }
        return new ParsedConfiguration(new Configuration(remotes, databases, pairs, sync.withBackup(sync.backup())), misplacedSettings, ignored);
    }

    /** Adds the line that the reader has reached, in place of an offset. */
    private String located(String message) {
        for (; counted < reader.position(); counted++) {
            line += reader.text()[counted] == '\n' ? 1 : 0;
        }
        for (; counted > reader.position(); counted--) {
            line -= reader.text()[counted - 1] == '\n' ? 1 : 0;
        }
        return message.replaceFirst(" at byte \\d+$", "") + " (line " + line + ")";
    }

    private void readMembers() {
        if (reader.peek() != JsonToken.OBJECT) {
            throw new AdministrationException("must be a JSON object");
        }
        reader.beginObject();
        while (reader.nextMember()) {
            switch (reader.name()) {
                case "remotes" -> {
                    hasRemotes = true;
                    readPart("remotes", this::readRemote);
                }
                case "databases" -> {
                    hasDatabases = true;
                    readPart("databases", this::readDatabase);
                }
                case "sync_from" -> sync = sync.withSource(string("sync_from"));
                case "sync_exclude" -> sync = sync.withExcludedTables(ExcludedTables.parse(string("sync_exclude")));
                case "sync_probe_interval" -> sync = sync.withProbeInterval(integer("sync_probe_interval"));
                case "is_backup" -> sync = sync.withBackup(reader.readBoolean());
                case "is_replica" -> sync = sync.withReplica(reader.readBoolean());
                case "is_recorder" -> sync = sync.withRecorder(reader.readBoolean());
                case EXTENSIONS -> readExtensions();
                default -> skip(reader.name());
            }
        }
        reader.expectEnd();
    }

    /** A member that contains a setting is misplaced too, whatever its own name. */
    private void skip(String member) {
        String what = located("\"" + member + "\" has no effect");
        noteRestriction(member);
        String advice = settingNames.advice(member);
        String inner = skipValue(0);
        if (advice == null && inner == null) {
            ignored.add(what);
        } else {
            misplacedSettings.add(what + "; " + (advice == null ? inner : advice));
        }
    }

    /** Returns the advice for the first of Understudy's own settings in the value, or null. */
    private String skipValue(int depth) {
        if (reader.peek() != JsonToken.OBJECT || depth == SEARCH_LIMIT_LEVELS) {
            reader.skipValue();
            return null;
        }
        List<String> advice = new ArrayList<>();
        reader.beginObject();
        while (reader.nextMember()) {
            String name = reader.name();
            advice.add(SettingNames.isOfPair(name) ? settingNames.advice(name) : null);
            advice.add(skipValue(depth + 1));
        }
        return advice.stream().filter(Objects::nonNull).findFirst().orElse(null);
    }

    private void noteRestriction(String member) {
        if (RemoteSettings.looksLikeRestriction(member)) {
            misplaced = member;
        }
    }

    private RemoteOptionsReader optionsOf(String owner, boolean forClients) {
        return new RemoteOptionsReader(forClients, (member, problem) -> {
            String what = located("configuration of " + owner + ": \"" + member + "\" " + problem);
            noteRestriction(member);
            (SettingNames.isOfPair(member) ? misplacedSettings : ignored).add(what);
        });
    }

    private String string(String member) {
        if (reader.peek() != JsonToken.STRING) {
            throw new AdministrationException("\"" + member + "\" must be a string");
        }
        return reader.readString();
    }

    private int integer(String member) {
        long value = reader.readLong();
        if (value != (int) value) {
            throw new AdministrationException("\"" + member + "\" is out of range; use a number from 0 to " + Integer.MAX_VALUE);
        }
        return (int) value;
    }

    /** What reads the value of one member whose name is told. */
    private interface MemberReader {
        void read(String name);
    }

    /** A mistake in it is told in words that scripts look for, with ours after them. */
    private void readPart(String member, MemberReader each) {
        try {
            readEach(member, each);
        } catch (AdministrationException | OvsdbException e) {
            throw new AdministrationException("failed to parse '" + member + "': " + e.getMessage(), e);
        }
    }

    private void readEach(String member, MemberReader each) {
        switch (reader.peek()) {
            case NULL -> reader.readNull();
            case OBJECT -> {
                reader.beginObject();
                while (reader.nextMember()) {
                    each.read(reader.name());
                }
            }
            default -> throw new AdministrationException("\"" + member + "\" must be an object or null");
        }
    }

    private void readRemote(String target) {
        if (RemoteSettings.looksLikeRestriction(target)) {
            skip(target);
            return;
        }
        RemoteOptionsReader options = optionsOf("remote \"" + target + "\"", true);
        options.read(reader);
        remotes.merge(target, options.settings(), ConfigurationReader::repeated);
    }

    /** The last entry of a remote counts, as in Open vSwitch, unless that would drop a restriction. */
    private static RemoteSettings repeated(RemoteSettings first, RemoteSettings last) {
        if (first.fault() != null) {
            return first;
        }
        boolean keepsRestrictions = (!first.readOnly() || last.readOnly()) && (first.role().isEmpty() || first.role().equals(last.role()));
        return keepsRestrictions || last.fault() != null ? last
                : RemoteSettings.closed("in the configuration file, it is listed twice, with different restrictions");
    }

    private void readDatabase(String name) {
        if (reader.peek() == JsonToken.NULL) {
            reader.readNull();
            databases.put(fileNames.apply(name), InFile.ANY);
            return;
        }
        JsonMembers members = new JsonMembers(reader, "configuration of database \"" + name + "\"");
        String model = members.find("service-model", JsonToken.STRING) ? reader.readString() : null;
        DatabaseSettings settings = switch (model) {
            case null -> InFile.ANY;
            case "standalone" -> new InFile(FileKind.STANDALONE);
            case "clustered" -> new InFile(FileKind.CLUSTERED);
            case "active-backup" -> readActiveBackup(name, members);
            case "relay" -> {
                members.require("source", JsonToken.OBJECT);
                yield new Relay(readSource(name));
            }
            default -> throw new AdministrationException("Unrecognized database service model: \"" + model + "\" of database \"" + name + "\"");
        };
        members.finish();
        databases.put(settings instanceof Relay ? name : fileNames.apply(name), settings);
    }

    private void readExtensions() {
        readEach(EXTENSIONS, member -> {
            if (!member.equals("databases")) {
                throw new AdministrationException("\"" + EXTENSIONS + "\" has an unknown member \"" + member + "\"");
            }
            readEach(EXTENSIONS + "\" member \"databases", this::readPair);
        });
    }

    private void readPair(String name) {
        JsonMembers members = new JsonMembers(reader, "configuration of Understudy for database \"" + name + "\"");
        Long lag = members.find("maximum-lag", JsonToken.NUMBER) ? (Long) reader.readLong() : null;
        CommitPolicy policy = members.find("commit-policy", JsonToken.STRING)
                ? parse("commit-policy", name, reader.readString(), text -> CommitPolicies.parse(text, lag)) : null;
        if (lag != null && (lag <= 0 || !(policy instanceof CommitPolicy.Async))) {
            throw new AdministrationException("\"maximum-lag\" of database \"" + name + "\": must be 1 or more, and requires \"commit-policy\": \"async\"");
        }
        PairModel model = members.find("pair-model", JsonToken.STRING)
                ? parse("pair-model", name, reader.readString(), PairModel::parse) : null;
        boolean replica = members.find("replica", JsonToken.BOOLEAN) && reader.readBoolean();
        members.finish();
        pairs.put(fileNames.apply(name), new PairOptions(policy, model, replica));
    }

    private static <T> T parse(String member, String database, String text, Function<String, T> parser) {
        try {
            return parser.apply(text);
        } catch (AdministrationException e) {
            throw new AdministrationException("\"" + member + "\" of database \"" + database + "\": \"" + text + "\": " + e.getMessage(), e);
        }
    }

    /** What is said of a pair must be said of a database in a file that is there. */
    private void checkPairs() {
        for (String name : pairs.keySet()) {
            DatabaseSettings settings = databases.get(name);
            if (settings == null || settings instanceof Relay) {
                throw new AdministrationException("\"" + EXTENSIONS + "\" refers to \"" + name + "\", which is not a database file listed in \"databases\"");
            }
        }
    }

    private ActiveBackup readActiveBackup(String name, JsonMembers members) {
        members.require("backup", JsonToken.BOOLEAN);
        boolean backup = reader.readBoolean();
        SourceSettings source = members.find("source", JsonToken.OBJECT) ? readSource(name) : null;
        if (backup && source == null) {
            throw members.error("a backup needs a 'source'.");
        }
        List<String> excluded = members.find("exclude-tables", JsonToken.ARRAY) ? readStrings(members) : List.of();
        return new ActiveBackup(source, backup, excluded);
    }

    private List<String> readStrings(JsonMembers members) {
        List<String> strings = new ArrayList<>();
        reader.beginArray();
        while (reader.nextElement()) {
            if (reader.peek() != JsonToken.STRING) {
                throw members.typeMismatch("exclude-tables");
            }
            strings.add(reader.readString());
        }
        return List.copyOf(strings);
    }

    private SourceSettings readSource(String database) {
        SourceSettings source = null;
        boolean several = false;
        reader.beginObject();
        while (reader.nextMember()) {
            several = source != null;
            String target = reader.name();
            RemoteOptionsReader options = optionsOf("source \"" + target + "\" of database \"" + database + "\"", false);
            options.read(reader);
            source = new SourceSettings(target, options.connection());
        }
        if (source == null || several) {
            throw new AdministrationException("the \"source\" of database \"" + database + "\" must contain exactly one remote");
        }
        return source;
    }
}
