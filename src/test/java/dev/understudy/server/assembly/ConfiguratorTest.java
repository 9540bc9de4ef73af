package dev.understudy.server.assembly;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.pair.host.SyncState;
import dev.understudy.serve.configuration.Configuration;
import dev.understudy.serve.configuration.ConfigurationFile;
import dev.understudy.serve.configuration.DatabaseSettings;
import dev.understudy.serve.configuration.FailoverSettings;
import dev.understudy.serve.configuration.SyncSettings;
import dev.understudy.serve.health.Finding;
import dev.understudy.serve.health.FindingCode;
import dev.understudy.store.disk.FileLocks;
import dev.understudy.support.DatabaseFile;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A server that goes from one configuration to another, as a file says it. */
@Timeout(120)
class ConfiguratorTest {
    @TempDir
    private Path directory;

    private TestServer server;
    private final List<Configuration> kept = new ArrayList<>();
    private Configurator configurator;

    @BeforeEach
    void start() {
        server = TestServer.start(directory, 1);
        configurator = new Configurator(server.server, FailoverSettings.DEFAULT, kept::add);
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private void make(String name) {
        DatabaseFile.create(ServerKind.PEER, directory, name, TestServer.SCHEMA.replace("\"T\"", "\"" + name + "\""));
    }

    private ConfigurationFile file(String text) throws IOException {
        Path path = Files.writeString(directory.resolve("configuration"), text.replace('\'', '"'));
        return new ConfigurationFile(path, name -> directory.resolve(name).toString(), List.of("archive"));
    }

    /** Reloads a file with this text, and returns its faults. */
    private List<String> load(String text) throws IOException {
        return configurator.reload(file(text));
    }

    private List<String> findings() {
        return server.server.health().get("one").findings().stream().filter(finding -> finding.code() == FindingCode.CONFIGURATION_INVALID)
                .map(Finding::reason).toList();
    }

    @Test
    void databasesAndRemotesComeAndGoAndTheRestGoesOn() throws IOException {
        make("one");
        make("two");
        Path extra = directory.resolve("extra");
        assertEquals(List.of(), load("{'remotes':{'punix:" + extra + "':null},'databases':{'one.db':null,'two.db':{'service-model':'standalone'}}}"));
        assertEquals(List.of("_Server", "one", "two"), server.server.listDatabases());
        try (JsonRpcClient stays = JsonRpcClient.connect(extra)) {
            stays.call("set_db_change_aware", Json.of("[true]")).expectResult();
            stays.call("monitor", Json.of("['one','m',{'a':{}}]")).expectResult();
            assertEquals(List.of(), load("{'remotes':{'punix:" + extra + "':{'inactivity-probe':60000}},"
                    + "'databases':{'one.db':{'service-model':'active-backup','backup':false}}}"));
            assertEquals(List.of("_Server", "one"), server.server.listDatabases());
            stays.transact("['one',{'op':'insert','table':'a','row':{'k':1}}]");
            assertEquals("update", stays.notification(TestServer.PATIENCE).get("method").asText());
            assertEquals(List.of(), load("{'remotes':{'punix:" + extra + "':{'read-only':true}},'databases':{'one.db':null}}"));
            assertTrue(stays.closedWithin(TestServer.PATIENCE), "a session of a remote that has become read-only goes on");
        }
        try (JsonRpcClient reader = JsonRpcClient.connect(extra)) {
            assertTrue(reader.transact("['one',{'op':'insert','table':'a','row':{'k':2}}]").toString().contains("not allowed"));
        }
        assertEquals(List.of(), load("{'remotes':null,'databases':null}"));
        assertFalse(Files.exists(extra));
        assertEquals(List.of("_Server"), server.server.listDatabases());
        assertEquals(4, kept.size());
        assertEquals(Configuration.EMPTY, kept.getLast());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'remotes':null,'databases':{'one.bd':null}                                   | one.bd: open failed
            'remotes':null,'databases':{'two.db':null,'configuration':null}              | configuration: unexpected file format
            'remotes':null,'databases':{'two.db':null,'./two.db':null}                   | two: duplicate database name
            'remotes':null,'databases':{'one.db':{'service-model':'clustered'}}          | database is standalone and not clustered
            'remotes':null,'databases':{'one.db':{'x':1}}                                | failed to parse 'databases'
            'remotes':null,'databases':{'a-b':{'service-model':'relay','source':{'unix:x':null}}}  | invalid database name
            'remotes':null,'databases':{'one':{'service-model':'relay','source':{'tcp:x:y':null}}} | invalid source
            'remotes':{'ptpc:6641':null},'databases':null                                | invalid remote
            'remotes':{'pssl:0:127.0.0.1':null},'databases':null                         | needs --private-key
            'remotes':{'punix:s':{'read_only':true}},'databases':null                    | is not a known option
            'remotes':{'db:one,a,n':null},'databases':null                               | no database named one
            'remotes':{'db:one,a,k':null},'databases':{'one.db':null}                    | the column holds no strings
            'remotes':{'db:two,a,nope':null},'databases':{'two.db':null}                 | has no column
            'remotes':null,'databases':null,'commit-policy':'sync'                       | has no effect
            'remotes':null,'databases':null,'archive':true                               | --archive is an option
            """)
    void aReloadWithAFaultChangesNothing(String members, String fault) throws IOException {
        make("one");
        make("two");
        String good = "{'remotes':{'punix:s':null},'databases':{'one.db':null}}";
        assertEquals(List.of(), load(good));
        Configuration before = configurator.present();
        // Any database that comes or goes would close this connection.
        try (JsonRpcClient client = JsonRpcClient.connect(directory.resolve("s"))) {
            client.transact("['one']");
            List<String> faults = load("{" + members + "}");
            assertTrue(faults.size() == 1 && faults.getFirst().contains(fault), faults::toString);
            assertEquals(before, configurator.present());
            assertTrue(client.transact("['one',{'op':'insert','table':'a','row':{'k':1}}]").get(0).has("uuid"));
            assertEquals(faults, findings());
        }
        assertEquals(List.of(), load(good));
        assertEquals(List.of(), findings());
    }

    @Test
    void aStepThatFailsAfterTheCheckIsUndone() throws IOException {
        make("one");
        make("two");
        make("three");
        Files.copy(directory.resolve("one.db"), directory.resolve("other.db"));
        Files.createDirectory(FileLocks.lockFile(directory.resolve("other.db")));
        assertEquals(List.of(), load("{'remotes':{'punix:s':null},'databases':{'one.db':null,'three.db':null}}"));
        Configuration before = configurator.present();
        List<String> faults = load("{'remotes':null,'databases':{'other.db':null,'two.db':null,'three.db':{'service-model':'active-backup','backup':false,"
                + "'source':{'unix:nowhere':null}}}}");
        assertTrue(faults.size() == 1 && faults.getFirst().contains("other.db: failed to lock"), faults::toString);
        assertEquals(before, configurator.present());
        assertEquals(List.of("_Server", "one", "three"), server.server.listDatabases());
        assertEquals(directory.resolve("one.db").toString(), configurator.entryOf("one"));
        assertTrue(Files.exists(directory.resolve("s")));
    }

    @Test
    void aRefusedPromotionLeavesTheOtherDatabasesAlone() throws IOException {
        make("one");
        make("two");
        String pair = "{'service-model':'active-backup','backup':ROLE,'source':{'unix:nowhere':null}}";
        String text = "{'remotes':null,'databases':{'one.db':" + pair + ",'two.db':" + pair + "},'understudy':{'databases':{'two.db':{'replica':true}}}}";
        assertEquals(List.of(), load(text.replace("ROLE", "true")));
        assertTrue(load(text.replace("ROLE", "false")).getFirst().contains("read-only replica"));
        assertTrue(server.server.syncStates().values().stream().noneMatch(SyncState.Active.class::isInstance));
    }

    @Test
    void aDatabaseMovesToAnotherFile() throws IOException {
        make("one");
        Files.copy(directory.resolve("one.db"), directory.resolve("other.db"));
        for (String name : List.of("one.db", "./one.db", "other.db")) {
            assertEquals(List.of(), load("{'remotes':{'db:one,a,n':null},'databases':{'" + name + "':null}}"));
            assertEquals(directory.resolve(name).toString(), configurator.entryOf("one"));
        }
    }

    @Test
    void aServerStartsWithUnknownMembersAndReportsThem() throws IOException {
        make("one");
        String text = "{'remotes':null,'databases':{'one.db':null},\n'comment':'x',\n'commit-policy':'sync-strict'}";
        assertEquals(List.of(), configurator.start(file(text).read()));
        assertTrue(server.log().contains("\"comment\" has no effect (line 2)"), server.log());
        assertTrue(findings().getFirst().contains("\"commit-policy\" has no effect (line 3)"), findings()::toString);
        configurator.review(file(text.replace("commit-policy", "owner")));
        assertEquals(List.of(), findings());
    }

    @Test
    void aCorrectedFileIsAFaultUntilItIsApplied() throws IOException {
        make("one");
        String text = "{'remotes':null,'databases':{'one.db':null},POLICY}";
        configurator.start(file(text.replace("POLICY", "'commit-policy':'sync-strict'")).read());
        String corrected = text.replace("POLICY", "'understudy':{'databases':{'one.db':{'commit-policy':'sync-strict'}}}");
        configurator.review(file(corrected));
        assertTrue(findings().toString().contains("has not been applied"), findings()::toString);
        assertEquals(List.of(), load(corrected));
        configurator.review(file(corrected.replace("sync-strict", "sync")));
        assertEquals(List.of(), findings());
    }

    @Test
    void filesOfClustersAreNamed() throws IOException {
        Path schema = Files.writeString(directory.resolve("schema"), TestServer.SCHEMA);
        Program.of(ServerKind.PEER.tool(), "create-cluster", directory + "/c.db", schema.toString(), "unix:" + directory + "/raft").output();
        assertEquals(List.of("ovsdb error: " + directory + "/c.db: database is clustered and not standalone"),
                load("{'remotes':null,'databases':{'c.db':{'service-model':'standalone'}}}"));
        assertEquals(List.of("\"db:T,a,nope\": table \"a\" has no column \"nope\""), load("{'remotes':{'db:T,a,nope':null},'databases':{'c.db':null}}"));
    }

    @Test
    void aFileThatCannotBeReadIsNamed() {
        Path missing = directory.resolve("missing");
        assertEquals(List.of("I/O error: " + missing + ": reading the configuration failed (No such file or directory)"),
                configurator.reload(new ConfigurationFile(missing, name -> name, List.of())));
    }

    @Test
    void aRelayTakesAnotherSourceWithoutBeingClosed() throws IOException {
        assertEquals(List.of(), load("{'remotes':null,'databases':{'far':{'service-model':'relay','source':{'unix:nowhere':null}}}}"));
        try (JsonRpcClient client = server.connect()) {
            client.call("set_db_change_aware", Json.of("[true]")).expectResult();
            client.call("monitor", Json.of("['_Server','s',{'Database':{'columns':['name']}}]")).expectResult();
            make("far");
            Path real = directory.resolve("far.sock");
            try (TestServer far = TestServer.start(Files.createDirectory(directory.resolve("far")), 1)) {
                far.server.addDatabase(directory.resolve("far.db").toString());
                far.server.addRemote("punix:" + real);
                assertEquals(List.of(), load("{'remotes':null,'databases':{'far':{'service-model':'relay','source':{'unix:" + real + "':null}}}}"));
                Waiting.until(TestServer.PATIENCE, () -> client.call("get_schema", Json.of("['far']")).error() == null, server::log);
            }
        }
        assertEquals(List.of(), load("{'remotes':null,'databases':null}"));
        assertEquals(List.of("_Server"), server.server.listDatabases());
    }

    @Test
    void onlyWhatCanBeIsChanged() {
        make("one");
        String file = directory.resolve("one.db").toString();
        configurator.change(configuration -> configuration.withDatabase(file, DatabaseSettings.InFile.ANY));
        assertEquals("one", configurator.databaseName(file));
        assertEquals(file, configurator.entryOf("one"));
        assertEquals(List.of("_Server", "one"), server.server.listDatabases());
    }

    @Test
    void aBackupGoesToAnotherSourceWhenItIsToldToConnect() {
        make("one");
        String first = "unix:" + directory.resolve("first");
        String second = "unix:" + directory.resolve("second");
        configurator.change(configuration -> configuration.withDatabase(directory.resolve("one.db").toString(), DatabaseSettings.InFile.ANY)
                .withSync(SyncSettings.NONE.withSource(first).withBackup(true)));
        assertEquals(new SyncState.Connecting(first), server.server.syncStates().get("one"));
        configurator.change(configuration -> configuration.withSync(configuration.sync().withSource(second)));
        assertEquals(new SyncState.Connecting(first), server.server.syncStates().get("one"));
        configurator.setBackup(true);
        assertEquals(new SyncState.Connecting(second), server.server.syncStates().get("one"));
        configurator.setBackup(false);
        assertEquals(new SyncState.Active(), server.server.syncStates().get("one"));
        assertFalse(kept.getLast().sync().backup());
        assertEquals(List.of("_Server", "one"), server.server.listDatabases());
    }
}
