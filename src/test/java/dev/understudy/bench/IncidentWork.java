package dev.understudy.bench;

import dev.understudy.endtoend.pacemaker.Agent;
import dev.understudy.endtoend.pacemaker.Cluster;
import dev.understudy.endtoend.pacemaker.Incident;
import dev.understudy.endtoend.pacemaker.Trial;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;

/**
 * Four writers, a cluster run by Pacemaker, one incident a round, and what became of the writes that had been acknowledged. Each round has a cluster of its
 * own: the idle one of the other agent would take processor time from the one that is measured.
 *
 * @param name the name on the command line
 * @param label the incident in words
 * @param incident what it is
 * @param goalSeconds the longest time without an acknowledgement that is wanted, or NaN
 * @param nodes how many nodes the cluster has
 * @param options of the lab's command "up"
 * @param seed decides when incidents come
 */
record IncidentWork(String name, String label, Incident incident, double goalSeconds, int nodes, List<String> options, long seed) implements Work {
    /** A server that nobody takes over from within this time is taken for one that nobody ever does. */
    private static final Duration RECOVERY_LIMIT = Duration.ofSeconds(30);

    private Figure silence() {
        return Figure.lower(label, "longest time without an acknowledgement", "s").goal(goalSeconds);
    }

    private Figure acknowledged() {
        return Figure.higher(label, "acknowledged in all rounds", "writes").total();
    }

    private Figure lost() {
        return Figure.lower(label, "of these lost", "writes").goal(0).total();
    }

    private Figure together() {
        return Figure.lower(label, "acknowledged while another server did, too", "writes").goal(0).total();
    }

    private Figure stuck() {
        return Figure.lower(label, "no other server within 30 s", "rounds").total();
    }

    @Override
    public List<Figure> figures() {
        return List.of(silence(), acknowledged(), lost(), together(), stuck());
    }

    @Override
    public double roundsLimitSeconds() {
        return Double.POSITIVE_INFINITY;
    }

    @Override
    public Stand open(ServerKind kind, Path directory) {
        return new IncidentStand(kind);
    }

    private final class IncidentStand implements Stand {
        private final ServerKind kind;
        private int round;

        IncidentStand(ServerKind kind) {
            this.kind = kind;
        }

        @Override
        public void round(Sample sample) throws IOException {
            List<String> all = new ArrayList<>(options);
            if (kind.isOurs()) {
                all.add("--programs=" + kind.program().getParent());
            }
            try (Cluster cluster = new Cluster(kind.isOurs() ? Agent.OURS : Agent.OVN, "bench", nodes, all.toArray(String[]::new))) {
                Trial.Outcome outcome = Trial.play(cluster, incident, 0, new Random(seed + ++round), RECOVERY_LIMIT);
                sample.record(silence(), outcome.silenceSeconds());
                sample.record(acknowledged(), outcome.acknowledged());
                sample.record(lost(), outcome.lost().size());
                sample.record(together(), outcome.whileAnotherServed());
                sample.record(stuck(), outcome.recovered() ? 0 : 1);
                System.err.printf(Locale.ROOT, "%s, %s, round %d: %.2f s without an acknowledgement; %d of %d writes lost%n", name, kind.name(), round,
                        outcome.silenceSeconds(), outcome.lost().size(), outcome.acknowledged());
            }
        }

        @Override
        public void close() {
            // A round takes its cluster away.
        }
    }
}
