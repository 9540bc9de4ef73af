package dev.understudy.net.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The other side has said all that it will say, and may still listen. */
@Timeout(60)
class HalfClosedTest extends OneListener {
    private static final String ECHO = "{\"method\":\"echo\",\"params\":[1],\"id\":7}";
    private static final String ECHO_REPLY = "{\"id\":7,\"result\":[1],\"error\":null}";
    private static final String REQUEST = "{\"method\":\"list_dbs\",\"params\":[],\"id\":8}";

    private static void shutDown(RawClient client) throws IOException {
        client.channel.shutdownOutput();
    }

    @Test
    void whatWasAskedIsHandedOverBeforeTheEnd() throws IOException {
        try (RawClient client = client()) {
            client.send(ECHO + REQUEST + ECHO + "{\"meth");
            shutDown(client);
            assertEquals(ECHO_REPLY, client.receive());
            assertTrue(client.receive().contains("Recorded"));
            assertEquals(ECHO_REPLY, client.receive());
            assertNull(client.receive());
        }
        assertEquals(CloseReason.END_OF_FILE, recorder.awaitClosed());
    }

    @Test
    void answersMayBeLongerThanASocketHolds() throws IOException {
        byte[] part = ("{\"method\":\"note\",\"params\":[\"" + "x".repeat(1_000_000) + "\"],\"id\":null}").getBytes(StandardCharsets.UTF_8);
        recorder.reaction = (connection, message) -> {
            for (int i = 0; i < 20; i++) {
                connection.send(part);
            }
        };
        for (boolean tcp : new boolean[] {false, true}) {
            try (Listener internet = wire.listen("ptcp:0:127.0.0.1", recorder.acceptor());
                    RawClient client = tcp ? RawClient.tcp(internet.boundPort()) : client()) {
                client.send(REQUEST + REQUEST);
                shutDown(client);
                for (int i = 0; i < 40; i++) {
                    assertEquals(part.length, client.receive().length());
                }
                assertNull(client.receive());
            }
        }
    }

    @Test
    void theEndWaitsForAPausedHandler() throws IOException {
        AtomicBoolean paused = new AtomicBoolean();
        recorder.reaction = (connection, message) -> {
            connection.pause();
            paused.set(true);
        };
        try (RawClient client = client()) {
            client.send(REQUEST + REQUEST);
            shutDown(client);
            Waiting.until("pause", paused::get);
            recorder.reaction = (connection, message) -> connection.sendCopy(message.text(), 0, message.text().length);
            recorder.connection.resume();
            assertEquals(REQUEST, client.receive());
            assertNull(client.receive());
        }
        assertEquals(CloseReason.END_OF_FILE, recorder.awaitClosed());
    }

    @Test
    void anEchoWaitsForItsTurnButNotForLong() {
        AtomicBoolean paused = new AtomicBoolean();
        recorder.reaction = (connection, message) -> {
            connection.pause();
            paused.set(true);
        };
        try (RawClient client = client()) {
            client.send(REQUEST + ECHO + REQUEST);
            assertEquals(ECHO_REPLY, client.receive(), "though nothing before it is answered");
            Waiting.until("pause", paused::get);
            recorder.reaction = (connection, message) -> connection.sendCopy(message.text(), 0, message.text().length);
            recorder.connection.resume();
            assertEquals(REQUEST, client.receive(), "and it is answered once");
        }
        recorder.awaitClosed();
    }
}
