package dev.understudy.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.support.DatabaseFile;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import dev.understudy.support.pair.Servers;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A relay, a replica and {@code mirror} choose among the members of Open vSwitch's cluster as its own clients do. */
@Tag("long")
class SourceRulesTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final String SCHEMA = """
            {"name":"D","version":"1.0.0","tables":{"T":{"indexes":[["k"]],"columns":{"k":{"type":"string","mutable":false},"n":{"type":"integer"}}}}}""";
    private static final String OLD = "{'op':'insert','table':'T','row':{'k':'gone'}},{'op':'insert','table':'T','row':{'k':'kept'}}";
    private static final String NEW = "{'op':'delete','table':'T','where':[['k','==','gone']]},{'op':'update','table':'T','where':[],'row':{'n':1}},"
            + "{'op':'insert','table':'T','row':{'k':'new'}}";
    private static final List<String> OLD_ROWS = List.of("gone=0", "kept=0");
    private static final List<String> NEW_ROWS = List.of("kept=1", "new=0");

    @TempDir
    Path directory;

    private final List<ServerProcess> servers = new ArrayList<>();
    private Process mirror;

    @AfterEach
    void stop() {
        if (mirror != null) {
            mirror.destroyForcibly();
        }
        servers.reversed().forEach(ServerProcess::close);
    }

    @Test
    void anotherClusterACutOffMemberAndAStaleMemberAreLeft() throws Exception {
        Path empty = DatabaseFile.create(ServerKind.PEER, directory, "empty", SCHEMA);
        tool("create-cluster", file("foreign"), empty.toString(), raft("foreign"));
        tool("--election-timer=3000", "create-cluster", file("a"), empty.toString(), raft("a"));
        for (String name : List.of("b", "c")) {
            tool("join-cluster", file(name), "D", raft(name), raft("a"));
        }
        Files.copy(Path.of(file("a")), Path.of(file("stale")));
        Files.copy(empty, Path.of(file("replica")));
        Files.copy(empty, Path.of(file("target")));
        String remotes = "unix:" + directory.resolve("one") + " , cid:" + tool("db-cid", file("a")).strip() + ", unix:" + directory.resolve("two");
        List<ServerProcess> members = List.of(peer("a"), peer("b"), peer("c"));
        write(members.getFirst(), OLD, OLD_ROWS);
        members.forEach(member -> awaitRows(member, OLD_ROWS));

        link("one", peer("foreign"));
        List<ServerProcess> copies = List.of(start(ServerProcess.plan(ServerKind.OURS, directory).name("relay").option("relay:D:" + remotes)),
                start(ServerProcess.plan(ServerKind.OURS, directory).name("replica").database(Path.of(file("replica"))).option("--sync-from=" + remotes)));
        copies.forEach(copy -> Waiting.until(LIMIT, () -> Servers.control(copy, "understudy/status").contains("is not in cluster"), copy::tail));

        ServerProcess cutOff = members.stream().filter(member -> Servers.control(member, "cluster/status", "D").contains("Role: follower")).findFirst()
                .orElseThrow();
        link("two", cutOff);
        copies.forEach(copy -> awaitRows(copy, OLD_ROWS));
        ServerProcess target = peer("target");
        mirror = new ProcessBuilder(Path.of(ServerKind.OURS.server()).resolveSibling("understudy").toString(), "mirror", remotes, target.remote(), "D")
                .redirectError(ProcessBuilder.Redirect.INHERIT).start();
        assertTrue(mirror.inputReader().readLine().startsWith("copied the database"));
        assertEquals(OLD_ROWS, rows(target));

        ServerProcess intact = members.get(cutOff == members.getFirst() ? 1 : 0);
        link("one", intact);
        Servers.control(cutOff, "cluster/failure-test", "stop-raft-rpc");
        write(intact, NEW, NEW_ROWS);
        copies.forEach(copy -> awaitRows(copy, NEW_ROWS));
        awaitRows(target, NEW_ROWS);
        mirror.getOutputStream().close();
        assertTrue(mirror.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS));
        assertEquals(0, mirror.exitValue());

        members.forEach(ServerProcess::kill);
        link("one", peer("stale"));
        for (ServerProcess copy : copies) {
            awaitLog(copy, "has stale data");
            assertEquals(NEW_ROWS, rows(copy));
        }
    }

    private static String tool(String... words) {
        return Program.of(ServerKind.PEER.tool()).with(words).output();
    }

    private String file(String name) {
        return directory.resolve(name + ".db").toString();
    }

    private String raft(String name) {
        return "unix:" + directory.resolve(name + ".raft");
    }

    private ServerProcess peer(String name) {
        return start(ServerProcess.plan(ServerKind.PEER, directory).name(name).database(Path.of(file(name))));
    }

    private ServerProcess start(ServerProcess.Plan plan) {
        servers.add(plan.start());
        return servers.getLast();
    }

    private void link(String name, ServerProcess server) throws IOException {
        Files.deleteIfExists(directory.resolve(name));
        Files.createSymbolicLink(directory.resolve(name), server.socket());
    }

    /** Repeats a write that an election has interrupted. The unique index refuses it if it has committed already. */
    private static void write(ServerProcess server, String operations, List<String> expected) {
        Waiting.until(LIMIT, () -> server.serves("D"), server::tail);
        Waiting.until(LIMIT, () -> {
            try (JsonRpcClient client = server.connect()) {
                client.transact("['D'," + operations + "]");
            }
            return rows(server).equals(expected);
        }, server::tail);
    }

    private static List<String> rows(ServerProcess server) {
        try (JsonRpcClient client = server.connect()) {
            JsonNode rows = client.transact("['D',{'op':'select','table':'T','where':[]}]").at("/0/rows");
            return rows.valueStream().map(row -> row.get("k").asText() + "=" + row.get("n")).sorted().toList();
        }
    }

    private static void awaitRows(ServerProcess server, List<String> expected) {
        Waiting.until(LIMIT, () -> server.serves("D") && rows(server).equals(expected), server::tail);
    }

    private static void awaitLog(ServerProcess server, String text) {
        Waiting.until(LIMIT, () -> server.logText().contains(text), server::tail);
    }
}
