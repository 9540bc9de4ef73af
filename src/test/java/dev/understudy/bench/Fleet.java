package dev.understudy.bench;

import java.io.IOException;
import java.nio.channels.Selector;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** The connections of all simulated clients, on the caller's thread. A client that loses its connection comes back, as a real one does. */
final class Fleet implements AutoCloseable {
    /** How many clients connect before the others are served again. */
    private static final int CONNECTS_AT_ONCE = 16;
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(250);
    /** Open vSwitch's client library waits at most this long for a connection and its handshake. The kernel would keep trying for two minutes. */
    private static final long CONNECT_LIMIT_NS = TimeUnit.SECONDS.toNanos(8);
    /** On a saturated machine, drains run at their lowest rate, and a rolling restart of 10,000 clients can take over 15 minutes. */
    private static final long LIMIT_MINUTES = 40;

    private final Selector selector = Selector.open();
    private final FleetLink.Buffers buffers = new FleetLink.Buffers();
    private final FleetServers servers;
    private final List<FleetClient> clients = new ArrayList<>();
    /** The clients that are not current, and since when. */
    private final Map<FleetClient, Long> behind = new HashMap<>();
    private final ArrayDeque<FleetClient> toConnect = new ArrayDeque<>();
    /** Oldest first. */
    private final ArrayDeque<Connecting> connecting = new ArrayDeque<>();
    private long retryAtNs = System.nanoTime();
    private Action<FleetClient> onGlobalChange = client -> { };
    private Tally tally = new Tally();

    interface Action<T> {
        void run(T argument) throws IOException;
    }

    private record Connecting(FleetClient client, FleetLink link, long deadlineNs) {}

    /** Runs an action at a steady rate, with a number that counts up. */
    record Load(double perSecond, Action<Integer> action) {}

    /** What has happened since the last {@link #count}. */
    static final class Tally {
        final long startNs = System.nanoTime();
        /** From the start until each client that has connected had its contents. */
        final Latencies untilCurrent = new Latencies(0);
        final Latencies deliveries = new Latencies(0);
        /** From the loss of each connection until its client was current again. */
        final Latencies absences = new Latencies(0);
        /** The longest time in which no client had a write acknowledged. */
        long writePauseNs;
        long writtenNs = startNs;
        int attempts;
        long bytes;
        int downloads;
        /** Those of the downloads whose clients did not ask to resume. */
        int requestedDownloads;
        int disconnections;
        /** The first error from the server, or null. */
        String refusal;
    }

    Fleet(FleetServers servers) throws IOException {
        this.servers = servers;
    }

    /** Starts a new tally. */
    Tally count() {
        tally = new Tally();
        return tally;
    }

    void onGlobalChange(Action<FleetClient> action) {
        onGlobalChange = action;
    }

    /** The client connects when the fleet runs. */
    void add(FleetClient client) {
        clients.add(client);
        reconnect(client);
    }

    void reconnectAll() {
        toConnect.clear();
        clients.forEach(this::reconnect);
    }

    void reconnect(FleetClient client) {
        client.disconnect();
        behind.putIfAbsent(client, System.nanoTime());
        toConnect.add(client);
    }

    int behind() {
        return behind.size();
    }

    /** Serves the clients until all are current and have all their replies. */
    void settle() throws IOException {
        run(List.of(), () -> behind.isEmpty() && clients.stream().allMatch(client -> client.unanswered() == 0));
    }

    void run(List<Load> loads, double seconds) throws IOException {
        long endNs = System.nanoTime() + (long) (seconds * 1e9);
        run(loads, () -> System.nanoTime() >= endNs);
    }

    void run(List<Load> loads, BooleanSupplier isDone) throws IOException {
        long startNs = System.nanoTime();
        int[] done = new int[loads.size()];
        while (!isDone.getAsBoolean()) {
            long elapsedNs = System.nanoTime() - startNs;
            if (elapsedNs > TimeUnit.MINUTES.toNanos(LIMIT_MINUTES)) {
                throw new IOException("not done within " + LIMIT_MINUTES + " minutes; " + behind.size() + " clients are not current");
            }
            for (int i = 0; i < done.length; i++) {
                while (done[i] <= elapsedNs / 1e9 * loads.get(i).perSecond()) {
                    loads.get(i).action().run(done[i]++);
                }
            }
            abandonLateConnects();
            connectSome();
            selector.select(key -> attempt((FleetClient) key.attachment(), FleetClient::serve), 1);
        }
    }

    private void connectSome() {
        for (int i = 0; i < CONNECTS_AT_ONCE && !toConnect.isEmpty() && System.nanoTime() >= retryAtNs; i++) {
            attempt(toConnect.removeFirst(), this::connect);
        }
    }

    private void connect(FleetClient client) throws IOException {
        tally.attempts++;
        FleetLink link = servers.link(client.hypervisor(), client.countAttempt(), selector, client, buffers);
        connecting.add(new Connecting(client, link, System.nanoTime() + CONNECT_LIMIT_NS));
        client.connect(link);
    }

    private void abandonLateConnects() {
        while (!connecting.isEmpty() && System.nanoTime() - connecting.getFirst().deadlineNs() >= 0) {
            Connecting oldest = connecting.removeFirst();
            if (oldest.link().isConnecting()) {
                reconnect(oldest.client());
            }
        }
    }

    /** Does something on a client's connection, unless the client is not current. */
    void use(FleetClient client, Action<FleetClient> action) {
        if (client.isCurrent()) {
            attempt(client, action);
        }
    }

    private void attempt(FleetClient client, Action<FleetClient> action) {
        try {
            action.run(client);
        } catch (IOException e) {
            if (client.isCurrent()) {
                tally.disconnections++;
            } else if (servers.addresses() == 1) {
                retryAtNs = System.nanoTime() + RETRY_NS;
            }
            reconnect(client);
        }
    }

    void received(int bytes) {
        tally.bytes += bytes;
    }

    void delivered(long sentNs) {
        tally.deliveries.add(System.nanoTime() - sentNs);
    }

    void written() {
        tally.writePauseNs = Math.max(tally.writePauseNs, System.nanoTime() - tally.writtenNs);
        tally.writtenNs = System.nanoTime();
    }

    void requestedDownload() {
        tally.requestedDownloads++;
    }

    void refused(String reply) {
        tally.refusal = tally.refusal == null ? reply : tally.refusal;
    }

    void sawGlobalChange(FleetClient client) throws IOException {
        onGlobalChange.run(client);
    }

    void becameCurrent(FleetClient client, boolean hasResumed) {
        tally.absences.add(System.nanoTime() - behind.remove(client));
        tally.untilCurrent.add(System.nanoTime() - tally.startNs);
        tally.downloads += hasResumed ? 0 : 1;
    }

    @Override
    public void close() throws IOException {
        clients.forEach(FleetClient::disconnect);
        selector.close();
    }
}
