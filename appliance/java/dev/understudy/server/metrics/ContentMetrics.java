package dev.understudy.server.metrics;

import dev.understudy.base.memory.Account;
import dev.understudy.base.memory.MemoryBudget;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CancellationException;

/** Writes gauges that have a line for each row or element, part by part, in Prometheus' text format. One thread at a time, except for {@link #close}. */
public final class ContentMetrics {
    /** A part ends with the first line beyond this. */
    private static final int PART_CHARACTERS = 32 << 10;
    /** A part exists as characters, as bytes, and in the socket's buffer. */
    static final int BUFFER_BYTES = 4 * PART_CHARACTERS;

    private final Account pins;
    /** Null once it is closed, so that a client that does not read keeps no rows in memory. */
    private volatile Cursor cursor;

    /** @param rows the samples of each row, which are computed as they are taken */
    record Gauge(String name, Iterator<Iterator<Sample>> rows) {}

    /** @param labels names and values in turn, sorted by name */
    record Sample(double value, String... labels) {}

    private static final class Cursor {
        private final Iterator<Gauge> gauges;
        private String name;
        private boolean hasHeading;
        private Iterator<Iterator<Sample>> rows = Collections.emptyIterator();
        private Iterator<Sample> samples = Collections.emptyIterator();

        Cursor(List<Gauge> gauges) {
            this.gauges = gauges.iterator();
        }

        /** Returns whether there is another sample. */
        boolean advance() {
            while (!samples.hasNext()) {
                if (rows.hasNext()) {
                    samples = rows.next();
                } else if (gauges.hasNext()) {
                    Gauge gauge = gauges.next();
                    name = gauge.name();
                    rows = gauge.rows();
                    hasHeading = false;
                } else {
                    return false;
                }
            }
            return true;
        }

        void write(Sample sample, StringBuilder text) {
            if (!hasHeading) {
                text.append("# HELP ").append(name).append(' ').append(MetricCatalogue.entry(name).help())
                        .append("\n# TYPE ").append(name).append(" gauge\n");
                hasHeading = true;
            }
            text.append(name);
            for (int i = 0; i < sample.labels().length; i += 2) {
                text.append(i == 0 ? '{' : ',').append(sample.labels()[i]).append("=\"").append(escaped(sample.labels()[i + 1])).append('"');
            }
            text.append("} ").append(sample.value()).append('\n');
        }
    }

    /** @param budget ends a scrape that keeps too many old rows, as it would end a slow client */
    ContentMetrics(List<Gauge> gauges, MemoryBudget budget) {
        cursor = new Cursor(gauges);
        pins = budget.open(_ -> cursor = null);
        pins.setClient(true);
    }

    /** For the old rows that this keeps in memory. */
    Account pins() {
        return pins;
    }

    /**
     * Returns null after the last part.
     *
     * @throws CancellationException if it was closed, also by the budget
     */
    public byte[] next() {
        Cursor present = cursor;
        if (present == null) {
            throw new CancellationException("the scrape was ended to free its memory");
        }
        StringBuilder text = new StringBuilder();
        while (text.length() < PART_CHARACTERS && present.advance()) {
            present.write(present.samples.next(), text);
        }
        return text.isEmpty() ? null : text.toString().getBytes(StandardCharsets.UTF_8);
    }

    /** Nearly all labels are short ASCII, and stay as they are. */
    private static String escaped(String label) {
        boolean isSimple = label.length() <= Scrape.LABEL_LIMIT_CHARACTERS;
        for (int i = 0; isSimple && i < label.length(); i++) {
            char c = label.charAt(i);
            isSimple = c >= ' ' && c <= '~' && c != '"' && c != '\\';
        }
        return isSimple ? label : Scrape.plainLabel(label).replace("\\", "\\\\").replace("\"", "\\\"");
    }

    public void close() {
        cursor = null;
        pins.close();
    }
}
