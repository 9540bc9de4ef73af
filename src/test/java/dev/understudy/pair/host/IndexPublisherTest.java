package dev.understudy.pair.host;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.understudy.pair.protocol.PersistentFacts;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.ServerId;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Writes cost the clients of {@code _Server} few updates, and those that matter are not late. */
class IndexPublisherTest {
    private final List<Long> published = new ArrayList<>();
    private long index;
    private long nowMs;
    private PersistentFacts facts = PersistentFacts.NONE;
    private final IndexPublisher publisher = new IndexPublisher(() -> OptionalLong.of(index), () -> facts, () -> nowMs, () -> published.add(index));

    private void write() {
        index++;
        publisher.written();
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
        publisher.refresh();
        assertEquals(List.of(1L, index), published);
    }

    @Test
    void theFirstWriteWithoutABackupIsPublishedAtOnce() {
        write();
        write();
        Epoch epoch = new Epoch(1, new ServerId("a"));
        facts = new PersistentFacts(epoch, new Register(2, epoch, new TreeSet<>(List.of(epoch.active())), null), epoch, new TreeSet<>(), null, epoch, 1,
                false, false);
        write();
        write();
        assertEquals(List.of(1L, 3L), published);
    }

    @Test
    void newClientsGetARecentIndexAndShareOneUpdate() {
        write();
        nowMs += IndexPublisher.REFRESH_MS;
        for (int client = 0; client < 3; client++) {
            write();
            publisher.refresh();
        }
        assertEquals(List.of(1L, 2L), published);
    }
}
