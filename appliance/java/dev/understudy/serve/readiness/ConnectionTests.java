package dev.understudy.serve.readiness;

import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongSupplier;

/**
 * Rations the tests that open a new connection. Each costs both servers a TLS handshake, so its result stands until something that it depends on changes,
 * or for a minute. Thread-safe.
 */
public final class ConnectionTests {
    static final long PERIOD_MS = 60_000;
    /** The pause after a failure doubles from the first value to the second. */
    static final long FIRST_RETRY_MS = 500;
    static final long RETRY_LIMIT_MS = 8_000;

    private final LongSupplier clockMs;
    private final Queue<String> running = new ConcurrentLinkedQueue<>();

    private final Set<String> reached = ConcurrentHashMap.newKeySet();

    /** Replaced as a whole, so that a test that began before a change leaves no result. */
    private volatile Map<String, Result> results = new ConcurrentHashMap<>();

    /** @param failure null if the test passed */
    private record Result(Object conditions, IOException failure, long endedMs, long standsMs) {}

    ConnectionTests(LongSupplier clockMs) {
        this.clockMs = clockMs;
    }

    /**
     * Runs a test if it is due, and otherwise repeats its last result. Blocks.
     *
     * @param conditions what the result depends on besides this server's files, such as the other server's profile
     */
    public void run(String address, Object conditions, Probe.Test test) throws IOException {
        Map<String, Result> known = results;
        Result result = known.get(address);
        if (result == null || !Objects.equals(result.conditions, conditions) || clockMs.getAsLong() - result.endedMs >= result.standsMs) {
            long retryMs = result == null || result.failure == null ? FIRST_RETRY_MS : Math.min(2 * result.standsMs, RETRY_LIMIT_MS);
            running.add(address);
            try {
                test.run();
                known.put(address, new Result(conditions, null, clockMs.getAsLong(), PERIOD_MS));
            } catch (IOException e) {
                known.put(address, new Result(conditions, e, clockMs.getAsLong(), retryMs));
                throw e;
            } finally {
                running.remove(address);
            }
        } else if (result.failure != null) {
            throw result.failure;
        }
    }

    /** The same for an address to which this server has just had an answer. Its first connection there is a new one, and counts as the first test. */
    public void repeat(String address, Object conditions, Probe.Test test) throws IOException {
        run(address, conditions, reached.add(address) ? () -> { } : test);
    }

    /** Describes a test that has failed, or has not ended yet. */
    Optional<String> failure() {
        return Optional.ofNullable(running.peek()).map(address -> "a new connection to " + address + " gets no answer")
                .or(() -> results.values().stream().map(Result::failure).filter(Objects::nonNull).map(IOException::getMessage).findFirst());
    }

    /** Makes every test due. */
    void forget() {
        results = new ConcurrentHashMap<>();
    }
}
