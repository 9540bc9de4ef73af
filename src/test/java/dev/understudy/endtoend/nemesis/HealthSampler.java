package dev.understudy.endtoend.nemesis;

import dev.understudy.support.pair.Waiting;
import java.util.Map;
import java.util.TreeMap;

/** Records the health of all nodes while writes are stalled. */
final class HealthSampler implements AutoCloseable {
    private static final long INTERVAL_MS = 500;

    private volatile boolean isStopped;

    HealthSampler(Deployment deployment, History history) {
        Thread.ofPlatform().name("health").daemon().start(() -> {
            while (!isStopped) {
                if (history.stalledMs() > HistoryChecker.STALL_LIMIT_MS) {
                    Map<String, String> health = new TreeMap<>();
                    deployment.nodes().forEach(node -> health.put(node.toString(), node.health()));
                    history.add(new Event.HealthSample(health));
                }
                Waiting.pause(INTERVAL_MS);
            }
        });
    }

    @Override
    public void close() {
        isStopped = true;
    }
}
