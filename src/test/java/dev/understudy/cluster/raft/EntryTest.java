package dev.understudy.cluster.raft;

import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.understudy.data.json.JsonException;
import dev.understudy.fuzz.Inputs;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EntryTest {
    @ParameterizedTest
    @ValueSource(strings = {"{'term':1}\n", "{'term':1,'after':'x','imported':[null,{}]}\n", "{'term':1,'after':'00000000-0000-0000-0000-000000000001'}"})
    void anIncompleteEntryIsRefused(String text) {
        assertThrows(JsonException.class, () -> Entry.decode(Inputs.json(text)));
    }
}
