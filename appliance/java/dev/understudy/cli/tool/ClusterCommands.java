package dev.understudy.cli.tool;

import dev.understudy.cli.Command;
import dev.understudy.cli.FatalException;
import dev.understudy.cli.Option;
import dev.understudy.cli.SchemaFile;
import dev.understudy.cluster.file.ClusterCreator;
import dev.understudy.cluster.file.ClusterHeader;
import dev.understudy.cluster.file.ClusterLog;
import dev.understudy.cluster.file.ClusterReader;
import dev.understudy.cluster.file.MemberSummary;
import dev.understudy.cluster.file.StandaloneExtract;
import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.json.JsonException;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonToken;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.ErrorTag;
import dev.understudy.data.schema.Identifier;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.store.disk.FileLocks;
import dev.understudy.store.disk.IoErrors;
import dev.understudy.store.record.EphemeralColumns;
import dev.understudy.store.record.FileKind;
import dev.understudy.store.record.RecordFile;
import dev.understudy.store.storage.DatabaseFile;
import dev.understudy.store.storage.FileOptions;
import dev.understudy.store.storage.LoggedDatabase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The commands about clusters: the files with which servers begin and join one, the ids in them, and the way back to a standalone file. */
final class ClusterCommands {
    private static final String HEADER_HINT = "; give a file with the output of \"ovsdb-tool db-raft-header DB\" for this member's old database file";
    private static final Logger LOG = LoggerFactory.getLogger("ovsdb");
    private static final int ELECTION_TIMER_MIN_MS = 100;
    private static final int ELECTION_TIMER_MAX_MS = 600_000;
    /** More entries than the other members of a cluster can have had beyond those of one file. */
    private static final long INDEX_LEAP = 1_000_000_000;
    /** Room for leading zeros. */
    private static final int ELECTION_TIMER_LIMIT_DIGITS = 9;

    private final ToolEnvironment surroundings;
    private long electionTimerMs;
    private UuidAtom clusterId;
    private UuidAtom serverId;

    ClusterCommands(ToolEnvironment surroundings) {
        this.surroundings = surroundings;
    }

    /** {@code --election-timer}: in ms, for a new cluster. */
    Option electionTimer() {
        return Option.required("election-timer", value -> electionTimerMs = parseTimer(value));
    }

    private static long parseTimer(String value) {
        boolean decimal = !value.isEmpty() && value.length() <= ELECTION_TIMER_LIMIT_DIGITS && value.chars().allMatch(c -> c >= '0' && c <= '9');
        long timer = decimal ? Long.parseLong(value) : 0;
        if (timer < ELECTION_TIMER_MIN_MS || timer > ELECTION_TIMER_MAX_MS) {
            throw new OvsdbException(ErrorTag.OVSDB_ERROR,
                    "election timer must be between " + ELECTION_TIMER_MIN_MS + " and " + ELECTION_TIMER_MAX_MS + ", in msec.");
        }
        return timer;
    }

    /** {@code --cid}: which cluster to join. */
    Option clusterId() {
        return Option.required("cid", value -> clusterId = parseId(value));
    }

    /** {@code --sid}: the id of the server that joins. */
    Option serverId() {
        return Option.required("sid", value -> serverId = parseId(value));
    }

    private static UuidAtom parseId(String value) {
        UuidAtom id = UuidAtom.parse(value);
        if (id == null || id.equals(UuidAtom.ZERO)) {
            throw new FatalException(value + ": not a valid UUID");
        }
        return id;
    }

    Command create() {
        return new Command("create-cluster", "db contents local", 3, 3, arguments -> {
            Path contents = Path.of(arguments.get(1));
            FileKind kind = kindOf(contents);
            if (kind == FileKind.STANDALONE) {
                createFrom(contents, arguments);
            } else if (kind == FileKind.CLUSTERED) {
                createFromCluster(contents, arguments, false);
            } else {
                DatabaseSchema schema = readSchema(contents);
                create(arguments, schema, EphemeralColumns.of(schema), null, 0);
            }
            return 0;
        });
    }

    private void createFrom(Path standalone, List<String> arguments) {
        FileOptions options = FileOptions.readOnly(surroundings.uuids()).on(surroundings.disk());
        try (DatabaseFile file = DatabaseFile.openWhole(standalone, options)) {
            DatabaseSchema schema = file.database().schema();
            create(arguments, schema, EphemeralColumns.of(schema), file.database().snapshot(), 0);
        }
    }

    /** Begins another cluster with what a server of one has. */
    private void createFromCluster(Path clustered, List<String> arguments, boolean mayBeDamaged) {
        Path directory = null;
        try {
            directory = Files.createTempDirectory("ovsdb-tool");
            Path standalone = directory.resolve("standalone.db");
            long reachedIndex = extract(clustered, standalone, mayBeDamaged);
            LoggedDatabase log = LoggedDatabase.read(standalone, surroundings.uuids(), null);
            create(arguments, log.database().schema(), log.ephemeral(), log.database().snapshot(), reachedIndex + INDEX_LEAP);
        } catch (IOException e) {
            throw IoErrors.of(directory == null ? System.getProperty("java.io.tmpdir") + ": cannot create a temporary directory in TMPDIR"
                    : clustered + ": cannot copy the database into the new cluster", e);
        } finally {
            delete(directory);
        }
    }

    private static void delete(Path directory) {
        if (directory != null) {
            try (Stream<Path> files = Files.walk(directory)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            } catch (IOException e) {
                LOG.warn("cannot delete the temporary directory {}: {}; this does not affect the result; delete it by hand", directory, IoErrors.reason(e));
            }
        }
    }

    /** What a file says that it is; null when it is no database, but perhaps a schema. */
    private static FileKind kindOf(Path contents) {
        try (RecordFile file = RecordFile.open(contents, EnumSet.allOf(FileKind.class))) {
            return file.kind();
        } catch (OvsdbException e) {
            if (isNoLog(contents, e)) {
                return null;
            }
            throw e;
        }
    }

    private static boolean isNoLog(Path contents, OvsdbException e) {
        return e.getMessage().equals(noLog(contents).getMessage());
    }

    private static OvsdbException noLog(Path contents) {
        return new OvsdbException(ErrorTag.OVSDB_ERROR, contents + ": unexpected file format");
    }

    private static DatabaseSchema readSchema(Path contents) {
        try {
            return SchemaFile.read(contents);
        } catch (FatalException e) {
            throw noLog(contents);
        }
    }

    private void create(List<String> arguments, DatabaseSchema schema, EphemeralColumns ephemeral, DatabaseSnapshot rows, long reachedIndex) {
        String contents = arguments.get(1);
        ClusterCreator.Contents data = rows == null ? null
                : new ClusterCreator.Contents(rows, "created from " + contents, surroundings.clock().millis(), reachedIndex);
        creator().create(Path.of(arguments.getFirst()), SchemaFile.lasting(schema, Path.of(contents)), ephemeral, data, arguments.get(2), electionTimerMs);
    }

    private ClusterCreator creator() {
        return new ClusterCreator(surroundings.locks(), surroundings.disk(), surroundings.uuids());
    }

    Command join() {
        return new Command("join-cluster", "db name local remote...", 4, Command.ANY, arguments -> {
            String name = arguments.get(1);
            if (!Identifier.isValid(name)) {
                throw new FatalException(name + ": not a valid schema name (use \"schema-name\" command to find the correct name)");
            }
            creator().join(Path.of(arguments.getFirst()), name, arguments.get(2), arguments.subList(3, arguments.size()), clusterId, serverId);
            return 0;
        });
    }

    Command clusterIdOf() {
        return question("db-cid", file -> header -> {
            if (header.clusterId() == null) {
                surroundings.out().flush();
                System.err.println(file + ": cluster ID not yet known");
                return InfoCommands.NO;
            }
            return surroundings.print(header.clusterId().toString());
        });
    }

    Command serverIdOf() {
        return question("db-sid", file -> header -> surroundings.print(header.serverId().toString()));
    }

    Command localAddressOf() {
        return question("db-local-address", file -> header -> surroundings.print(header.localAddress()));
    }

    /** kube-ovn saves this, and passes it to {@link #rejoin} when the file is lost. */
    Command raftHeader() {
        return question("db-raft-header", file -> header -> {
            JsonWriter text = new JsonWriter().beginObject();
            if (header.clusterId() != null) {
                text.name("cluster_id").value(header.clusterId().toString());
            }
            text.name("local_address").value(header.localAddress()).name("name").value(header.name()).name("server_id").value(header.serverId().toString());
            return surroundings.print(text.endObject().toString());
        });
    }

    Command rejoin() {
        return new Command("rejoin-cluster", "db header local remote...", 4, Command.ANY, arguments -> {
            Map<String, String> header = readHeader(arguments.get(1));
            if (!header.containsKey("server_id") || !Identifier.isValid(header.getOrDefault("name", ""))) {
                throw new FatalException(arguments.get(1) + ": the header lacks a server id or database name" + HEADER_HINT);
            }
            creator().join(Path.of(arguments.getFirst()), header.get("name"), arguments.get(2), arguments.subList(3, arguments.size()),
                    header.containsKey("cluster_id") ? parseId(header.get("cluster_id")) : null, parseId(header.get("server_id")));
            return 0;
        });
    }

    /** The strings in a JSON object. */
    private static Map<String, String> readHeader(String file) {
        Map<String, String> strings = new HashMap<>();
        try {
            JsonReader reader = new JsonReader(Files.readAllBytes(Path.of(file)));
            reader.beginObject();
            while (reader.nextMember()) {
                String name = reader.name();
                if (reader.peek() == JsonToken.STRING) {
                    strings.put(name, reader.readString());
                } else {
                    reader.skipValue();
                }
            }
        } catch (IOException e) {
            throw IoErrors.of(file + ": open failed", e);
        } catch (JsonException e) {
            throw new FatalException(file + ": the header is not a JSON object (" + e.getMessage() + ")" + HEADER_HINT);
        }
        return strings;
    }

    private interface Question {
        ToIntFunction<ClusterHeader> about(String file);
    }

    private static Command question(String name, Question question) {
        return new Command(name, "db", 1, 1, arguments -> {
            String path = arguments.getFirst();
            return question.about(path).applyAsInt(headerOf(path));
        });
    }

    static ClusterHeader headerOf(String path) {
        try (RecordFile file = RecordFile.open(Path.of(path), EnumSet.allOf(FileKind.class))) {
            if (file.kind() != FileKind.CLUSTERED) {
                throw new FatalException(path + ": not a clustered database");
            }
            file.next();
            return ClusterReader.header(file);
        }
    }

    Command recover() {
        return new Command("recover-cluster", "db", 1, 1, arguments -> {
            recover(arguments.getFirst());
            return 0;
        });
    }

    /** Begins another cluster with what a server has, in the place of the one that has lost its majority. */
    private void recover(String name) {
        try {
            Path file = Path.of(name).toRealPath();
            try (FileLocks.Held _ = surroundings.locks().lock(file, name)) {
                ClusterHeader header = headerOf(name);
                Path last = file.resolveSibling(file.getFileName() + ".lost");
                Path next = file.resolveSibling(file.getFileName() + ".recovered");
                if (Files.exists(last)) {
                    throw new FatalException(last + ": remains from an earlier recovery and may still be needed; move it elsewhere, then retry");
                }
                if (electionTimerMs == 0) {
                    electionTimerMs = MemberSummary.read(file).identity().electionTimerMs();
                }
                Files.deleteIfExists(next);
                createFromCluster(file, List.of(next.toString(), name, header.localAddress()), true);
                surroundings.disk().replace(file, next, last);
                Files.deleteIfExists(FileLocks.lockFile(next));
                LOG.warn("{}: created a new cluster from this member's data; writes that only other members had are lost. Do not start them with their "
                        + "old files: a majority of them would revive the old cluster. This member's old data is saved in {}", name, last);
            }
        } catch (IOException e) {
            throw IoErrors.of(name + ": cannot create a new cluster from this member", e);
        }
    }

    Command toStandalone() {
        return new Command("cluster-to-standalone", "db clusterdb", 2, 2, arguments -> {
            Path source = Path.of(arguments.get(1));
            try (RecordFile file = RecordFile.open(source, EnumSet.allOf(FileKind.class))) {
                if (file.kind() != FileKind.CLUSTERED) {
                    throw new FatalException("Database is not clustered db.");
                }
            }
            extract(source, Path.of(arguments.getFirst()), false);
            return 0;
        });
    }

    /**
     * Writes a standalone file, and returns the last index of the log. A record at the end of one of Understudy's files may be incomplete, since the server may
     * be writing it.
     *
     * @param mayBeDamaged whether what precedes any damage will do
     */
    private long extract(Path clustered, Path standalone, boolean mayBeDamaged) {
        try (ReadableLog readable = ReadableLog.of(clustered); RecordFile file = RecordFile.open(readable.path(), EnumSet.of(FileKind.CLUSTERED))) {
            ClusterLog log = ClusterLog.read(file);
            if (log.failure() != null && mayBeDamaged) {
                LOG.warn("{}; ignoring the rest of the file, so the recovered database may lack recent writes"
                        + "; if another member has an intact file, do not start this one, and run recover-cluster there instead", log.failure().getMessage());
            } else if (log.failure() != null && !(log.isTorn() && log.ownTerm() >= 0)) {
                throw log.failure();
            }
            new StandaloneExtract(surroundings.locks(), surroundings.disk(), surroundings.uuids())
                    .write(readable.path(), file, log, Long.MAX_VALUE, standalone, surroundings.clock().millis());
            return log.lines().getLast().index();
        }
    }
}
