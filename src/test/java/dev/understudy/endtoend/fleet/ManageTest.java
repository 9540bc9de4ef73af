package dev.understudy.endtoend.fleet;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.support.EmbeddedServers;
import dev.understudy.support.Json;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.pair.Ports;
import dev.understudy.support.pair.Servers;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An operator manages real servers from one that is not active. */
@Tag("long")
@Timeout(300)
@EmbeddedServers
class ManageTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);

    @TempDir
    Path directory;

    private String schema(String name) throws IOException {
        return Files.writeString(directory.resolve(name + ".ovsschema"),
                Json.of("{'name':'" + name + "','version':'1.0.0','tables':{'T':{'columns':{'n':{'type':'integer'}}}}}").toString()).toString();
    }

    private static JsonNode row(Servers cluster, int asked, String server) {
        return Json.parse(cluster.control(asked, "understudy/site", "--json")).get("site").valueStream()
                .filter(row -> server == null ? row.get("local").asBoolean() : row.get("server").asText().equals(server)).findFirst().orElseThrow();
    }

    @Test
    void aFollowerManagesItsCluster() throws IOException {
        Path contents = directory.resolve("contents.db");
        Program.of(ServerKind.OURS.tool(), "create", contents.toString(), schema("D")).output();
        try (Servers cluster = new Servers(Servers.Model.CLUSTER, directory, "D", contents)) {
            int next = (cluster.leader() + 1) % cluster.count();
            int asked = (next + 1) % cluster.count();
            JsonNode member = row(cluster, next, null);
            String id = member.get("server").asText();
            Waiting.until(LIMIT, () -> cluster.control(asked, "understudy/switchover", member.get("address").asText()).endsWith(" is already active\n"),
                    () -> cluster.control(asked, "understudy/site"));
            assertEquals(next, cluster.leader());
            assertTrue(cluster.control(asked, "understudy/drain", "127.0.0.1").startsWith("several members are on 127.0.0.1"));
            Waiting.until("a drain", () -> cluster.control(asked, "understudy/drain", id).startsWith("drained"));
            Waiting.until("a drained follower", () -> row(cluster, asked, id).toString().contains("\"backup\",\"health\":\"degraded\",\"drained\":true"));
            cluster.server(next).kill();
            assertEquals("unreachable", row(cluster, asked, id).get("health").asText());
        }
    }

    private Program on(String host, String program, String... words) {
        Program command = Program.of("unshare", "--user", Path.of(ServerKind.OURS.server()).resolveSibling(program).toString()).with(words);
        List.of("UNDERSTUDY_CONFDIR", "OVS_RUNDIR", "OVS_LOGDIR", "OVS_DBDIR").forEach(name -> command.environment(name, directory.resolve(host).toString()));
        return command;
    }

    private void await(String host, String expected, String... words) {
        Waiting.until(LIMIT, () -> on(host, "understudy", words).run().out().replaceAll(" +", " ").matches("(?s)" + expected),
                () -> on(host, "understudy", "status").run().toString());
    }

    @Test
    void oneCommandManagesAllInstancesOfAHost() throws IOException {
        List<Program.Running> running = new ArrayList<>();
        try {
            for (String instance : List.of("nb", "sb")) {
                int[] ports = {Ports.free(), Ports.free()};
                for (int i = 0; i < ports.length; i++) {
                    Path home = Files.createDirectories(directory.resolve("h" + i));
                    Program.of(ServerKind.OURS.tool(), "create", home.resolve(instance + ".db").toString(),
                            schema(instance.toUpperCase(Locale.ROOT))).output();
                    // Without --forward-writes, the active server of sb refuses to drain.
                    Files.write(home.resolve(instance + ".conf"), List.of("--remote=ptcp:" + ports[i] + ":127.0.0.1", "--server-name=h" + i,
                            "--sync-from=tcp:127.0.0.1:" + ports[1 - i], "--pair-model=clustered", i == 0 ? "--active" : "",
                            instance.equals("nb") ? "--forward-writes" : ""));
                    running.add(on("h" + i, "instance.sh", instance).start());
                }
            }
            await("h1", "nb: ok .*\nnb NB h0 active ok .*\nnb NB \\*h1 backup ok 0 .*\nsb SB h0 active ok .*\nsb SB \\*h1 backup ok 0 .*", "status");
            await("h1", "nb: NB: [^\n]*h1[^\n]*\nsb: SB: [^\n]*h1[^\n]*\n", "switchover", "--to=h1");
            await("h0", ".*h1 active ok .*h1 active ok .*", "status", "--site");

            Program drain = on("h0", "understudy", "drain", "h1");
            Waiting.until(LIMIT, () -> {
                Program.Outcome refused = drain.run();
                return refused.status() == 2 && refused.out().contains("nb: drained") && refused.err().contains("sb: cannot drain");
            }, () -> drain.run().toString());
            String json = on("h0", "understudy", "status", "--json").output();
            assertEquals(4, Json.parse(json).get("site").size(), json);
            assertFalse(json.contains("\"drained\":true"), json);

            running.getLast().close();
            Program.Outcome partial = on("h1", "understudy", "switchover").run();
            assertTrue(partial.err().contains("nothing was changed, because the instance sb is not running"), partial::toString);
            Program.Outcome site = on("h0", "understudy", "status", "--site", "--check").run();
            assertTrue(site.status() != 0 && site.out().matches("(?s).*\nsb +SB +h1 +- +unreachable .*"), site::toString);
        } finally {
            running.forEach(Program.Running::close);
        }
    }
}
