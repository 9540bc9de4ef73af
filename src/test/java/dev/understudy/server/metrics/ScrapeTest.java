package dev.understudy.server.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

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
}
