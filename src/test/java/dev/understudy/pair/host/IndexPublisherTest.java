package dev.understudy.pair.host;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** Writes cost the clients of {@code _Server} few updates. */
class IndexPublisherTest {
    private final List<Long> published = new ArrayList<>();
    private long index;
    private long nowMs;
    private final IndexPublisher publisher = new IndexPublisher(() -> OptionalLong.of(index), () -> nowMs, () -> published.add(index));

    private void write() {
        index++;
        publisher.review();
    }

    @Test
    void writesArePublishedOnceInAPeriodAndSilenceNever() {
        for (; nowMs < IndexPublisher.PERIOD_MS; nowMs++) {
            write();
        }
        publisher.review();
        nowMs += 2 * IndexPublisher.PERIOD_MS;
        publisher.review();
        assertEquals(List.of(1L, index), published);
    }
}
