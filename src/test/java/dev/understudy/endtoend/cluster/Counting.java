package dev.understudy.endtoend.cluster;

import dev.understudy.support.Json;
import dev.understudy.support.pair.Client;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Clients that count together, each through another server: a transaction adds one to a number and reads it. The answers tell the order in which all of them
 * were decided, so it can be checked against the clock: no number is given twice, and nobody gets a lower one than somebody whose answer had come before he
 * asked. That is what a register in one place would do.
 */
final class Counting implements AutoCloseable {
    private static final Duration CONNECT_LIMIT = Duration.ofMillis(500);
    private static final Duration PATIENCE = Duration.ofSeconds(5);
    private static final long END_LIMIT_MS = 15_000;
    private static final long REST_MS = 2;
    /** Trying more often would take a tenth of the machine from servers that start. */
    private static final long RETRY_MS = 20;

    private final List<InetSocketAddress> servers;
    private final String request;
    private final List<Thread> threads = new ArrayList<>();
    private final List<Count> counts = new ArrayList<>();
    private int unanswered;
    private volatile boolean stopping;

    /** An answer: the number, and when it was asked for and had, in ns. */
    private record Count(long number, long start, long end) {}

    /** Makes the number, which must be possible. */
    Counting(List<InetSocketAddress> servers) throws IOException {
        this.servers = servers;
        try (Client client = Client.open(servers.getFirst(), PATIENCE)) {
            Object made = client.call("transact", "['Ledger',{'op':'insert','table':'Entry','row':{'writer':0,'serial':0,'text':'the number'}}]", PATIENCE);
            Object id = Json.list(Json.map(Json.list(made).getFirst()).get("uuid")).get(1);
            String where = "'table':'Entry','where':[['_uuid','==',['uuid','" + id + "']]]";
            request = "['Ledger',{'op':'mutate'," + where + ",'mutations':[['serial','+=',1]]},{'op':'select'," + where + ",'columns':['serial']}]";
        }
    }

    void start() {
        for (int i = 0; i < servers.size(); i++) {
            int first = i;
            threads.add(Thread.ofPlatform().daemon().name("counter " + i).start(() -> count(first)));
        }
    }

    private void count(int first) {
        for (int server = first; !stopping; server = (server + 1) % servers.size()) {
            try (Client client = Client.open(servers.get(server), CONNECT_LIMIT)) {
                while (!stopping) {
                    long start = System.nanoTime();
                    synchronized (this) {
                        unanswered++;
                    }
                    Object result = client.call("transact", request, PATIENCE);
                    long number = (Long) Json.map(Json.list(Json.map(Json.list(result).get(1)).get("rows")).getFirst()).get("serial");
                    synchronized (this) {
                        unanswered--;
                        counts.add(new Count(number, start, System.nanoTime()));
                    }
                    Waiting.pause(REST_MS);
                }
            } catch (IOException e) {
                // What was asked may have been done or not.
                Waiting.pause(RETRY_MS);
            }
        }
    }

    /** Ends, and returns how many answers there were; fails when they do not fit together. */
    int check() {
        close();
        counts.sort(Comparator.comparingLong(Count::number));
        long earliestEnd = Long.MAX_VALUE;
        for (int i = counts.size() - 1; i >= 0; i--) {
            Count count = counts.get(i);
            if (i > 0 && counts.get(i - 1).number() == count.number()) {
                throw new AssertionError("the number " + count.number() + " was given twice");
            } else if (earliestEnd < count.start()) {
                throw new AssertionError("the number " + count.number() + " was given to somebody who asked when a higher one had been given already");
            }
            earliestEnd = Math.min(earliestEnd, count.end());
        }
        long missing = counts.isEmpty() ? 0 : counts.getLast().number() - counts.size();
        if (missing > unanswered) {
            throw new AssertionError(missing + " numbers were given to nobody, but only " + unanswered + " requests were not answered");
        }
        return counts.size();
    }

    @Override
    public void close() {
        stopping = true;
        for (Thread thread : threads) {
            try {
                thread.join(END_LIMIT_MS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
