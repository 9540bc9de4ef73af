package dev.understudy.server.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.understudy.base.memory.MemoryBudget;
import dev.understudy.base.memory.Use;
import dev.understudy.support.pair.Waiting;
import java.lang.ref.WeakReference;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.Test;

class ScrapeTest {
    @Test
    void labelsArePlainAndBounded() {
        Scrape scrape = new Scrape();
        for (String name : List.of("a\n\033[7m", "b".repeat(5_000), "b".repeat(6_000))) {
            scrape.add("ovn_chassis_info", 1, "name", name);
        }
        assertEquals(List.of("a\\n\\u001b[7m", "b".repeat(1_024) + "..."),
                scrape.snapshots().getFirst().getDataPoints().stream().map(point -> point.getLabels().get("name")).toList());
    }

    @Test
    void theLabelsOfContentsAreEscapedToo() {
        ContentMetrics metrics = new ContentMetrics(List.of(new ContentMetrics.Gauge("ovn_chassis_info",
                List.of(List.of(new ContentMetrics.Sample(1, "ip", "plain", "name", "a\"\n")).iterator()).iterator())), MemoryBudget.unlimited());
        assertEquals("""
                # HELP ovn_chassis_info 1 per chassis
                # TYPE ovn_chassis_info gauge
                ovn_chassis_info{ip="plain",name="a\\"\\\\n"} 1.0
                """, new String(metrics.next(), StandardCharsets.UTF_8));
        assertNull(metrics.next());
    }

    @Test
    void aScrapeThatTheBudgetEndsReleasesItsRowsWithoutBeingRead() {
        MemoryBudget budget = new MemoryBudget(1 << 20);
        List<ContentMetrics.Gauge> gauges = new ArrayList<>();
        WeakReference<Object> held = new WeakReference<>(gauges);
        ContentMetrics metrics = new ContentMetrics(gauges, budget);
        gauges = null;
        metrics.pins().add(Use.SNAPSHOTS, 2 << 20);
        Waiting.until(Duration.ofSeconds(60), () -> {
            System.gc();
            return held.refersTo(null);
        }, () -> "the rows are still held");
        assertThrows(CancellationException.class, metrics::next);
    }
}
