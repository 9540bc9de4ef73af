package dev.understudy.relay.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.understudy.base.memory.Reservation;
import dev.understudy.data.engine.Changes;
import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.Predecessor;
import dev.understudy.data.engine.Row;
import dev.understudy.data.engine.RowChange;
import dev.understudy.data.engine.UuidSource;
import dev.understudy.data.json.JsonException;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.schema.SchemaReader;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.IntegerAtom;
import dev.understudy.data.value.UuidAtom;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a source tells, put together and applied. */
class StagingTest {
    private static final String A = "aaaaaaaa-1ee7-4cc7-b359-ccf8f48b05e5";
    private static final String B = "bbbbbbbb-1ee7-4cc7-b359-ccf8f48b05e5";
    private static final String C = "cccccccc-1ee7-4cc7-b359-ccf8f48b05e5";
    private static final String CONTENTS = "{'T':{'" + A + "':{'initial':{'n':1,'s':['set',['x','y']]}},'" + B + "':{'initial':{'n':2}}}}";

    private final UuidSource uuids = new Random(1)::nextLong;
    private final DatabaseSchema schema = SchemaReader.read(bytes("{'name':'D','version':'1.0.0','tables':{'T':{'isRoot':true,'indexes':[['n']],'columns':{"
            + "'n':{'type':'integer'},'s':{'type':{'key':'string','min':0,'max':3}},'m':{'type':{'key':'string','value':'integer','min':0,'max':'unlimited'}},"
            + "'o':{'type':{'key':'string','min':0,'max':1}},"
            + "'w':{'type':{'key':{'type':'uuid','refTable':'T','refType':'weak'},'min':0,'max':'unlimited'}}}}}}"));
    private final TableSchema table = schema.table("T");

    private static byte[] bytes(String text) {
        return text.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
    }

    private static TableUpdates differences(String text) {
        return new TableUpdates(true, bytes(text), 0);
    }

    private Database load(TableUpdates contents) {
        PartwiseStaging staging = new PartwiseStaging(schema, uuids, Predecessor.NONE);
        staging.add(contents);
        return staging.finish();
    }

    private static Changes apply(Database database, TableUpdates update) {
        return SourceTransaction.apply(database, List.of(update), Long.MAX_VALUE);
    }

    private Row row(Database database, String uuid) {
        return database.row(table, UuidAtom.parse(uuid));
    }

    private String text(Database database, String uuid, String column) {
        return row(database, uuid).get(table.column(column)).toString();
    }

    @Test
    void onlyWhatDiffersChangesWhenContentsAreReplaced() {
        Database before = load(differences(CONTENTS));
        Staging staging = Staging.of(before.snapshot(),
                load(differences("{'T':{'" + C + "':{'initial':{'n':3}},'" + A + "':{'initial':{'s':['set',['y','x']],'n':7}}}}")));
        List<RowChange> changes = staging.changes().tables().getFirst().rows();
        assertEquals(3, changes.size());
        Row a = row(staging.database(), A);
        assertFalse(a.differsIn(table.column("s").index(), row(before, A)));
        assertEquals(IntegerAtom.of(7), a.get(table.column("n")));
        assertNotSame(row(before, A), a);
        assertNull(row(staging.database(), B));

        Staging same = Staging.of(before.snapshot(), load(differences(CONTENTS)));
        assertSame(Changes.NONE, same.changes());
        assertSame(row(before, A), row(same.database(), A));
        assertEquals(before.atomCount(), same.database().atomCount());
        apply(same.database(), differences("{'T':{'" + A + "':{'modify':{'n':2}},'" + B + "':{'modify':{'n':1}}}}"));
        assertEquals("1", text(before, A, "n"));
    }

    @Test
    void differencesAreApplied() {
        Database database = load(differences(CONTENTS));
        Changes changes = apply(database, differences("{'T':{'" + A + "':{'modify':{'s':['set',['y','z']],'m':['map',[['k',1]]],'o':'v'}},'"
                + B + "':{'delete':null},'" + C + "':{'insert':{'w':['uuid','" + A + "']}}}}"));
        assertEquals(3, changes.rowCount());
        assertEquals("[x, z]", text(database, A, "s"));
        apply(database, differences("{'T':{'" + A + "':{'modify':{'s':'z','m':['map',[['k',2],['l',3]]],'o':['set',[]]}}}}"));
        assertEquals("x", text(database, A, "s"));
        assertEquals("{k=2, l=3}", text(database, A, "m"));
        assertEquals("[]", text(database, A, "o"));
    }

    @Test
    void oldAndNewContentsAreApplied() {
        TableUpdates contents = new TableUpdates(false, bytes("{'T':{'" + A + "':{'new':{'n':1,'s':'x'}}}}"), 0);
        Database database = load(contents);
        apply(database, new TableUpdates(false, bytes("{'T':{'" + A + "':{'old':{'n':1},'new':{'n':2,'s':'x'}},'" + B
                + "':{'new':{'n':1}}}}"), 0));
        assertEquals("2", text(database, A, "n"));
        apply(database, new TableUpdates(false, bytes("{'T':{'" + B + "':{'old':{'n':1}}}}"), 0));
        assertNull(row(database, B));
    }

    @Test
    void danglingWeakReferencesOfASourceAreLeftOut() {
        String contents = "{'T':{'" + A + "':{'initial':{'n':1,'w':['set',[['uuid','" + B + "'],['uuid','" + A + "']]]}}}}";
        assertEquals(A, text(load(differences(contents)), A, "w"));
    }

    /** A copy would double the memory of the download, and nothing would be charged for it. */
    @Test
    void correctingADownloadCopiesNoOtherRow() {
        Database served = load(differences(CONTENTS));
        PartwiseStaging staging = new PartwiseStaging(schema, uuids, new Predecessor(served.snapshot(), Reservation.unlimited(), () -> { }));
        staging.add(differences("{'T':{'" + A + "':{'initial':{'n':1,'w':['uuid','" + C + "']}},'" + B + "':{'initial':{'n':2}}}}"));
        assertSame(row(served, B), row(staging.finish(), B));
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "{'T':{'" + A + "':{'insert':{'n':5}}}}", "{'T':{'" + C + "':{'modify':{'n':5}}}}", "{'T':{'" + C + "':{'delete':null}}}",
        "{'T':{'" + B + "':{'delete':null},'" + C + "':{'delete':null}}}"})
    void whatDoesNotFitIsInconsistentAndChangesNothing(String update) {
        Database database = load(differences(CONTENTS));
        Row a = row(database, A);
        Row b = row(database, B);
        assertThrows(InconsistentException.class, () -> apply(database, differences(update)));
        assertSame(a, row(database, A));
        assertSame(b, row(database, B));
        assertEquals(2, database.rowCount(table));
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "{'U':{}}", "{'T':{'no-uuid':{'delete':null}}}", "{'T':{'" + C + "':{}}}", "{'T':{'" + C + "':{'initial':{},'delete':null}}}",
        "{'T':{'" + C + "':{'upsert':{}}}}", "{'T':{'" + C + "':{'insert':7}}}", "{'T':{'" + C + "':{'insert':{'x':1}}}}",
        "{'T':{'" + C + "':{'insert':{'n':'one'}}}}", "{'T':{'" + B + "':{'delete':null},'" + C + "':{'insert':{'n':1}}}}",
        "{'T':{'" + A + "':{'modify':{'s':['set',['p','q']]}}}}"})
    void whatIsWrongIsRefusedAndChangesNothing(String update) {
        Database database = load(differences(CONTENTS));
        Row a = row(database, A);
        assertThrows(OvsdbException.class, () -> apply(database, differences(update)));
        assertSame(a, row(database, A));
        assertEquals(2, database.rowCount(table));
    }

    @Test
    void anUpdateThatCopiesTooMuchIsRefusedAndChangesNothing() {
        Database database = load(differences(CONTENTS));
        Row a = row(database, A);
        List<TableUpdates> update = List.of(differences("{'T':{'" + A + "':{'modify':{'n':8}},'" + B + "':{'modify':{'n':9}}}}"));
        String error = assertThrows(OvsdbException.class, () -> SourceTransaction.apply(database, update, a.arrayBytes())).getMessage();
        assertEquals("resources exhausted: the changed rows need more than " + a.arrayBytes() + " bytes of memory", error);
        assertSame(a, row(database, A));
    }

    @ParameterizedTest
    @ValueSource(strings = {"[]", "{'T':[]}", "{'T':{'" + A + "':[]}}", "{'T':{'" + A + "':7}}", "null", ""})
    void whatIsOfAnotherFormIsRefused(String contents) {
        assertThrows(JsonException.class, () -> load(differences(contents)));
    }

    @Test
    void contentsThatNameARowTwiceAreRefused() {
        TableUpdates contents = differences("{'T':{'" + A + "':{'initial':{}},'" + A + "':{'initial':{}}}}");
        assertThrows(InconsistentException.class, () -> load(contents));
    }
}
