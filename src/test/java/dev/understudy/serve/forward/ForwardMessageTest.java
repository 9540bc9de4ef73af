package dev.understudy.serve.forward;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.understudy.data.json.JsonException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class ForwardMessageTest {
    @Test
    void aMissingNumberIsNotGuessed() {
        byte[] message = "{\"locks\":[],\"last_request\":7}".getBytes(StandardCharsets.UTF_8);
        assertEquals(7, ForwardMessage.extra(message, "last_request"));
        assertThrows(JsonException.class, () -> ForwardMessage.extra(message, "tried_at"));
    }
}
