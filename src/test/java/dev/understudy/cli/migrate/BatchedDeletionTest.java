package dev.understudy.cli.migrate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.understudy.support.DatabaseFile;
import dev.understudy.support.EmbeddedServers;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@EmbeddedServers
class BatchedDeletionTest {
    private static final String SCHEMA = """
            {"name":"D","version":"1.0.0","tables":{
             "Shared":{"isRoot":true,"columns":{"n":{"type":"integer"}}},
             "Child":{"columns":{"shared":{"type":{"key":{"type":"uuid","refTable":"Shared"}}}}},
             "Parent":{"isRoot":true,"columns":{"children":{"type":{"key":{"type":"uuid","refTable":"Child"},"min":0,"max":"unlimited"}}}}}}""";
    private static final List<String> TABLES = List.of("Shared", "Child", "Parent");
    /** More than one batch. */
    private static final int PARENTS = 120;
    private static final int CHILDREN = 2;

    @TempDir
    Path directory;

    @Test
    void emptiesADatabaseWhateverTheOrderOfItsTables() {
        String family = "['D',{'op':'insert','table':'Shared','uuid-name':'s','row':{}}," + IntStream.range(0, CHILDREN)
                .mapToObj(i -> "{'op':'insert','table':'Child','uuid-name':'c" + i + "','row':{'shared':['named-uuid','s']}},").collect(Collectors.joining())
                + IntStream.range(0, CHILDREN).mapToObj(i -> "['named-uuid','c" + i + "']")
                        .collect(Collectors.joining(",", "{'op':'insert','table':'Parent','row':{'children':['set',[", "]]}}]"));
        try (ServerProcess server = ServerProcess.plan(ServerKind.PEER, directory).database(DatabaseFile.create(ServerKind.PEER, directory, "d", SCHEMA))
                .start(); JsonRpcClient client = server.connect()) {
            for (int i = 0; i < PARENTS; i++) {
                assertNull(client.transact(family).findValue("error"));
            }
            new BatchedDeletion(server.socket(), "D").run(TABLES);
            TABLES.forEach(table -> assertEquals(0, client.transact("['D',{'op':'select','table':'" + table + "','where':[]}]").at("/0/rows").size()));
        }
    }
}
