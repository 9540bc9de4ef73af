package dev.understudy.server.metrics;

import dev.understudy.base.vlog.Durations;
import dev.understudy.base.vlog.PlainText;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The figures of one moment, collected one by one. Labels that other programs have chosen need not tell two databases apart: of values with the same ones the
 * greatest counts.
 */
final class Scrape {
    private static final String TOTAL = "_total";
    /** Clients choose some label values, such as the name of a chassis. A longer one is cut. */
    static final int LABEL_LIMIT_CHARACTERS = 1_024;
    private static final double[] LIMITS_SECONDS = limits();

    private final Map<String, Map<Labels, Double>> values = new LinkedHashMap<>();
    private final Map<String, HistogramSnapshot.Builder> histograms = new LinkedHashMap<>();

    private static double[] limits() {
        double[] limits = new double[Durations.CLASSES];
        for (int i = 0; i < limits.length; i++) {
            limits[i] = Durations.limitSeconds(i);
        }
        return limits;
    }

    /** Adds a value. Labels are given as names and values in turn. */
    void add(String name, double value, String... labels) {
        values.computeIfAbsent(name, key -> new LinkedHashMap<>()).merge(plain(labels), value, Math::max);
    }

    /** Adds 1 for true and 0 for false. */
    void add(String name, boolean value, String... labels) {
        add(name, value ? 1 : 0, labels);
    }

    /** Adds durations. */
    void add(String name, Durations durations, String... labels) {
        long[] counts = new long[Durations.CLASSES];
        for (int i = 0; i < counts.length; i++) {
            counts[i] = durations.count(i);
        }
        histograms.computeIfAbsent(name, key -> HistogramSnapshot.builder().name(name).help(MetricCatalogue.entry(name).help()))
                .dataPoint(HistogramSnapshot.HistogramDataPointSnapshot.builder().classicHistogramBuckets(ClassicHistogramBuckets.of(LIMITS_SECONDS, counts))
                        .sum(durations.totalSeconds()).labels(plain(labels)).build());
    }

    static String plainLabel(String text) {
        return PlainText.line(text, LABEL_LIMIT_CHARACTERS);
    }

    private static Labels plain(String... labels) {
        return Labels.of(Stream.of(labels).map(Scrape::plainLabel).toArray(String[]::new));
    }

    List<MetricSnapshot> snapshots() {
        List<MetricSnapshot> all = new ArrayList<>();
        values.forEach((name, points) -> all.add(snapshot(name, points)));
        histograms.values().forEach(builder -> all.add(builder.build()));
        return all;
    }

    private static MetricSnapshot snapshot(String name, Map<Labels, Double> points) {
        MetricCatalogue.Entry entry = MetricCatalogue.entry(name);
        return switch (entry.kind()) {
            case GAUGE -> {
                GaugeSnapshot.Builder gauge = GaugeSnapshot.builder().name(name).help(entry.help());
                points.forEach((labels, value) -> gauge.dataPoint(new GaugeSnapshot.GaugeDataPointSnapshot(value, labels, null)));
                yield gauge.build();
            }
            case COUNTER -> {
                CounterSnapshot.Builder counter = CounterSnapshot.builder().name(name.substring(0, name.length() - TOTAL.length())).help(entry.help());
                points.forEach((labels, value) -> counter.dataPoint(new CounterSnapshot.CounterDataPointSnapshot(value, labels, null, 0)));
                yield counter.build();
            }
            case HISTOGRAM -> throw new IllegalArgumentException(name + " is a histogram, not a single value");
        };
    }
}
