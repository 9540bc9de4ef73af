package dev.understudy.cli.understudy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.DatabaseReplacement;
import dev.understudy.data.json.JsonStream;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.SchemaReader;
import dev.understudy.support.DatabaseFile;
import dev.understudy.support.EmbeddedServers;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server that checks references and collects rows after each transaction ends up with every row. */
@EmbeddedServers
class BatchedCopyTest {
    private static final int ROWS = 3_000;
    private static final String SCHEMA = """
            {'name':'D','version':'1.0.0','tables':{
             'Switch':{'isRoot':true,'columns':{'ports':{'type':{'key':{'type':'uuid','refTable':'Port'},'min':0,'max':'unlimited'}},
              'queues':{'type':{'key':'integer','value':{'type':'uuid','refTable':'Queue'},'min':0,'max':'unlimited'}}}},
             'Group':{'isRoot':true,'columns':{'ports':{'type':{'key':{'type':'uuid','refTable':'Port','refType':'weak'},'min':0,'max':'unlimited'}}}},
             'Binding':{'isRoot':true,'indexes':[['group']],'columns':{'group':{'type':{'key':{'type':'uuid','refTable':'Group'},'min':0,'max':1}}}},
             'Alarm':{'isRoot':true,'columns':{'text':{'type':'string'},'port':{'type':{'key':{'type':'uuid','refTable':'Port','refType':'weak'}}}}},
             'Port':{'columns':{'text':{'type':'string'},'queue':{'mutable':false,'type':{'key':{'type':'uuid','refTable':'Queue'},'min':0,'max':1}}}},
             'Queue':{'columns':{'text':{'type':'string'},'next':{'type':{'key':{'type':'uuid','refTable':'Queue'},'min':0,'max':1}}}}}}
            """.replace('\'', '"');
    private static final String TEXT = "'text':'" + "x".repeat(100) + "'";

    @TempDir
    Path directory;

    private final DatabaseSchema schema = SchemaReader.read(SCHEMA.getBytes(StandardCharsets.UTF_8));

    private static String join(int count, IntFunction<String> element) {
        return IntStream.range(0, count).mapToObj(element).collect(Collectors.joining(","));
    }

    private static UUID uuid(String table, int number) {
        return new UUID((long) number << 32, table.hashCode());
    }

    private static String reference(String table, int number) {
        return "['uuid','" + uuid(table, number) + "']";
    }

    private static String table(String name, int count, IntFunction<String> columns) {
        return "'" + name + "':{" + join(count, i -> "'" + uuid(name, i) + "':{'new':{" + columns.apply(i) + "}}") + "}";
    }

    private Database load(String contents) {
        MirrorDownload download = new MirrorDownload(schema);
        download.accept(JsonStream.of(contents.replace('\'', '"').getBytes(StandardCharsets.UTF_8), 0));
        return download.finish();
    }

    /** The queues belong to the ports, then to the switch, and the last two only to each other. */
    private Database source(int alarms) {
        String ports = "'ports':['set',[" + join(ROWS, i -> reference("Port", i)) + "]]";
        String queues = "'queues':['map',[" + join(ROWS, i -> "[" + i + "," + reference("Queue", ROWS + i) + "]") + "]]";
        return load("{" + String.join(",", table("Switch", 1, _ -> ports + "," + queues), table("Group", ROWS, i -> i < 2 ? ports : ""),
                table("Binding", ROWS, i -> "'group':" + reference("Group", i)),
                table("Alarm", alarms, i -> TEXT + ",'port':" + reference("Port", ROWS - 1 - i)),
                table("Port", ROWS, i -> TEXT + ",'queue':" + reference("Queue", i)),
                table("Queue", 2 * ROWS + 2, i -> i < 2 * ROWS ? TEXT : "'next':" + reference("Queue", i ^ 1))) + "}");
    }

    /** Returns the lengths of the transactions. */
    private List<Integer> copy(Database source) {
        List<Integer> lengths = new ArrayList<>();
        Path file = DatabaseFile.create(ServerKind.PEER, directory, "d", SCHEMA);
        try (ServerProcess target = ServerProcess.plan(ServerKind.PEER, directory).database(file).start(); JsonRpcClient client = target.connect()) {
            BatchedCopy.run(source, MirrorOperations.requireEmpty(schema), operations -> {
                lengths.add(operations.length());
                assertEquals(List.of(), client.transact(Json.parse(operations.endArray().toString())).findParents("error"));
            });
            Database copied = load(client.call("monitor", Json.parse(new MirrorDownload(schema).request().toString())).expectResult().toString());
            assertEquals(0, DatabaseReplacement.ready(source.snapshot(), copied).rowCount());
        }
        return lengths;
    }

    @Test
    void everyTransactionIsShort() {
        List<Integer> lengths = copy(source(0));
        assertTrue(lengths.stream().allMatch(length -> length < 2 * BatchedCopy.BATCH_BYTES), lengths::toString);
    }

    @Test
    void aRequiredWeakReferenceWaitsForItsRow() {
        copy(source(ROWS));
    }
}
