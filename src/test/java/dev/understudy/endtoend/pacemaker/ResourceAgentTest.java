package dev.understudy.endtoend.pacemaker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.pair.register.RegisterDialogue;
import dev.understudy.support.pair.Ports;
import dev.understudy.support.pair.Shell;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The resource agent without a cluster: what it says of itself, and of parameters that cannot be. */
class ResourceAgentTest {
    private static final String AGENT = Path.of("ocf/understudy").toAbsolutePath().toString();
    private static final String SCHEMA = "/usr/share/resource-agents/ra-api-1.dtd";
    private static final int BAD_CONFIGURATION = 6;

    @TempDir
    Path directory;
    private final Map<String, String> parameters = new TreeMap<>();
    private final Map<String, String> variables = new TreeMap<>();

    private record Outcome(int status, String output) {}

    @BeforeEach
    void chooseGoodParameters() throws IOException {
        parameters.put("databases", directory.resolve("nb.db").toString());
        parameters.put("schemas", "/usr/share/ovn/ovn-nb.ovsschema");
        parameters.put("members", "n1=192.0.2.1 n2=192.0.2.2");
        parameters.put("group_secret", Files.writeString(directory.resolve("secret"), "0123456789abcdef").toString());
    }

    private Outcome run(String action) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(AGENT, action).redirectErrorStream(true);
        Map<String, String> environment = builder.environment();
        environment.merge("PATH", directory.resolve("bin").toString(), (path, first) -> first + ":" + path);
        environment.put("OCF_ROOT", "/usr/lib/ocf");
        environment.put("OCF_RESOURCE_INSTANCE", "server");
        environment.put("OCF_RESKEY_CRM_meta_on_node", "n1");
        environment.put("HA_RSCTMP", directory.toString());
        environment.put("HA_LOGFILE", directory.resolve("log").toString());
        environment.putAll(variables);
        parameters.forEach((name, value) -> environment.put("OCF_RESKEY_" + name, value));
        Process process = builder.start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Outcome(process.waitFor(), output);
    }

    @Test
    void itsDescriptionHasTheFormThatPacemakerExpects() throws IOException, InterruptedException {
        Outcome description = run("meta-data");
        assertEquals(0, description.status(), description.output());
        Path file = Files.writeString(directory.resolve("description.xml"), description.output().replace("ra-api-1.dtd", SCHEMA));
        assertEquals("", Shell.run("xmllint", "--noout", "--valid", file.toString()));
    }

    @Test
    void goodParametersAreAccepted() throws IOException, InterruptedException {
        variables.put("OCF_CHECK_LEVEL", "10");
        assertEquals(new Outcome(0, ""), run("validate-all"));
        parameters.put("address", "192.0.2.10/24");
        parameters.put("commit_policy", "sync-strict:2");
        assertEquals(new Outcome(0, ""), run("validate-all"));
        parameters.put("address", "2001:db8::10/64");
        assertEquals(new Outcome(0, ""), run("validate-all"));
    }

    @ParameterizedTest
    @CsvSource({
        "databases, '', databases is not set",
        "databases, nb.db, databases: nb.db is not an absolute path",
        "databases, /tmp, databases: /tmp is a directory",
        "databases, '/a\"b', databases: a path must not contain",
        "schemas, '', and schemas has no entry to create it from",
        "schemas, /nowhere, schemas: /nowhere cannot be read",
        "remotes, punix:/run/x, 'remotes: add a ptcp:PORT or pssl:PORT'",
        "remotes, ptcp:x, remotes: x is not a port",
        "remotes, ptcp:70000, remotes: 70000 is not a port",
        "members, n1, members: n1 is not NAME=ADDRESS",
        "members, n2=192.0.2.2, 'members: this node, n1, is not among the members'",
        "group_port, 0, group_port: 0 is not a port",
        "group_port, 6641, group_port: 6641 is already used in remotes",
        "group_secret, /nowhere, group_secret: there is no file /nowhere",
        "commit_policy, never, 'commit_policy: never is not sync, sync-strict or async'",
        "log_level, loud, log_level: loud is not emer",
        "address, 192.0.2.10, address: 192.0.2.10 is not ADDRESS/PREFIX",
        "address, 192.0.2.256/24, address: 192.0.2.256/24 is not ADDRESS/PREFIX",
        "address, 192.0.2.10/33, address: 192.0.2.10/33 is not ADDRESS/PREFIX",
        "interface, nothing0, interface: there is no interface nothing0",
        "bin, /nowhere, bin: there is no program /nowhere/ovsdb-server",
        "CRM_meta_promoted_max, 2, promoted-max must be 1",
        "CRM_meta_globally_unique, true, globally-unique must be false",
    })
    void eachBadParameterHasAMessageOfItsOwn(String name, String value, String message) throws IOException, InterruptedException {
        parameters.put(name, value);
        variables.put("OCF_CHECK_LEVEL", "10");
        Outcome outcome = run("validate-all");
        assertTrue(outcome.output().contains(message), outcome::toString);
        assertTrue(outcome.status() >= 2 && outcome.status() <= BAD_CONFIGURATION, outcome::toString);
    }

    @Test
    void aFaultOfOneNodeDoesNotStopTheResourceElsewhere() throws IOException, InterruptedException {
        parameters.put("databases", directory.toString());
        assertEquals(new Outcome(0, ""), run("validate-all"));
        assertEquals(2, run("start").status());
        variables.put("OCF_CHECK_LEVEL", "20");
        assertEquals(2, run("validate-all").status());
    }

    /** On this machine, without Pacemaker, which is told in vain. */
    private void chooseFreePorts() {
        parameters.put("members", "n1=127.0.0.1 n2=127.0.0.2");
        parameters.put("remotes", "ptcp:" + Ports.free() + ":127.0.0.1");
        parameters.put("group_port", Integer.toString(Ports.free()));
    }

    @Test
    void aServerThatCannotStartIsAFailure() throws IOException, InterruptedException {
        chooseFreePorts();
        parameters.put("options", "--no-such-option");
        Outcome start = run("start");
        assertEquals(1, start.status(), start::toString);
        assertTrue(start.output().contains("the server exited during startup: ovsdb-server: unrecognized option '--no-such-option'"), start::toString);
        assertEquals(7, run("monitor").status());
    }

    @Test
    void anotherProcessWithTheNumberOfAServerIsLeftAlone() throws IOException, InterruptedException {
        chooseFreePorts();
        assertEquals(new Outcome(0, ""), run("start"));
        assertEquals(new Outcome(0, ""), run("monitor"));
        assertEquals(new Outcome(0, ""), run("stop"));
        Process stranger = new ProcessBuilder("sleep", "600").start();
        try {
            Files.writeString(directory.resolve("understudy-server/pid"), stranger.pid() + "\n");
            assertEquals(7, run("monitor").status());
            assertEquals(new Outcome(0, ""), run("stop"));
            assertTrue(stranger.isAlive());
        } finally {
            stranger.destroy();
        }
    }

    private void program(String name, String script) throws IOException {
        Path file = Files.createDirectories(directory.resolve("bin")).resolve(name);
        Files.setPosixFilePermissions(Files.writeString(file, "#!/bin/sh\n" + script + "\n"), PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    /** What Pacemaker is told of each node by a monitor that finds an active server with this ranking; the status is always that of one. */
    private String scores(String ranking) throws IOException, InterruptedException {
        program("ovs-appctl", "case $* in *ranking) echo " + ranking + " ;; *) echo ok ;; esac");
        Path scores = directory.resolve("scores");
        Files.deleteIfExists(scores);
        assertEquals(8, run("monitor").status(), () -> Files.exists(scores) ? "told" : "not told");
        return Files.exists(scores) ? String.join(" ", Files.readAllLines(scores)) : "";
    }

    @Test
    void anActiveServerThatCannotWriteGivesWayOnceItHasBeenActiveForAWhile() throws IOException, InterruptedException {
        program("crm_attribute", "for word; do case $word in --node=*) node=${word#*=} ;; --update=*) score=${word#*=} ;; --delete) score=none ;; esac; done\n"
                + "echo \"$node=$score\" >> " + directory.resolve("scores"));
        parameters.put("CRM_meta_interval", "2000");
        Path state = Files.createDirectories(directory.resolve("understudy-server"));
        Process server = new ProcessBuilder("sh", "-c", "sleep 600; :", state + "/").start();
        try {
            Files.writeString(state.resolve("pid"), server.pid() + "\n");
            Path active = Files.createFile(state.resolve("active"));
            assertEquals("n1=1000 n2=100", scores("active n1 n1 n2"));
            assertEquals("", scores("active n1 n2 n1"), "it was promoted just now");
            Files.setLastModifiedTime(active, FileTime.from(Instant.now().minus(Duration.ofMinutes(10))));
            assertEquals("n2=1000 n1=100", scores("active n1 n2 n1"));
            assertEquals("n1=1000 n2=100", scores("active n1 n1 n2"));
            assertEquals("n1=1000 n2=none", scores("active n1 n1"), "nobody else has everything");
        } finally {
            server.descendants().forEach(ProcessHandle::destroy);
            server.destroy();
        }
    }

    @ParameterizedTest
    @CsvSource({"sync, true, n1, false", "sync, false, n1, true", "sync, true, n2, true", "async, true, n1, true"})
    void aBackupPublishesDuringAFailoverOnlyIfItsScoreIsWrong(String policy, boolean hasScore, String candidate, boolean publishes)
            throws IOException, InterruptedException {
        Path published = directory.resolve("published");
        program("crm_attribute", "case $* in *--query*) " + hasScore + " ;; *) touch " + published + " ;; esac");
        parameters.putAll(Map.of("commit_policy", policy, "CRM_meta_notify_type", "post"));
        Path state = Files.createDirectories(directory.resolve("understudy-server"));
        Process server = new ProcessBuilder("sh", "-c", "read -r _", state + "/").start();
        try {
            Files.writeString(state.resolve("pid"), server.pid() + "\n");
            program("ovs-appctl", "echo backup n2");
            run("notify");
            program("ovs-appctl", "echo backup - " + candidate);
            run("notify");
            assertEquals(publishes, Files.exists(published));
            run("notify");
            assertTrue(Files.exists(published));
        } finally {
            server.destroy();
        }
    }

    @Test
    void aPromotionThatWaitsForTheRegisterDoesNotHoldUpPacemaker() throws IOException, InterruptedException {
        Path value = Files.writeString(directory.resolve("value"), "0\n");
        Path fault = directory.resolve("fault");
        program("register", """
                while read -r what database next; do
                    [ "$what" != propose ] || [ -e FAULT ] || echo "$next" > VALUE
                    echo "$database $(cat FAULT 2> /dev/null || cat VALUE)"
                done""".replace("VALUE", value.toString()).replace("FAULT", fault.toString()));
        program("crm_attribute", "echo unset");
        chooseFreePorts();
        parameters.put("members", "n1=127.0.0.1");
        parameters.put("options", "--register-program=" + directory.resolve("bin/register"));
        assertEquals(new Outcome(0, ""), run("start"));
        try {
            assertEquals(new Outcome(0, ""), run("promote"));
            assertEquals(new Outcome(0, ""), run("demote"));
            Files.writeString(fault, "- the other node is not fenced yet\n");
            Outcome promotion = run("promote");
            assertEquals(0, promotion.status(), promotion::toString);
            assertTrue(Files.readString(directory.resolve("log")).contains("not fenced yet"));
            parameters.put("CRM_meta_interval", "2000");
            Path pending = directory.resolve("understudy-server/pending");
            Files.setLastModifiedTime(pending, FileTime.from(Instant.now().plus(Duration.ofHours(1))));
            assertEquals(8, run("monitor").status());
            Files.setLastModifiedTime(pending, FileTime.from(Instant.now().minus(Duration.ofMinutes(1))));
            assertEquals(0, run("monitor").status(), "its time is up");
            Files.delete(fault);
            Waiting.until("the promotion finishes", () -> run("monitor").status() == 8);
        } finally {
            assertEquals(0, run("stop").status());
        }
    }

    @Test
    void aMonitorThatFindsNothingNewNeedsNoJava() throws IOException, InterruptedException {
        chooseFreePorts();
        assertEquals(new Outcome(0, ""), run("start"));
        try {
            program("crm_attribute", "echo unset");
            program("ovs-appctl", "echo active n1 n1 n2");
            parameters.put("CRM_meta_interval", "2000");
            // The start publishes scores in the background, which may make one ranking new again.
            Waiting.until("a repeated monitor starts no JVM", () -> {
                variables.remove("UNDERSTUDY_JAVA");
                assertEquals(new Outcome(8, ""), run("monitor"));
                variables.put("UNDERSTUDY_JAVA", "/nowhere");
                Files.writeString(directory.resolve("log"), "");
                assertEquals(8, run("monitor").status());
                return !Files.readString(directory.resolve("log")).contains("/nowhere");
            });
            program("ovs-appctl", "echo active n1 n1");
            assertEquals(8, run("monitor").status());
            assertTrue(Files.readString(directory.resolve("log")).contains("/nowhere is not a Java 25"));
        } finally {
            assertEquals(0, run("stop").status());
        }
    }

    @Test
    void aParameterThatIsPutBackAfterAFailedReloadReachesTheServer() throws Exception {
        chooseFreePorts();
        assertEquals(new Outcome(0, ""), run("start"));
        try {
            String remotes = parameters.get("remotes");
            parameters.put("remotes", remotes + " ptpc:1");
            assertEquals(1, run("reload-agent").status());
            parameters.put("remotes", remotes);
            assertEquals(new Outcome(0, ""), run("reload-agent"));
            String configuration = Files.readString(directory.resolve("understudy-server/configuration"));
            assertTrue(configuration.contains("{\"" + remotes + "\":null}"), configuration);
        } finally {
            assertEquals(0, run("stop").status());
        }
    }

    /** What the register answers to a question on a cluster of three nodes, whose cibadmin lacks the options that Pacemaker announces to take away. */
    private String register(String question) throws IOException {
        Path values = directory.resolve("values");
        program("cibadmin", """
                case $* in *--local* | *--sync-call* | *--node=*) exit 64 ;; esac
                for word; do case $word in --xml-text=*) text=${word#*<cluster_property_set*>}; echo "${text%%</cluster_property_set>*}" > VALUES ;; esac; done
                echo '<cib have-quorum="1"/>'
                for node in n1 n2 n3; do
                    printf '<node id="%s" uname="%s"/>\n<node_state uname="%s" crmd="online" join="member"/>\n' $node $node $node
                done
                cat VALUES""".replace("VALUES", values.toString()));
        // The program keeps a file under /run, which belongs to this machine's own installation.
        ProcessBuilder builder = new ProcessBuilder("unshare", "--mount", "sh", "-c",
                "mount -t tmpfs tmpfs /run && echo '" + question + "' | " + RegisterDialogue.command(".", "server", "n1"));
        builder.environment().merge("PATH", directory.resolve("bin").toString(), (path, first) -> first + ":" + path);
        return new String(builder.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    @Test
    void theRegisterNeedsNoOptionsThatGoAway() throws IOException {
        Files.writeString(directory.resolve("values"), "<nvpair id=\"understudy-server-nb\" name=\"understudy-server-nb\" value=\"7 3 n1 n1,n2\"/>\n");
        program("crmadmin", "[ \"$1\" = --status=n3 ]");
        assertEquals("nb 7 3 n1 n1,n2\n", register("read nb"));
        assertEquals("nb 8 3 n1 n1\n", register("propose nb 8 3 n1 n1"));
        program("crmadmin", "exit 124");
        assertEquals("nb - 1 of the cluster's 3 nodes have confirmed the last change, which is not a majority\n", register("propose nb 9 3 n1 n1,n2"));
    }

    @Test
    void whatIsNotRunningIsReportedAsSuch() throws IOException, InterruptedException {
        assertEquals(7, run("monitor").status());
        assertEquals(3, run("dance").status());
    }
}
