package dev.understudy.cli.understudy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.understudy.net.wire.JsonRpcMessage;
import java.nio.charset.StandardCharsets;
import java.time.LocalTime;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The commands escape what they print, even if the server did not. */
class TerminalTextTest {
    private static String text(String reply) {
        return ServerCommands.text(JsonRpcMessage.parse(reply.replace('\'', '"').getBytes(StandardCharsets.UTF_8)));
    }

    @Test
    void repliesAndRefusalsKeepOnlyTheirNewlines() {
        assertEquals("a\\u001b[2J\n", text("{'id':0,'result':'a\\u001b[2J\\n','error':null}"));
        assertEquals("a\\u001b[2J\n", text("{'id':0,'result':null,'error':'a\\u001b[2J\\n'}"));
    }

    @Test
    void topShowsEachTextOnItsLine() {
        TopSample sample = new TopSample(0, "a", List.of(), 0, List.of(), List.of(), List.of("x\n\033[2J"));
        assertEquals("x\\n\\u001b[2J", TopScreen.lines(sample, sample, LocalTime.NOON).get(1));
    }
}
