package dev.understudy.cluster.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.data.json.JsonReader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The envelope of transactions that another member passes on. */
class ForwardedBatchTest {
    private static ForwardedBatch read(String text) {
        return ForwardedBatch.read(new JsonReader(text.replace('\'', '"').getBytes(StandardCharsets.UTF_8)));
    }

    @Test
    void anUnknownMemberIsNotTakenForTransactions() {
        ForwardedBatch batch = read("{'from':'a','origin':'o','later':[[1,['x']]],'term':3,'all':['mine'],'last':[]}");
        assertEquals(List.of("a", "o", 3L), List.of(batch.from(), batch.origin(), batch.term()));
        batch.transactions().beginArray();
        assertTrue(batch.transactions().nextElement());
        assertEquals("mine", batch.transactions().readString());
    }

    @Test
    void anEnvelopeWithoutTransactionsIsRefused() {
        assertNull(read("{'from':'a','origin':'o','term':3,'later':[[1,['x']]]}"));
    }
}
