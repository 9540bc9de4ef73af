package dev.understudy.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.support.EmbeddedServers;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * What earlier builds left on disk opens whole, with the roles that the servers had. The examples of each format version are made by
 * {@code src/test/bin/store-examples}; docs/architecture.md lists the versions.
 */
@EmbeddedServers
class StoredExamplesTest {
    private static final Path EXAMPLES = Path.of("src/test/resources/stored").toAbsolutePath();
    private static final String UNDERSTUDY = Path.of("appliance/bin/understudy").toAbsolutePath().toString();
    private static final String SELECT = "{'op':'select','table':'Actor','where':[],'columns':['name']}";
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final String MEMBERS = "--group=a=127.83.0.1:7800,b=127.83.0.2:7800,w=127.83.0.3:7800";

    @TempDir
    Path directory;

    private static List<Path> versionsWith(String file) throws IOException {
        try (Stream<Path> versions = Files.list(EXAMPLES)) {
            return versions.filter(version -> Files.exists(version.resolve(file))).sorted().toList();
        }
    }

    static List<Path> versions() throws IOException {
        return versionsWith("standalone.tgz");
    }

    /** Archives have versions of their own. */
    static List<Path> versionsWithArchives() throws IOException {
        return versionsWith("archive.tgz");
    }

    static List<Path> versionsWithRecorders() throws IOException {
        return versionsWith("recorder.tgz");
    }

    /** Users write these files, so {@code store-examples} makes none. */
    static List<Path> versionsWithConfigurations() throws IOException {
        return versions().stream().filter(version -> Files.exists(version.resolve("configuration.json"))).toList();
    }

    private void unpack(Path version, String name) {
        Program.of("tar", "-xzf", version.resolve(name + ".tgz").toString()).in(directory).run().expectSuccess();
    }

    /** Self-repair would hide a file that does not open. */
    private ServerProcess serve(String name, String database, String... options) {
        return ServerProcess.plan(ServerKind.underTest(), directory).name(name).database(directory.resolve(database)).options(List.of(options))
                .option("--no-self-repair").start();
    }

    /** A member that is still starting returns an error or disconnects. The result is then only a text, and the caller may try again. */
    private static JsonNode transact(ServerProcess server, String operation) {
        try (JsonRpcClient client = server.connect()) {
            return client.transact("['Theatre'," + operation + "]").get(0);
        } catch (AssertionError | UncheckedIOException unavailable) {
            return Json.text(unavailable.toString());
        }
    }

    /** The actors whom a server shows: each names the write that made it. */
    private static Set<String> actors(ServerProcess server) {
        return names(transact(server, SELECT));
    }

    private Set<String> actorsInFile(String file) {
        String query = ("['Theatre'," + SELECT + "]").replace('\'', '"');
        return names(Json.parse(Program.of(ServerKind.PEER.tool(), "query", file, query).in(directory).output()).get(0));
    }

    private static Set<String> names(JsonNode result) {
        Set<String> names = new TreeSet<>();
        JsonNode rows = result.get("rows");
        if (rows != null) {
            rows.forEach(row -> names.add(row.get("name").asText()));
        }
        return names;
    }

    private static void awaitActors(ServerProcess server, Set<String> wanted) {
        Waiting.until(LIMIT, () -> actors(server).equals(wanted), () -> transact(server, SELECT) + " rather than " + wanted + "\n" + server.tail());
    }

    private static void awaitWrite(ServerProcess server) {
        Waiting.until(LIMIT, () -> transact(server, "{'op':'insert','table':'Actor','row':{'name':'new'}}").has("uuid"), server::tail);
    }

    @ParameterizedTest
    @MethodSource("versions")
    void aDatabase(Path version) {
        unpack(version, "standalone");
        try (ServerProcess server = serve("s", "standalone/theatre.db")) {
            assertEquals(Set.of("compacted", "last"), actors(server));
            awaitWrite(server);
        }
    }

    /** Its transactions insert 200 extras, delete all actors, and insert "later". The last is in the open segment. */
    @ParameterizedTest
    @MethodSource("versionsWithArchives")
    void anArchive(Path version) throws IOException {
        unpack(version, "archive");
        List<String> ids = Files.readAllLines(directory.resolve("archive/ids"));
        String archive = "--archive=archive/theatre.db.archive";
        String log = understudy("log", archive);
        assertTrue(ids.stream().allMatch(id -> log.contains(id + "  user=root program=ovsdb-client")) && log.contains("a mistake"), log);
        Set<String> cast = new TreeSet<>(Set.of("compacted", "last"));
        IntStream.rangeClosed(1, 200).forEach(number -> cast.add("extra " + number));
        understudy("restore", archive, "--to=" + ids.getFirst(), "--output=then.db");
        assertEquals(cast, actorsInFile("then.db"));
        String time = log.lines().filter(line -> line.contains(ids.getFirst())).findFirst().orElseThrow().split("  ")[0];
        understudy("backup", archive, "copy");
        understudy("restore", "--archive=copy", "--to=" + time, "--output=by-time.db");
        assertEquals(cast, actorsInFile("by-time.db"));
        try (ServerProcess server = serve("s", "archive/theatre.db", "--archive")) {
            String target = "--target=" + server.control();
            awaitWrite(server);
            understudy(target, "undo", ids.get(1), "--yes");
            cast.addAll(Set.of("later", "new"));
            assertEquals(cast, actors(server));
            understudy(target, "restore", "--to=" + ids.getLast(), "--yes");
            assertEquals(Set.of("later"), actors(server));
            String continued = understudy(target, "log");
            assertTrue(continued.startsWith(log) && continued.contains("1 inserted (new)"), continued);
            assertFalse(continued.contains("\n--"), "the archive has a gap:\n" + continued);
            understudy(target, "verify");
            understudy(target, "backup", "copy");
            understudy("verify", "--archive=copy");
        }
    }

    /** Its mark is older than its five transactions. Without the archive, only their records have the source's ids and its last index. */
    @ParameterizedTest
    @MethodSource("versionsWithRecorders")
    void aRecorder(Path version) throws IOException {
        unpack(version, "recorder");
        Path file = directory.resolve("recorder/source.db");
        Path newest = Files.move(file, directory.resolve("newest.db"));
        Files.move(directory.resolve("recorder/older.db"), file);
        Files.move(directory.resolve("recorder/theatre.db.archive"), directory.resolve("unused"));
        List<String> ids = Files.readAllLines(directory.resolve("recorder/ids"));
        try (ServerProcess source = ServerProcess.plan(ServerKind.PEER, directory).name("source").database(file).start();
                Recorded recorder = Recorded.start(directory.resolve("recorder/theatre.db"), source.remote())) {
            recorder.awaitStatus("has stale data");
            assertEquals(ids.getLast(), recorder.idOf("extra 5"));
            source.stop();
            Files.move(newest, file, StandardCopyOption.REPLACE_EXISTING);
            source.start();
            recorder.awaitStatus(": ok");
            recorder.ask("undo", ids.getFirst() + ".." + ids.getLast(), "--yes");
            assertEquals(Set.of("first"), actors(source));
        }
    }

    private String understudy(String... arguments) {
        return Program.of(UNDERSTUDY).with(arguments).in(directory).output();
    }

    @ParameterizedTest
    @MethodSource("versionsWithConfigurations")
    void aConfigurationFile(Path version) throws IOException {
        unpack(version, "standalone");
        try (Program.Running server = Program.of(ServerKind.underTest().server(), "--config-file=" + version.resolve("configuration.json"),
                "--unixctl=" + directory.resolve("ctl")).in(directory).environment("OVS_RUNDIR", directory.toString()).start()) {
            Waiting.until(LIMIT, () -> appctl("ovsdb-server/reload").run().status() == 0, server::errSoFar);
            assertEquals("Theatre\nTour\n_Server\n", appctl("ovsdb-server/list-dbs").output());
            assertTrue(appctl("understudy/status", "--json").output().contains("async"));
            try (JsonRpcClient writer = JsonRpcClient.connect(directory.resolve("all.sock"));
                    JsonRpcClient reader = JsonRpcClient.connect(directory.resolve("readers.sock"))) {
                String insert = "['Theatre',{'op':'insert','table':'Actor','row':{'name':'new'}}]";
                assertEquals("not allowed", reader.transact(insert).get(0).get("error").asText());
                assertTrue(writer.transact(insert).get(0).has("uuid"));
            }
            assertFalse(server.errSoFar().contains("|WARN|"), server::errSoFar);
        }
    }

    private Program appctl(String... command) {
        return Program.of("/usr/bin/ovs-appctl", "-t", directory.resolve("ctl").toString()).with(command);
    }

    /** The server that was handed over to is active, although the other one's options name that. */
    @ParameterizedTest
    @MethodSource("versions")
    void aPair(Path version) {
        unpack(version, "pair");
        try (ServerProcess first = serve("first", "pair/first/theatre.db", "--server-name=first", "--sync-from=unix:second.sock", "--active");
                ServerProcess second = serve("second", "pair/second/theatre.db", "--server-name=second", "--sync-from=unix:first.sock")) {
            awaitActors(second, Set.of("alone", "followed", "last"));
            awaitWrite(second);
            awaitActors(first, Set.of("alone", "followed", "last", "new"));
        }
    }

    @ParameterizedTest
    @MethodSource("versions")
    void aCluster(Path version) {
        unpack(version, "cluster");
        Set<String> written = Set.of("first", "member 2", "member 3", "last");
        try (ServerProcess one = serve("c1", "cluster/1.db"); ServerProcess two = serve("c2", "cluster/2.db");
                ServerProcess three = serve("c3", "cluster/3.db")) {
            for (ServerProcess member : List.of(one, two, three)) {
                awaitActors(member, written);
            }
            awaitWrite(two);
        }
    }

    /** A power cut leaves the old file with a part of the new one, or the new file with a part of the old directory. */
    @Test
    void theConversionOfAMemberCanBeCutOffAtAnyStep() throws IOException {
        Path version = EXAMPLES.resolve("version-1");
        unpack(version, "cluster");
        serve("c2", "cluster/2.db").close();
        byte[] converted = Files.readAllBytes(directory.resolve("cluster/2.db"));
        Program.of("rm", "-r", "cluster").in(directory).output();
        unpack(version, "cluster");
        Files.write(directory.resolve("cluster/.1.db.converted.tmp"), Arrays.copyOf(converted, converted.length / 2));
        Files.write(directory.resolve("cluster/2.db"), converted);
        Program.of("find", "cluster/2.db.raft", "-name", "snapshot*", "-delete").in(directory).output();
        // The second member has no hint yet, so the election needs all three.
        try (ServerProcess one = serve("c1", "cluster/1.db"); ServerProcess two = serve("c2", "cluster/2.db");
                ServerProcess three = serve("c3", "cluster/3.db")) {
            for (ServerProcess member : List.of(one, two, three)) {
                awaitActors(member, Set.of("first", "member 2", "member 3", "last"));
            }
        }
        assertEquals("1.db\n2.db\n3.db\n", Program.of("ls", "cluster").in(directory).output());
        assertFalse(Files.exists(directory.resolve("cluster/.1.db.converted.tmp")));
    }

    @ParameterizedTest
    @MethodSource("versions")
    void theToolReadsAMemberThatHasNotBeenStarted(Path version) {
        unpack(version, "cluster");
        Program.of(ServerKind.OURS.tool(), "check-cluster", "cluster/1.db", "cluster/2.db", "cluster/3.db").in(directory).output();
        Program.of(ServerKind.OURS.tool(), "cluster-to-standalone", "saved.db", "cluster/1.db").in(directory).output();
        assertEquals(Set.of("first", "member 2", "member 3", "last"), actorsInFile("saved.db"));
    }

    /** The voters remember who was active. */
    @ParameterizedTest
    @MethodSource("versions")
    void aGroupThatVotes(Path version) throws IOException {
        unpack(version, "vote");
        String active = Files.readString(directory.resolve("vote/active")).strip();
        String secret = "--group-secret=" + directory.resolve("vote/secret");
        List<String> witness = List.of(UNDERSTUDY, "witness", "--server-name=w", MEMBERS, secret,
                "--unixctl=" + directory.resolve("w.ctl"), "-vconsole:off", "--no-self-repair", directory.resolve("vote/w/votes").toString());
        List<ServerProcess> servers = new ArrayList<>();
        try (Program.Running voter = Program.of(witness).start()) {
            for (String name : List.of("a", "b")) {
                servers.add(serve(name, "vote/" + name + "/theatre.db", "--server-name=" + name, "--failover=vote", MEMBERS, secret, "--sync-from=group",
                        "--vote-directory=" + directory.resolve("vote/" + name + "/votes"), "--remote=ptcp:6641:127.83.0." + (name.equals("a") ? 1 : 2)));
            }
            ServerProcess same = servers.get(active.equals("a") ? 0 : 1);
            awaitActors(same, Set.of("voted"));
            awaitWrite(same);
            awaitActors(servers.get(active.equals("a") ? 1 : 0), Set.of("voted", "new"));
        } finally {
            servers.forEach(ServerProcess::close);
        }
    }
}
