package dev.understudy.server.assembly;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.net.group.Health;
import dev.understudy.serve.configuration.ConfigurationFile;
import dev.understudy.serve.configuration.FailoverSettings;
import dev.understudy.serve.health.Finding;
import dev.understudy.serve.health.FindingCode;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A remote has every restriction that a file or a row gives it, or it stays closed. */
class RestrictedRemotesTest {
    private static final String SCHEMA = """
            {'name':'C','version':'1.0.0','tables':{
            'Root':{'isRoot':true,'columns':{'plain':{'type':{'key':'string','min':0,'max':'unlimited'}},
              'rows':{'type':{'key':{'type':'uuid','refTable':'Row'},'min':0,'max':'unlimited'}},
              'odd':{'type':{'key':{'type':'uuid','refTable':'Odd'},'min':0,'max':'unlimited'}}}},
            'Row':{'columns':{'target':{'type':'string'},'read_only':{'type':'boolean'},'role':{'type':'string'},
              'other_config':{'type':{'key':'string','value':'string','min':0,'max':'unlimited'}}}},
            'Odd':{'columns':{'target':{'type':'string'},'read_only':{'type':'string'},'role':{'type':{'key':'string','min':0,'max':2}}}},
            'Item':{'isRoot':true,'columns':{'name':{'type':'string'}}},
            'RBAC_Role':{'isRoot':true,'columns':{'name':{'type':'string'}}}}}""".replace('\'', '"');

    @TempDir
    private Path directory;

    private TestServer server;
    private JsonRpcClient administrator;
    private Configurator configurator;

    @BeforeEach
    void start() {
        server = TestServer.start(directory, 1);
        server.serve("C", SCHEMA);
        administrator = server.connect();
        administrator.transact("['C',{'op':'insert','table':'Root','row':{}}]");
        configurator = new Configurator(server.server, FailoverSettings.DEFAULT, _ -> { });
    }

    @AfterEach
    void stop() {
        administrator.close();
        server.close();
    }

    private ConfigurationFile file(String remotes) throws IOException {
        Path path = Files.writeString(directory.resolve("configuration"), ("{'databases':null,'remotes':{" + remotes + "}}").replace('\'', '"'));
        return new ConfigurationFile(path, name -> name, List.of());
    }

    private void addRow(String table, String row) {
        String answer = administrator.transact("['C',{'op':'insert','table':'" + table + "','uuid-name':'r','row':" + row + "},{'op':'mutate','table':'Root',"
                + "'where':[],'mutations':[['" + (table.equals("Row") ? "rows" : "odd") + "','insert',['named-uuid','r']]]}]").toString();
        assertFalse(answer.contains("error"), answer);
    }

    private JsonRpcClient connect() throws IOException {
        Waiting.until("the remote listens", () -> Files.exists(directory.resolve("s")));
        return JsonRpcClient.connect(directory.resolve("s"));
    }

    /** Empty if the remote takes the write. */
    private String writeError() throws IOException {
        try (JsonRpcClient client = connect()) {
            return client.transact("['C',{'op':'insert','table':'Item','row':{}}]").at("/0/error").asText();
        }
    }

    private List<Finding> findings() {
        return server.server.health().get("C").findings();
    }

    private void awaitClosed(String cause) {
        Waiting.until(TestServer.PATIENCE, () -> !Files.exists(directory.resolve("s")) && findings().stream().anyMatch(finding ->
                finding.code() == FindingCode.REMOTE_UNAVAILABLE && finding.health() == Health.DEGRADED && finding.reason().contains(cause)),
                () -> findings().toString());
        assertTrue(server.log().contains(cause), server.log());
    }

    @Test
    void aMisspelledRestrictionKeepsItsRemoteClosedUntilItIsCorrected() throws IOException {
        assertEquals(List.of(), configurator.start(file("'punix:s':{'read_only':true}").read()));
        awaitClosed("\"read_only\" is not a known option");
        assertEquals(List.of(), configurator.reload(file("'punix:s':{'read-only':true}")));
        assertEquals("not allowed", writeError());
        Waiting.until("no finding is left", () -> findings().isEmpty());
    }

    @Test
    void aReloadWithAMistakeKeepsTheRestrictionAndFails() throws IOException {
        configurator.start(file("'punix:s':{'read-only':true}").read());
        assertEquals(List.of("punix:s: in the configuration file, \"role\" must be a string"), configurator.reload(file("'punix:s':{'role':1}")));
        assertEquals("not allowed", writeError());
    }

    @Test
    void aColumnThatHasGoneIsAFinding() throws IOException {
        configurator.start(file("'db:C,Root,plain':null").read());
        administrator.request("convert", Json.array().add("C").add(Json.parse(SCHEMA.replace("plain", "other"))));
        awaitClosed("has no column \"plain\"");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            'db:C,Root,rows':{'read-only':true}                  | {}                 | not allowed
            'db:C,Root,plain':{'read-only':true}                 | {}                 | not allowed
            'db:C,Root,rows':{'role':'r'}                        | {}                 | permission error
            'db:C,Root,rows':{'role':'r'}                        | {'role':'r'}       | permission error
            'db:C,Root,plain':{'role':'r'},'db:C,Root,rows':null | {}                 | permission error
            'db:C,Root,rows':null,'punix:s':{'read-only':true}   | {}                 | not allowed
            'db:C,Root,rows':null,'punix:./s':{'read-only':true} | {}                 | not allowed
            'db:C,Root,rows':null                                | {'read_only':true} | not allowed
            """)
    void restrictionsAddUp(String remotes, String row, String error) throws IOException {
        administrator.transact("['C',{'op':'update','table':'Root','where':[],'row':{'plain':'punix:s'}}]");
        addRow("Row", "{'target':'punix:s'}");
        addRow("Row", "{'target':'punix:s'" + (row.equals("{}") ? "}" : "," + row.substring(1)));
        addRow("Row", "{'target':'punix:s'}");
        assertEquals(List.of(), configurator.start(file(remotes).read()));
        assertEquals(error, writeError());
    }

    @Test
    void aMistakeInADatabaseRemoteClosesAllThatItNames() throws IOException {
        configurator.start(file("'db:C,Root,rows':{'read-only':'true'}").read());
        awaitClosed("db:C,Root,rows: ");
        addRow("Row", "{'target':'punix:s'}");
        awaitClosed("punix:s: ");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            Row | {'target':'punix:s','role':'other'}                          | two roles
            Row | {'target':'punix:s','other_config':['map',[['role','r']]]}   | other_config:role restricts nothing
            Odd | {'target':'read_only'}                                       | looks like a misplaced restriction
            Odd | {'target':'punix:s','read_only':'true'}                      | read_only must be one boolean
            Odd | {'target':'punix:s','role':['set',['a','b']]}                | role must be one string
            """)
    void aRowWhoseRestrictionCannotApplyClosesItsRemote(String table, String row, String cause) throws IOException {
        addRow("Odd", "{'target':'punix:s'}");
        configurator.start(file("'db:C,Root,rows':null,'db:C,Root,odd':{'role':'r'}").read());
        assertEquals("permission error", writeError());
        addRow(table, row);
        awaitClosed(cause);
    }
}
