package dev.understudy.serve.configuration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.serve.configuration.DatabaseSettings.ActiveBackup;
import dev.understudy.serve.configuration.DatabaseSettings.FileKind;
import dev.understudy.serve.configuration.DatabaseSettings.InFile;
import dev.understudy.serve.configuration.DatabaseSettings.Relay;
import dev.understudy.serve.role.CommitPolicy;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Configurations as text. */
class ConfigurationTest {
    private static Configuration read(String text) {
        return ConfigurationReader.read(text.replace('\'', '"').getBytes(StandardCharsets.UTF_8), name -> "/d/" + name);
    }

    private static SourceSettings source(String target, Integer maxBackoffMs, Integer probeIntervalMs, Integer dscp) {
        return new SourceSettings(target, new ConnectionSettings(maxBackoffMs, probeIntervalMs, dscp));
    }

    @Test
    void everythingThatCanBeSaidIsRead() {
        Configuration configuration = read("""
                {'remotes': {'punix:a': null, 'ptcp:1': {'max-backoff': 1, 'inactivity-probe': 2, 'dscp': 3, 'read-only': true, 'role': 'r'},
                             'db:A,B,C': {}},
                 'databases': {'a.db': null, 'b.db': {}, 'c.db': {'service-model': 'standalone'}, 'd.db': {'service-model': 'clustered'},
                   'E': {'service-model': 'relay', 'source': {'tcp:1.2.3.4:5': {'max-backoff': 6, 'inactivity-probe': 7, 'dscp': 8}}},
                   'f.db': {'service-model': 'active-backup', 'backup': true, 'source': {'unix:x': null}, 'exclude-tables': ['T', 'U']},
                   'g.db': {'service-model': 'active-backup', 'backup': false}},
                 'anything': ['else']}
                """);
        assertEquals(Map.of("punix:a", RemoteSettings.DEFAULT, "db:A,B,C", RemoteSettings.DEFAULT,
                "ptcp:1", new RemoteSettings(new ConnectionSettings(1, 2, 3), true, "r")), configuration.remotes());
        assertEquals(Map.of("/d/a.db", InFile.ANY, "/d/b.db", InFile.ANY, "/d/c.db", new InFile(FileKind.STANDALONE),
                "/d/d.db", new InFile(FileKind.CLUSTERED), "E", new Relay(source("tcp:1.2.3.4:5", 6, 7, 8)),
                "/d/f.db", new ActiveBackup(source("unix:x", null, null, null), true, List.of("T", "U")),
                "/d/g.db", new ActiveBackup(null, false, List.of())), configuration.databases());
        assertEquals(Configuration.EMPTY, read("{'remotes':null,'databases':null}"));
    }

    @Test
    void whatIsWrittenIsRead() {
        Configuration configuration = read("""
                {'remotes': {'ptcp:1': {'max-backoff': 1, 'dscp': 3, 'read-only': true, 'role': 'r\\"'}, 'x': null},
                 'databases': {'a': null, 'b': {'service-model': 'standalone'}, 'R': {'service-model': 'relay', 'source': {'s': {'dscp': 8}}},
                   'c': {'service-model': 'active-backup', 'backup': false, 'source': {'u': null}, 'exclude-tables': ['T']}},
                 'sync_from': 'tcp:a', 'sync_exclude': 'b:c,a:d', 'sync_probe_interval': 7, 'is_backup': true, 'is_replica': true,
                 'understudy': {'databases': {'a': {'commit-policy': 'async', 'maximum-lag': 5},
                   'b': {'commit-policy': 'sync-strict:2', 'pair-model': 'clustered', 'replica': true}}}}
                """);
        assertEquals(Map.of("/d/a", new PairOptions(new CommitPolicy.Async(5), null, false),
                "/d/b", new PairOptions(new CommitPolicy.SyncStrict(2), PairModel.CLUSTERED, true)),
                configuration.pairs());
        assertTrue(configuration.sync().replica());
        assertEquals("b:c,a:d", configuration.sync().excludedTables().toString());
        assertEquals(configuration, ConfigurationReader.read(ConfigurationWriter.write(configuration), name -> name));
        assertEquals(Configuration.EMPTY, ConfigurationReader.read(ConfigurationWriter.write(Configuration.EMPTY), name -> name));
    }

    @Test
    void whatDatabasesAreToldOfOtherServersComesFromAllThatIsSaid() {
        FailoverSettings defaults = FailoverSettings.DEFAULT;
        SourceSettings unix = source("unix:x", null, null, null);
        Configuration configuration = read("""
                {'remotes': null, 'databases': {'a': null, 'b': {'service-model': 'active-backup', 'backup': true, 'source': {'unix:x': null},
                   'exclude-tables': ['T']}}, 'understudy': {'databases': {'b': {'replica': true}, 'a': {'commit-policy': 'sync:3'}}}}
                """);
        assertEquals(new PairSettings(null, false, new TreeSet<>(), new CommitPolicy.Sync(3), PairModel.STANDALONE, false),
                configuration.pair("/d/a", "A", defaults));
        assertEquals(new PairSettings(unix, true, new TreeSet<>(List.of("T")), FailoverSettings.DEFAULT_POLICY, PairModel.STANDALONE, true),
                configuration.pair("/d/b", "B", defaults));
        configuration = configuration.withSync(SyncSettings.NONE.withSource("tcp:h").withExcludedTables(ExcludedTables.parse("A:T,AB:U,A:V"))
                .withProbeInterval(9).withBackup(true));
        assertEquals(new PairSettings(source("tcp:h", null, 9, null), true, new TreeSet<>(List.of("T", "V")), new CommitPolicy.Sync(3),
                PairModel.STANDALONE, false),
                configuration.pair("/d/a", "A", defaults));
        assertEquals(unix, configuration.pair("/d/b", "B", defaults).source());
    }

    @Test
    void mistakesThatHideNoRestrictionArePassedOver() {
        Configuration configuration = read("""
                {'remotes': {'a': {'dscp': 64, 'max-backoff': 'x', 'inactivity-probe': 1.5, 'inactivity_probe': 1},
                             'c': null, 'c': {'dscp': -1, 'role': 'r', 'max-backoff': 99999999999, 'read-only': true}},
                 'databases': {'R': {'service-model': 'relay', 'source': {'s': {'x': {'y': [1]}, 'dscp': 1}}}}}
                """);
        assertEquals(Map.of("a", RemoteSettings.DEFAULT, "c", new RemoteSettings(ConnectionSettings.DEFAULT, true, "r")), configuration.remotes());
        assertEquals(Map.of("R", new Relay(source("s", null, null, 1))), configuration.databases());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'read_only':true}                     | "read_only" is not a known option
            {'options':{'read-only':true}}         | "options" is not a known option
            {'read-only':'true'}                   | "read-only" must be true or false
            {'role':null}                          | "role" must be a string
            {'read-only':true,'read-only':false}   | "read-only" is given twice
            ['read-only']                          | its options must be an object or null
            {'read-only':true},'a':null            | is listed twice
            {'role':'x'},'a':{'role':'y'}          | is listed twice
            {'rol':'x'},'a':null                   | "rol" is not a known option
            """)
    void aMistakeThatMayHideARestrictionClosesItsRemote(String options, String fault) {
        Configuration configuration = read("{'databases':null,'remotes':{'b':null,'a':" + options + "}}");
        assertTrue(configuration.remotes().get("a").fault().contains(fault), configuration.toString());
        assertEquals(RemoteSettings.DEFAULT, configuration.remotes().get("b"));
        assertEquals(configuration.remotes(), ConfigurationReader.read(ConfigurationWriter.write(configuration), name -> name).remotes());
    }

    @ParameterizedTest
    @ValueSource(strings = {"'read-only':true,'remotes':{'a':null},'databases':null", "'remotes':{'a':null,'role':'r'},'databases':null",
        "'remotes':{'a':null},'databases':{'R':{'service-model':'relay','source':{'s':{'read-only':true}}}}"})
    void aRestrictionThatBelongsToNoRemoteClosesAll(String members) {
        assertTrue(read("{" + members + "}").remotes().get("a").fault().endsWith("is outside the options of any remote"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'commit-policy':'sync'                                | true
            'Commit_Policy':'sync'                                | true
            'understudi':null                                     | true
            'remote':{'ptcp:1':null}                              | true
            'inactivity-probe':1                                  | true
            '--durability':'always'                               | true
            'ours':{'databases':{'a.db':{'pair-model':'x'}}}      | true
            'databases':{'R':{'service-model':'relay','source':{'s':{'commit-policy':'sync'}}}} | true
            'comment':'see the wiki'                              | false
            'version':2                                           | false
            'generator':{'name':'x','source':'git'}               | false
            'remotes':{'ptcp:1':{'dscp':64}}                      | false
            """)
    void aMemberWithoutEffectIsReported(String member, boolean isMisplaced) {
        byte[] text = ("{'remotes':null,'databases':null,\n" + member + "}").replace('\'', '"').getBytes(StandardCharsets.UTF_8);
        ParsedConfiguration parsed = ConfigurationReader.read(text, name -> name, List.of("durability"));
        assertEquals(List.of(), isMisplaced ? parsed.ignored() : parsed.misplaced());
        assertTrue((isMisplaced ? parsed.misplaced() : parsed.ignored()).getFirst().contains("(line 2)"), parsed::toString);
    }

    @Test
    void anErrorGivesItsLine() {
        assertRefused(" expected (line 3)", "{\r\n'remotes':null\r\n'databases':null}");
        assertRefused("of database \"D\" (line 2)", "{'databases':{\n'D':{'service-model':'x'}},\n'remotes':null}");
    }

    @Test
    void aMarkOfTheEditorIsNoPartOfTheText() {
        String text = "{'remotes':{'ptcp:0':null},\r\n'databases':null}\r\n";
        assertEquals(read(text), read("\ufeff" + text));
    }

    @Test
    void otherMistakesRefuseAll() {
        assertRefused("must be a JSON object", "");
        assertRefused("not JSON: ", "{'remotes':null,'databases':null");
        assertRefused("not JSON: ", "{'remotes':null,'databases':null} x");
        assertRefused("must be a JSON object", "[]");
        assertRefused("\"remotes\" is missing", "{'databases':null}");
        assertRefused("\"databases\" is missing", "{'remotes':{}}");
        assertRefused("\"remotes\" must be an object or null", "{'remotes':[],'databases':null}");
        assertRefused("\"databases\" must be an object or null", "{'remotes':null,'databases':'x'}");
        assertRefused("\"sync_probe_interval\" is out of range", "{'remotes':null,'databases':null,'sync_probe_interval':2147483648}");
        assertRefusedDatabase("configuration of database \"D\" failed: Object expected", "5");
        assertRefusedDatabase("Type mismatch for member 'service-model'", "{'service-model':5}");
        assertRefusedDatabase("Unrecognized database service model: \"x\"", "{'service-model':'x'}");
        assertRefusedDatabase("Unrecognized database service model: \"\"", "{'service-model':''}");
        assertRefusedDatabase("Member 'x' is present but not allowed here", "{'x':5}");
        assertRefusedDatabase("Member 'source' is present but not allowed here", "{'service-model':'standalone','source':{'a':null}}");
        assertRefusedDatabase("Required 'source' member is missing", "{'service-model':'relay'}");
        assertRefusedDatabase("must contain exactly one remote", "{'service-model':'relay','source':{}}");
        assertRefusedDatabase("must contain exactly one remote", "{'service-model':'relay','source':{'a':null,'b':null,'c':null}}");
        assertRefusedDatabase("Required 'backup' member is missing", "{'service-model':'active-backup'}");
        assertRefusedDatabase("a backup needs a 'source'", "{'service-model':'active-backup','backup':true}");
        assertRefusedPair("Object expected", "5");
        assertRefusedPair("Member 'x' is present but not allowed here", "{'x':1}");
        assertRefusedPair("\"commit-policy\" of database \"D\": \"often\": must be", "{'commit-policy':'often'}");
        assertRefusedPair("\"pair-model\" of database \"D\": \"x\": must be", "{'pair-model':'x'}");
        assertRefusedPair("\"maximum-lag\" of database \"D\": must be 1 or more, and requires", "{'maximum-lag':3}");
        assertRefusedPair("\"maximum-lag\" of database \"D\": must be 1 or more, and requires", "{'commit-policy':'async','maximum-lag':0}");
        assertRefusedPair("Type mismatch for member 'replica'", "{'replica':1}");
        assertRefused("\"understudy\" has an unknown member \"x\"", "{'remotes':null,'databases':null,'understudy':{'x':null}}");
        assertRefused("refers to \"/d/D\", which is not a database file", "{'remotes':null,'databases':null,'understudy':{'databases':{'D':{}}}}");
        assertRefusedDatabase("Type mismatch for member 'exclude-tables'", "{'service-model':'active-backup','backup':false,'exclude-tables':[5]}");
    }

    private static void assertRefusedPair(String text, String settings) {
        assertRefused(text, "{'remotes':null,'databases':{'D':null},'understudy':{'databases':{'D':" + settings + "}}}");
    }

    private static void assertRefusedDatabase(String text, String database) {
        assertRefused(text, "{'remotes':null,'databases':{'D':" + database + "}}");
    }

    private static void assertRefused(String text, String json) {
        String message = assertThrows(AdministrationException.class, () -> read(json)).getMessage();
        assertTrue(message.contains(text), message);
    }

    @Test
    void someServiceModelsBecomeOthersWithoutAClose() {
        DatabaseSettings standalone = new InFile(FileKind.STANDALONE);
        DatabaseSettings clustered = new InFile(FileKind.CLUSTERED);
        DatabaseSettings pair = new ActiveBackup(null, false, List.of());
        DatabaseSettings relay = new Relay(source("a", null, null, null));
        assertTrue(standalone.canBecome(pair) && pair.canBecome(standalone) && pair.canBecome(pair) && relay.canBecome(relay));
        assertTrue(InFile.ANY.canBecome(clustered) && clustered.canBecome(InFile.ANY) && standalone.canBecome(InFile.ANY));
        assertFalse(standalone.canBecome(clustered) || clustered.canBecome(standalone) || clustered.canBecome(pair) || pair.canBecome(clustered));
        assertFalse(relay.canBecome(InFile.ANY) || InFile.ANY.canBecome(relay) || pair.canBecome(relay) || relay.canBecome(pair));
    }
}
