package dev.understudy.server.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Who waits for whom among the replies to one client. */
class ReplyOrderTest {
    private final ReplyOrder order = new ReplyOrder(() -> false);
    private final List<String> sent = new ArrayList<>();

    private ReplyOrder.Place request() {
        ReplyOrder.Place place = new ReplyOrder.Place(null);
        order.add(place);
        return place;
    }

    private void reply(ReplyOrder.Place place, String text) {
        if (order.isTurnOf(place)) {
            sent.add(text);
            order.advance();
        } else {
            order.reply(place, () -> sent.add(text));
        }
    }

    @Test
    void repliesWaitForThoseBefore() {
        ReplyOrder.Place first = request();
        ReplyOrder.Place second = request();
        order.add(() -> sent.add("echo"));
        ReplyOrder.Place third = request();
        reply(third, "third");
        reply(second, "second");
        assertEquals(List.of(), sent);
        assertTrue(order.blocks());
        reply(first, "first");
        assertEquals(List.of("first", "second", "echo", "third"), sent);
        assertTrue(order.isEmpty());
        assertFalse(order.blocks());
    }

    @Test
    void whatWaitsForOthersLetsThemPass() {
        ReplyOrder.Place waits = request();
        ReplyOrder.Place next = request();
        order.add(() -> sent.add("echo"));
        reply(next, "next");
        waits.letPass();
        order.advance();
        assertEquals(List.of("next", "echo"), sent);
        assertTrue(order.isEmpty());
        reply(waits, "waits");
        assertEquals(List.of("next", "echo", "waits"), sent);
    }

    @Test
    void nothingLeavesWhileSomethingIsBeingSent() {
        ReplyOrder.Place passed = request();
        ReplyOrder.Place first = request();
        passed.letPass();
        order.hold();
        reply(first, "first");
        reply(passed, "passed");
        assertEquals(List.of(), sent);
        order.release();
        assertEquals(List.of("first", "passed"), sent);
    }

    @Test
    void aReplyMayBeginSomethingLong() {
        ReplyOrder.Place first = request();
        ReplyOrder.Place second = request();
        order.reply(second, () -> sent.add("second"));
        order.reply(first, () -> {
            sent.add("first");
            order.hold();
        });
        assertEquals(List.of("first"), sent);
        order.release();
        assertEquals(List.of("first", "second"), sent);
    }
}
