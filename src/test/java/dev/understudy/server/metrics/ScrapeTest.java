package dev.understudy.server.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.understudy.base.memory.MemoryBudget;
import java.nio.charset.StandardCharsets;
import java.util.List;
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
                List.of(List.of(new ContentMetrics.Sample(1, "ip", "plain", "name", "a\"\n")).iterator()).iterator())), MemoryBudget.unlimited().open());
        assertEquals("""
                # HELP ovn_chassis_info 1 per chassis
                # TYPE ovn_chassis_info gauge
                ovn_chassis_info{ip="plain",name="a\\"\\\\n"} 1.0
                """, new String(metrics.next(), StandardCharsets.UTF_8));
        assertNull(metrics.next());
    }
}
