package dev.understudy.serve.forward;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.understudy.data.json.JsonFramer;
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
        ForwardedBatch batch = read("{'from':'a','origin':'o','later':[[1,['x']]],'term':3,'all':[['mine']],'last':[]}");
        assertEquals(List.of("a", "o", 3L), List.of(batch.from(), batch.origin(), batch.term()));
        assertEquals("[[\"mine\"]]", new String(ForwardMessage.raw(batch.transactions()), StandardCharsets.UTF_8));
    }

    @Test
    void aRequestMayBeNestedAsDeeplyAsOnItsClientsConnection() {
        String request = "[".repeat(JsonFramer.NESTING_LIMIT_LEVELS) + "]".repeat(JsonFramer.NESTING_LIMIT_LEVELS);
        assertEquals(3, read("{'from':'a','origin':'o','all':[[1," + request + "]],'term':3}").term());
    }

    @Test
    void anEnvelopeWithoutTransactionsIsRefused() {
        assertNull(read("{'from':'a','origin':'o','term':3,'later':[[1,['x']]]}"));
    }
}
