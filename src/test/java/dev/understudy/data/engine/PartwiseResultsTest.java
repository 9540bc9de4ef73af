package dev.understudy.data.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonWriter;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Results that are written in parts are those that are written in one piece. */
class PartwiseResultsTest {
    private static final int ROWS = 300;
    private static final List<String> REQUESTS = List.of(
            "{'op':'select','table':'Ship','where':[]}",
            "{'op':'select','table':'Ship','where':[],'columns':['crew']}",
            "{'op':'select','table':'Ship','where':[['crew','==',3]],'columns':['name','crew'],'sort':['name']},{'op':'select','table':'Ship','where':[]}",
            "{'op':'comment','comment':'nothing'},{'op':'select','table':'Ship','where':[['name','==','none']]},{'op':'comment','comment':'more'}",
            "{'op':'select','table':'Ship','where':[]},{'op':'select','table':'None','where':[]},{'op':'comment','comment':'never'}");

    private final Stage stage = Stage.of("'Ship':{'isRoot':true,'columns':{'name':{'type':'string'},'crew':{'type':'integer'}},'indexes':[['name']]}");
    private EffortLimit effort = EffortLimit.UNLIMITED;

    private String inParts(DatabaseSnapshot snapshot, String operations, int partBytes) {
        JsonWriter text = new JsonWriter();
        TransactionContext context = new TransactionContext(true, false, lock -> false, AccessControl.NONE, 0, effort);
        byte[] params = Stage.bytes(Stage.json("['D'," + operations + "]"));
        Lookups lookups = new Lookups(stage.database, snapshot, new JsonReader(params));
        TransactRequest request = TransactRequest.read(stage.database.readOnlyView(snapshot), lookups, context, new JsonReader(params), text);
        StringBuilder all = new StringBuilder();
        int from = 0;
        boolean complete;
        do {
            complete = request.writePart(partBytes);
            assertTrue(text.length() < partBytes + 500, () -> "a part of " + text.length() + " bytes");
            all.append(text.toString().substring(from));
            text.beginPart(16);
            from = 1;
        } while (!complete);
        return Stage.abbreviated(all.toString());
    }

    @Test
    void partsOfAnyLengthMakeTheSameText() {
        for (int i = 0; i < ROWS; i++) {
            stage.play(Stage.insert("Ship", i + 1, "'name':'ship " + i + "','crew':" + i % 7));
        }
        for (String request : REQUESTS) {
            String whole = stage.play(request);
            for (int partBytes : new int[] {2, 50, 333, 4_000, 1 << 20}) {
                assertEquals(whole, inParts(stage.database.snapshot(), request, partBytes), () -> request + " in parts of " + partBytes + " bytes");
            }
        }
    }

    @Test
    void aLookupOnASnapshotScansNothingAndIgnoresLaterChanges() {
        stage.play(IntStream.range(0, ROWS).mapToObj(i -> Stage.insert("Ship", i + 1, "'name':'ship " + i + "'")).toArray(String[]::new));
        String lookups = Stream.of("['_uuid','==',@1]", "['_uuid','==',@2]", "['_uuid','==',@3],['crew','==',0]", "['_uuid','==',@9]", "['_uuid','==',@999]",
                        "['name','==','ship 0']", "['name','==','ship 1']", "['name','==','ship 299']", "['name','==','new 700']", "['name','==',7]")
                .map(where -> "{'op':'select','table':'Ship','where':[" + where + "]}").collect(Collectors.joining(","));
        String expected = stage.play(lookups);
        DatabaseSnapshot snapshot = stage.database.snapshot();
        effort = new EffortLimit(0, 1_000, Integer.MAX_VALUE, Long.MAX_VALUE);
        assertEquals(expected, inParts(snapshot, lookups, 4_000));
        stage.play("{'op':'delete','table':'Ship','where':[['_uuid','==',@1]]}",
                "{'op':'update','table':'Ship','where':[['_uuid','==',@2]],'row':{'name':'ship 0'}}",
                "{'op':'update','table':'Ship','where':[['_uuid','==',@3]],'row':{'crew':1}}");
        stage.play(IntStream.range(400, 1_000).mapToObj(i -> Stage.insert("Ship", i, "'name':'new " + i + "'")).toArray(String[]::new));
        assertEquals(expected, inParts(snapshot, lookups, 4_000));
    }

    @Test
    void rowsThatSayTheSameAreToldOnce() {
        for (int i = 0; i < ROWS; i++) {
            stage.play(Stage.insert("Ship", i + 1, "'name':'ship " + i + "','crew':" + i % 3));
        }
        assertEquals("[{'rows':[{'crew':0},{'crew':1},{'crew':2}]}]",
                stage.play("{'op':'select','table':'Ship','where':[],'columns':['crew'],'sort':['crew']}"));
    }

    /** What changes something cannot be answered in parts, as nobody knows yet what becomes of it. */
    @Test
    void aTransactionMaySelectOnlySoMuchInOnePiece() {
        stage.play(Stage.insert("Ship", 1, "'name':'" + "a".repeat(500) + "'"), Stage.insert("Ship", 2, "'name':'" + "b".repeat(500) + "'"));
        stage.effort = EffortLimit.ofMemory(2_000);
        assertEquals("", stage.play(Stage.insert("Ship", 3, ""), "{'op':'select','table':'Ship','where':[]}"));
        assertEquals(new TransactOutcome.TooLong(), stage.outcome);
        assertEquals(2, stage.database.rowCount(stage.database.schema().table("Ship")));
    }
}
