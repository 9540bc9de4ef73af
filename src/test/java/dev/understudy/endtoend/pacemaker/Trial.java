package dev.understudy.endtoend.pacemaker;

import dev.understudy.support.pair.Acknowledgement;
import dev.understudy.support.pair.Ledger;
import dev.understudy.support.pair.ServerNumbers;
import dev.understudy.support.pair.Trouble;
import dev.understudy.support.pair.Waiting;
import dev.understudy.support.pair.Writers;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;

/** Writers write through the address that moves, something befalls the cluster, Pacemaker acts, all is mended, and accounts are settled. */
public final class Trial {
    private static final Duration START_LIMIT = Duration.ofSeconds(90);
    private static final int WRITERS = 4;
    private static final int SHORTEST_CALM_MS = 300;
    private static final int LONGEST_CALM_MS = 1_000;
    private static final int AFTERWARDS_MS = 1_000;

    private final Cluster cluster;
    private final Incident incident;
    private final Random random;
    private final Writers clients;
    private final Writers onNode;
    private long begin;
    private long end;
    private boolean recovered;
    private boolean moved;

    private Trial(Cluster cluster, Incident incident, Load load, int number, Random random) {
        this.cluster = cluster;
        this.incident = incident;
        this.random = random;
        ServerNumbers numbers = new ServerNumbers();
        int first = 2 * number * WRITERS;
        clients = new Writers(Cluster.ADDRESS, Cluster::insert, numbers, WRITERS, first, load.patience, load.restMs);
        onNode = new Writers(Cluster.ADDRESS, Cluster::insert, numbers, incident.hasClientsOnNode() ? 1 : 0, first + WRITERS, load.patience, load.restMs);
    }

    /** How long a writer waits for a reply before it reconnects, and how long it rests after one. */
    public enum Load {
        /** Notices a dead server quickly, and leaves enough CPU time for the cluster on an idle machine. */
        STEADY(Duration.ofMillis(300), 2),
        /** For a machine that runs other tests too. */
        LIGHT(Duration.ofSeconds(3), 20);

        private final Duration patience;
        private final long restMs;

        Load(Duration patience, long restMs) {
            this.patience = patience;
            this.restMs = restMs;
        }
    }

    /**
     * How a trial ended.
     *
     * @param acknowledged how many writes the writers were told to be done
     * @param lost those of them that are in the end not in the database
     * @param silenceSeconds the longest time in which none of the clients was acknowledged anything, from the incident until all was mended
     * @param whileAnotherServed how many writes a server acknowledged while another did, too
     * @param recovered whether another server acknowledged a write before anything was mended
     * @param moved whether the active server was on another node in the end
     */
    public record Outcome(int acknowledged, List<Ledger.Entry> lost, double silenceSeconds, int whileAnotherServed, boolean recovered, boolean moved) {}

    /** Plays a trial under {@link Load#STEADY}. */
    public static Outcome play(Cluster cluster, Incident incident, int number, Random random, Duration limit) throws IOException {
        return play(cluster, incident, Load.STEADY, number, random, limit);
    }

    /**
     * Plays a trial.
     *
     * @param number the trial's number in this cluster's life, by which its writes are known
     * @param random decides when the incident comes
     * @param limit how long another server may take to acknowledge something; after that all is mended
     */
    public static Outcome play(Cluster cluster, Incident incident, Load load, int number, Random random, Duration limit) throws IOException {
        incident.prepare(cluster);
        cluster.awaitReady();
        cluster.clear();
        Trial trial = new Trial(cluster, incident, load, number, random);
        trial.run(limit);
        return trial.reckon();
    }

    private void run(Duration limit) throws IOException {
        String active = cluster.promoted();
        try (Writers _ = clients; Writers _ = onNode) {
            cluster.lab().client(() -> start(clients));
            cluster.lab().node(active, () -> start(onNode));
            Waiting.until(START_LIMIT, () -> clients.allWrite() && onNode.allWrite(), () -> "not all writers get an answer: " + clients.refusals());
            Waiting.pause(random.nextInt(SHORTEST_CALM_MS, LONGEST_CALM_MS));
            Set<Integer> before = servers(0);
            begin = System.nanoTime();
            incident.happen(cluster, active);
            recovered = isAcknowledgedByAnother(before, limit);
            Waiting.pause(AFTERWARDS_MS);
            incident.mend(cluster, active);
            cluster.awaitReady();
            end = System.nanoTime();
        }
        moved = !cluster.promoted().equals(active);
    }

    private static Void start(Writers writers) {
        writers.start();
        return null;
    }

    private Set<Integer> servers(long since) {
        return clients.acknowledgements().stream().filter(one -> one.time() > since).map(Acknowledgement::server).collect(Collectors.toSet());
    }

    private boolean isAcknowledgedByAnother(Set<Integer> before, Duration limit) {
        try {
            Waiting.until(limit, () -> !before.containsAll(servers(begin)), () -> "");
            return true;
        } catch (Trouble e) {
            return false;
        }
    }

    private Outcome reckon() throws IOException {
        Set<Ledger.Entry> present = cluster.entries();
        List<Ledger.Entry> lost = new ArrayList<>(clients.missing(present));
        lost.addAll(onNode.missing(present));
        List<Acknowledgement> all = new ArrayList<>(clients.acknowledgements());
        all.addAll(onNode.acknowledgements());
        return new Outcome(all.size(), lost, Acknowledgement.longestSilence(clients.acknowledgements(), begin, end) / 1e9,
                Acknowledgement.whileAnotherServed(all), recovered, moved);
    }
}
