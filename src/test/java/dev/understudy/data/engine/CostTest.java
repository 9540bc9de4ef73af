package dev.understudy.data.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonWriter;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The cost of a transaction follows its work. Allocated bytes and steps stand in for time. */
class CostTest {
    private static final String TABLES = """
            'Group':{'isRoot':true,'columns':{
              'numbers':{'type':{'key':'integer','min':0,'max':'unlimited'}},
              'pairs':{'type':{'key':'integer','value':'integer','min':0,'max':'unlimited'}},
              'owned':{'type':{'key':{'type':'uuid','refTable':'Port'},'min':0,'max':'unlimited'}},
              'known':{'type':{'key':{'type':'uuid','refTable':'Group','refType':'weak'},'min':0,'max':'unlimited'}},
              'named':{'type':{'key':'integer','value':{'type':'uuid','refTable':'Group','refType':'weak'},'min':0,'max':'unlimited'}}}},
            'Port':{'columns':{'name':{'type':'string'}}}""";
    private static final String FIRST = "'table':'Group','where':[['_uuid','==',@1]]";
    private static final EffortLimit SHORT = new EffortLimit(Integer.MAX_VALUE, 5_000, Integer.MAX_VALUE, Long.MAX_VALUE);

    private static String list(int count, IntFunction<String> item) {
        return IntStream.range(0, count).mapToObj(item).collect(Collectors.joining(","));
    }

    private static String mutate(String column, String mutator, String argument) {
        return "{'op':'mutate'," + FIRST + ",'mutations':[['" + column + "','" + mutator + "'," + argument + "]]}";
    }

    /** For a transaction on a row that has {@code size} elements and pairs, from 0 on. */
    private static long allocatedBytes(int size, String operations) {
        Stage stage = Stage.of(TABLES);
        stage.play(Stage.insert("Group", 1, "'numbers':['set',[" + list(size, i -> "" + i) + "]],'pairs':['map',[" + list(size, i -> "[" + i + ",0]") + "]]"));
        JsonReader request = new JsonReader(Stage.bytes(Stage.json("['D'," + operations + "]")));
        TransactionContext context = new TransactionContext(false, false, _ -> false, AccessControl.NONE, 0, EffortLimit.UNLIMITED);
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        TransactOutcome outcome = TransactRequest.execute(stage.database, context, request, new JsonWriter());
        long bytes = threads.getCurrentThreadAllocatedBytes() - before;
        assertInstanceOf(TransactOutcome.Committed.class, outcome);
        return bytes;
    }

    @Test
    void manyOperationsOnOneValueCostTheSameEach() {
        // The factor spreads the elements over all chunks.
        List<IntFunction<String>> operations = List.of(
                i -> mutate("numbers", "insert", "" + i * 7919 % 5003),
                i -> mutate("pairs", "insert", "['map',[[" + i * 7919 % 5003 + ",1]]]"),
                i -> mutate("numbers", "delete", "" + i * 7919 % 5003) + "," + mutate("numbers", "insert", "" + (-1 - i)),
                i -> mutate("pairs", "delete", "" + i * 7919 % 5003) + ",{'op':'select'," + FIRST + ",'columns':['_uuid']}",
                i -> "{'op':'comment','comment':'number " + i + "'}");
        for (IntFunction<String> operation : operations) {
            for (int size : new int[] {50, 5_000}) {
                long bytesEach = allocatedBytes(size, list(5_000, operation)) / 5_000;
                assertTrue(bytesEach < 8_000, () -> bytesEach + " bytes for each " + operation.apply(1) + " at a size of " + size);
            }
        }
    }

    @Test
    void mutationsThatCancelEachOtherChangeNothing() {
        Stage stage = Stage.of(TABLES);
        stage.play(Stage.insert("Group", 1, "'numbers':['set',[" + list(1_000, i -> "" + i) + "]]"));
        stage.play(list(1_000, i -> mutate("numbers", "delete", "" + i)), list(1_000, i -> mutate("numbers", "insert", "" + i)));
        assertEquals(Changes.NONE, stage.changes());
    }

    @Test
    void theElementsThatLeaveASetAreChargedOnce() {
        Stage stage = Stage.of(TABLES);
        stage.play(Stage.insert("Group", 1, "'numbers':['set',[" + list(2_000, i -> "" + i) + "]]"));
        stage.effort = EffortLimit.ofMemory(1 << 20);
        assertEquals("[{'count':1}]", stage.play("{'op':'mutate'," + FIRST + ",'mutations':[" + list(2_000, i -> "['numbers','delete'," + i + "]") + "]}"));
    }

    private static void assertIsLong(String contents, String operations) {
        assertExceeds(SHORT, contents, operations);
    }

    private static void assertExceeds(EffortLimit limit, String contents, String operations) {
        Stage stage = Stage.of(TABLES);
        stage.play(contents);
        String before = stage.contents();
        stage.effort = limit;
        assertEquals("[{'count':1}]", stage.play(mutate("pairs", "delete", "7")));
        stage.play(operations);
        assertEquals(new TransactOutcome.TooLong(), stage.outcome);
        assertEquals(before, stage.contents());
        stage.effort = EffortLimit.UNLIMITED;
        stage.play(operations);
        assertInstanceOf(TransactOutcome.Committed.class, stage.outcome);
    }

    @Test
    void aShortRequestIsLongIfItCollectsManyRows() {
        assertIsLong(list(500, i -> Stage.insert("Port", 2 + i, "")) + ","
                + Stage.insert("Group", 1, "'owned':['set',[" + list(500, i -> "@" + (2 + i)) + "]]"),
                "{'op':'delete'," + FIRST + "}");
    }

    @Test
    void aShortRequestIsLongIfManyRowsLoseAWeakReference() {
        assertIsLong(list(500, i -> Stage.insert("Group", 1 + i, i == 0 ? "" : "'known':@1")), "{'op':'delete'," + FIRST + "}");
    }

    @Test
    void theRowsThatOnlyTheCommitChangesNeedMemoryToo() {
        EffortLimit limit = EffortLimit.ofMemory(50_000);
        String delete = "{'op':'delete'," + FIRST + "}";
        assertExceeds(limit, list(500, i -> Stage.insert("Port", 2 + i, "")) + ","
                + Stage.insert("Group", 1, "'owned':['set',[" + list(500, i -> "@" + (2 + i)) + "]]"), delete);
        assertExceeds(limit, list(500, i -> Stage.insert("Group", 1 + i, i == 0 ? "" : "'known':@1")), delete);
    }

    @Test
    void setsThatOutgrowThePackedFormNeedMemory() {
        int size = Packing.COLLECTION_LIMIT_ELEMENTS;
        String groups = list(100, i -> Stage.insert("Group", 1 + i, "'numbers':['set',[" + list(size, n -> "" + (10_000 + i * size + n)) + "]]"));
        assertExceeds(EffortLimit.ofMemory(70_000), groups, "{'op':'mutate','table':'Group','where':[],'mutations':[['numbers','insert',1]]}");
    }

    @Test
    void aShortRequestIsLongIfItScansOften() {
        assertIsLong(list(500, i -> Stage.insert("Group", 1 + i, "")), list(20, _ -> "{'op':'delete','table':'Group','where':[['numbers','==',1]]}"));
    }

    @Test
    void aShortRequestIsLongIfItRewritesALargeSet() {
        String contents = Stage.insert("Group", 1, "'numbers':['set',[" + list(10_000, i -> "" + i) + "]]");
        assertIsLong(contents, mutate("numbers", "+=", "1"));
        assertIsLong(contents, "{'op':'update'," + FIRST + ",'row':{'numbers':1}}");
    }

    @Test
    void aLargeMapLosesThePairsWhoseValuesAreDeleted() {
        Stage stage = Stage.of(TABLES);
        stage.play(list(200, i -> Stage.insert("Group", 2 + i, "'numbers':" + i % 2)),
                Stage.insert("Group", 1, "'named':['map',[" + list(200, i -> "[" + i + ",@" + (2 + i) + "]") + "]]"));
        stage.play("{'op':'delete','table':'Group','where':[['numbers','==',1]]}");
        assertEquals("[{'rows':[{'named':['map',[" + list(100, i -> "[" + 2 * i + ",@" + (2 + 2 * i) + "]") + "]]}]}]",
                stage.play("{'op':'select'," + FIRST + ",'columns':['named']}"));
    }
}
