package dev.understudy.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.serve.timeline.Request;
import dev.understudy.serve.timeline.Timeline;
import dev.understudy.store.archive.Archive;
import dev.understudy.store.archive.ArchivedTransaction;
import dev.understudy.support.DatabaseFile;
import dev.understudy.support.Json;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A running recorder, and the states of its archive. Open vSwitch's own tool says which states its source had. */
record Recorded(ServerProcess server, Path file) implements AutoCloseable {
    static final Duration LIMIT = Duration.ofSeconds(90);

    static Recorded start(Path file, String remotes) {
        return new Recorded(plan(file, remotes).start(), file);
    }

    static ServerProcess.Plan plan(Path file, String remotes) {
        return ServerProcess.plan(ServerKind.OURS, file.getParent()).name("recorder").database(file).option("--follow=" + remotes);
    }

    /** Runs one of the {@code understudy} commands, without a JVM for it. */
    Program.Outcome run(String command, String... arguments) {
        return Program.of(ServerKind.PEER.appctl(), "-t", server.control().toString(), "understudy/" + command).with(arguments).limit(LIMIT).run();
    }

    String ask(String command, String... arguments) {
        return run(command, arguments).expectSuccess();
    }

    /** Returns the error message. */
    String refusal(String command, String... arguments) {
        Program.Outcome outcome = run(command, arguments);
        assertNotEquals(0, outcome.status(), outcome::toString);
        return outcome.err();
    }

    void awaitStatus(String text) {
        Waiting.until(LIMIT, () -> ask("status").contains(text), () -> ask("status") + server.tail());
    }

    /** The id of the last transaction whose entry in the log has a text. Waits for one. */
    String idOf(String text) {
        Waiting.until(LIMIT, () -> run("log", "--limit=1000").out().contains(text), () -> run("log").toString());
        String log = ask("log", "--limit=1000");
        return Pattern.compile("  ([0-9a-f]{12})  ").matcher(log.substring(0, log.lastIndexOf(text))).results().toList().getLast().group(1);
    }

    void awaitEqual(ServerProcess source, String database) {
        Waiting.until(LIMIT, () -> dump(source, database).equals(dump(server, database)), server::tail);
    }

    private static List<String> dump(ServerProcess server, String database) {
        return Program.of(ServerKind.PEER.client(), "--format=csv", "dump", server.remote(), database).run().out().lines().sorted().toList();
    }

    /**
     * Checks that the archive's first state, and that after each transaction, is one of the source's, in their order. A cluster must have had it
     * under that id.
     *
     * @param source a database file that was never compacted
     * @return the number of transactions
     */
    int requireStatesOf(Path source) throws IOException {
        ask("verify");
        Archive archive = Archive.open(archive());
        List<String> ids = IntStream.range(0, archive.segments().size()).boxed().flatMap(archive::transactions).map(ArchivedTransaction::id).toList();
        List<String> records = records(source);
        boolean isClustered = records.getFirst().startsWith("OVSDB CLUSTER");
        int count = 1;
        for (String id : Stream.concat(Stream.of(ids.getFirst() + "^"), ids.stream()).toList()) {
            Set<String> rows = rows(restore(id));
            boolean hasId = isClustered && !id.endsWith("^");
            while (hasId ? !field(records.get(count - 1), "eid").replace("-", "").startsWith(id) : !rows.equals(rows(records.subList(0, count)))) {
                assertTrue(++count <= records.size(), "the source never had the state of " + id);
            }
            assertEquals(rows(records.subList(0, count)), rows, id);
        }
        return ids.size();
    }

    private Path archive() {
        return file.resolveSibling(file.getFileName() + ".archive");
    }

    /** Returns a file with a state of the archive. The next call replaces it. */
    Path restore(String moment) throws IOException {
        Path restored = file.resolveSibling("restored.db");
        Files.deleteIfExists(restored);
        Timeline.of(archive()).restore(new Request(Request.Kind.RESTORE, List.of("--to=" + moment)), restored);
        return restored;
    }

    /** Of a cluster's file, the header and the entries that no later leader has replaced. */
    private static List<String> records(Path source) throws IOException {
        List<String> lines = Files.readAllLines(source);
        NavigableMap<Long, String> records = new TreeMap<>();
        for (int line = 0; line + 1 < lines.size(); line += 2) {
            String record = lines.get(line) + "\n" + lines.get(line + 1) + "\n";
            String index = line == 0 || !record.startsWith("OVSDB CLUSTER") ? String.valueOf(line) : field(record, "index");
            if (!index.isEmpty()) {
                records.tailMap(Long.valueOf(index)).clear();
                records.put(Long.valueOf(index), record);
            }
        }
        return List.copyOf(records.values());
    }

    private static String field(String record, String name) {
        return Json.parse(record.substring(record.indexOf('\n'))).path(name).asText();
    }

    private Set<String> rows(List<String> records) throws IOException {
        List<String> standalone = records.getFirst().startsWith("OVSDB CLUSTER") ? standalone(records) : records;
        return rows(Files.writeString(file.resolveSibling("prefix.db"), String.join("", standalone)));
    }

    /** Open vSwitch 3.1's cluster-to-standalone fails after a conversion. A conversion without data must only add columns. */
    private static List<String> standalone(List<String> entries) {
        List<JsonNode> records = new ArrayList<>(List.of(Json.NODES.nullNode()));
        for (String entry : entries) {
            JsonNode all = Json.parse(entry.substring(entry.indexOf('\n')));
            JsonNode data = all.has("prev_data") ? all.get("prev_data") : all.path("data");
            if (data.path(0).isObject()) {
                records.set(0, data.get(0));
                records.subList(data.path(1).isObject() ? 1 : records.size(), records.size()).clear();
            }
            if (data.path(1).isObject()) {
                records.add(data.get(1));
            }
        }
        return records.stream().map(record -> DatabaseFile.record(record.toString().replace("'", "\\u0027"))).toList();
    }

    private static Set<String> rows(Path database) throws IOException {
        JsonNode schema = Json.parse(Files.readAllLines(database).get(1));
        String selects = schema.get("tables").propertyStream().map(table -> ",{\"op\":\"select\",\"where\":[],\"table\":\"" + table.getKey() + "\"}")
                .collect(Collectors.joining());
        JsonNode tables = Json.parse(Program.of(ServerKind.PEER.tool(), "query", database.toString(), "[" + schema.get("name") + selects + "]").output());
        return tables.valueStream().flatMap(table -> table.get("rows").valueStream()).map(row -> {
            Map<String, Object> columns = new TreeMap<>(Json.map(Json.untyped(row.toString())));
            columns.remove("_version");
            return columns.toString();
        }).collect(Collectors.toSet());
    }

    @Override
    public void close() {
        server.close();
    }
}
