package dev.understudy.server.metrics;

import dev.understudy.base.memory.Reservation;
import dev.understudy.net.tls.Tls;
import dev.understudy.pair.vote.VoteStatus;
import dev.understudy.serve.health.HealthJudgement;
import dev.understudy.serve.role.PeerStatus;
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
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** All figures in Prometheus' text format. One thread at a time. */
public final class Metrics {
    public static final String CONTENT_TYPE = PrometheusTextFormatWriter.CONTENT_TYPE;

    /** Adds the figures of this process, for a reader who may browse or one who may not. */
    private final BiConsumer<Scrape, Boolean> source;
    /** Null for a witness. */
    private final OvnContents contents;
    private final PrometheusTextFormatWriter writer = PrometheusTextFormatWriter.create();
    /** Heap, collections, threads and the process, by the client library. */
    private PrometheusRegistry machine;

    public Metrics(Administration server, ProgramFacts program, Sampler samples) {
        OwnMetrics own = new OwnMetrics(server);
        HostFacts host = HostFacts.find();
        contents = new OvnContents(server.observation(), host);
        OvnMetrics ovn = new OvnMetrics(server, program, samples, contents, host);
        source = (scrape, mayBrowse) -> {
            own.add(scrape, mayBrowse);
            ovn.add(scrape);
        };
    }

    /** For a witness. Its health has the metrics of a database's, so that the same alerts cover it. */
    public Metrics(Supplier<HealthJudgement> health, Supplier<VoteStatus> votes, Tls tls) {
        contents = null;
        source = (scrape, _) -> {
            VoteStatus vote = votes.get();
            OwnMetrics.add(PeerStatus.WITNESS, health.get(), scrape);
            scrape.add("understudy_vote_term", vote.term());
            scrape.add("understudy_vote_leader", vote.state() == VoteStatus.State.LEADING);
            Optional.ofNullable(tls.certificateValidUntil()).ifPresent(end -> scrape.add("understudy_certificate_expiry_seconds", end.getEpochSecond()));
        };
    }

    /** The figures that reveal what databases contain, which the caller must close; null if there are none. */
    public ContentMetrics contents(Reservation memory) {
        return contents == null ? null : contents.open(memory);
    }

    /** All other figures. Their number does not grow with the databases. */
    public byte[] text(boolean mayBrowse) {
        if (machine == null) {
            machine = new PrometheusRegistry();
            JvmMetrics.builder().register(machine);
        }
        Scrape scrape = new Scrape();
        source.accept(scrape, mayBrowse);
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
