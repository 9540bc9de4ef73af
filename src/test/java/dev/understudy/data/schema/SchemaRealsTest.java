package dev.understudy.data.schema;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.fuzz.Inputs;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A schema means the same before and after it is stored with reals of 15 digits. */
class SchemaRealsTest {
    private static DatabaseSchema schema(String constraint) {
        return SchemaReader.read(Inputs.json("{'name':'D','tables':{'T':{'columns':{'r':{'type':{'key':{'type':'real'," + constraint + "}}}}}}}"));
    }

    private static BaseType key(DatabaseSchema schema) {
        return schema.table("T").column("r").type().key();
    }

    @ParameterizedTest
    @ValueSource(strings = {"'minReal':0.12345678901234567", "'maxReal':0.12345678901234567", "'minReal':1.7976931348623157e308", "'enum':0.10000000000000002"})
    void aConstraintSurvivesARestart(String constraint) {
        DatabaseSchema schema = schema(constraint);
        BaseType stored = key(SchemaReader.read(schema.text()));
        assertEquals(key(schema).range(), stored.range());
        assertEquals(key(schema).enumeration(), stored.enumeration());
    }

    @Test
    void valuesThatWouldBeStoredAsDuplicatesAreRefused() {
        OvsdbException refused = assertThrows(OvsdbException.class, () -> schema("'enum':['set',[0.1,0.10000000000000002]]"));
        assertTrue(refused.getMessage().contains("duplicate"), refused::getMessage);
    }
}
