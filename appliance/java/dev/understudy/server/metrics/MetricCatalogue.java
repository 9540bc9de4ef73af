package dev.understudy.server.metrics;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/** The names of all metrics of ours, what kind they are and what they say: the one source of the help of the endpoint and of docs/monitoring/README.md. */
final class MetricCatalogue {
    /** What a metric is to Prometheus. */
    enum Kind { GAUGE, COUNTER, HISTOGRAM }

    /** A metric. */
    record Entry(Kind kind, String help) {}

    private static final Map<String, Entry> ENTRIES = read();

    private MetricCatalogue() {
    }

    private static Map<String, Entry> read() {
        Map<String, Entry> entries = new LinkedHashMap<>();
        try (BufferedReader lines = new BufferedReader(new InputStreamReader(MetricCatalogue.class.getResourceAsStream("metrics.txt"),
                StandardCharsets.UTF_8))) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                String[] words = line.split(" ", 3);
                entries.put(words[0], new Entry(Kind.valueOf(words[1].toUpperCase(Locale.ROOT)), words[2]));
            }
            return entries;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** All, in the order of the documentation. */
    static Map<String, Entry> entries() {
        return ENTRIES;
    }

    /** What is known of a metric; one that is not in the list is a mistake of ours. */
    static Entry entry(String name) {
        Entry entry = ENTRIES.get(name);
        if (entry == null) {
            throw new IllegalArgumentException("metric " + name + " is not in metrics.txt");
        }
        return entry;
    }
}
