package dev.understudy.server.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.Json;
import dev.understudy.support.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The dashboard and the alerts of docs/monitoring ask for metrics that there are, and Prometheus' own tool takes the alerts. */
class MonitoringFilesTest {
    private static final Path DIRECTORY = Path.of("docs/monitoring").toAbsolutePath();
    private static final Pattern METRIC = Pattern.compile("\\b(?:understudy|ovn)_\\w+");

    @TempDir
    Path directory;

    @Test
    void everyMetricThatIsAskedForIsTold() throws IOException {
        TreeSet<String> unknown = new TreeSet<>();
        for (String file : new String[] {"grafana.json", "alerts.yml"}) {
            Matcher metrics = METRIC.matcher(Files.readString(DIRECTORY.resolve(file)));
            while (metrics.find()) {
                String name = metrics.group().replaceAll("_seconds_(bucket|count|sum)$", "_seconds");
                if (!MetricCatalogue.entries().containsKey(name)) {
                    unknown.add(file + ": " + name);
                }
            }
        }
        assertEquals(new TreeSet<>(), unknown);
    }

    @Test
    void aMetricIsDocumentedInTheWordsOfItsHelp() throws IOException {
        String documentation = Files.readString(DIRECTORY.resolve("README.md"));
        MetricCatalogue.entries().forEach((name, entry) -> assertTrue(
                documentation.contains("| `" + name + "` | " + entry.kind().name().toLowerCase(Locale.ROOT) + " | " + entry.help() + " |"), name));
    }

    @Test
    void theDashboardIsJson() throws IOException {
        assertEquals("Understudy", Json.parse(Files.readString(DIRECTORY.resolve("grafana.json"))).get("title").asText());
    }

    @Test
    void alertsComeWhenTheyShall() throws IOException {
        Program.of("promtool", "check", "rules", DIRECTORY.resolve("alerts.yml").toString()).output();
        String tests = Files.readString(Path.of("src/test/resources/monitoring/alerts-test.yml")).replace("ALERTS", DIRECTORY.resolve("alerts.yml").toString());
        Program.of("promtool", "test", "rules", Files.writeString(directory.resolve("tests.yml"), tests).toString()).output();
    }
}
