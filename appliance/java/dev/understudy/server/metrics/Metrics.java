package dev.understudy.server.metrics;

import dev.understudy.server.assembly.Administration;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.instrumentation.jvm.JvmMetrics;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/** All figures in Prometheus' text format. One thread at a time. */
public final class Metrics {
    public static final String CONTENT_TYPE = PrometheusTextFormatWriter.CONTENT_TYPE;

    private final OwnMetrics own;
    private final OvnMetrics ovn;
    private final OvnContents contents;
    private final PrometheusTextFormatWriter writer = PrometheusTextFormatWriter.create();
    /** Heap, collections, threads and the process, by the client library. */
    private PrometheusRegistry machine;

    public Metrics(Administration server, ProgramFacts program, Sampler samples) {
        own = new OwnMetrics(server);
        HostFacts host = HostFacts.find();
        contents = new OvnContents(server.observation(), host);
        ovn = new OvnMetrics(server, program, samples, contents, host);
    }

    /** @param isAuthorized whether whoever asks may be told what databases contain */
    public byte[] text(boolean isAuthorized) {
        if (machine == null) {
            machine = new PrometheusRegistry();
            JvmMetrics.builder().register(machine);
        }
        Scrape scrape = new Scrape();
        own.add(scrape);
        if (isAuthorized) {
            contents.add(scrape);
        }
        ovn.add(scrape);
        List<MetricSnapshot> all = new ArrayList<>(scrape.snapshots());
        machine.scrape().forEach(all::add);
        try {
            ByteArrayOutputStream text = new ByteArrayOutputStream();
            writer.write(text, new MetricSnapshots(all));
            return text.toByteArray();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
