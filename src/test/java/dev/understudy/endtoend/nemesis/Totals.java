package dev.understudy.endtoend.nemesis;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The figures of a whole run. */
final class Totals {
    private final Map<Deployment.Kind, Long> longestHungDiskPausesMs = new TreeMap<>();
    private final Map<String, Long> operations = new TreeMap<>();
    private final Map<String, Long> readinessOutcomes = new TreeMap<>();
    private int rounds;
    private int steps;
    private long longestRecoveryMs;

    void addStep(long recoveryMs) {
        steps++;
        longestRecoveryMs = Math.max(longestRecoveryMs, recoveryMs);
    }

    void addHungDiskPause(Deployment.Kind kind, long pauseMs) {
        longestHungDiskPausesMs.merge(kind, pauseMs, Math::max);
    }

    void addReadiness(String circumstance, String outcome) {
        readinessOutcomes.merge("readiness " + circumstance + ", " + outcome, 1L, Long::sum);
    }

    void addRound(List<History.Entry> history) {
        rounds++;
        for (History.Entry entry : history) {
            String kind = switch (entry.event()) {
                case Event.Invoked _ -> "writes sent";
                case Event.Acknowledged _ -> "writes acknowledged";
                case Event.Read _ -> "reads";
                case Event.Granted _ -> "lock grants";
                case Event.Replica _ -> "monitor updates";
                default -> null;
            };
            if (kind != null) {
                operations.merge(kind, 1L, Long::sum);
            }
        }
    }

    @Override
    public String toString() {
        List<String> lines = new ArrayList<>(List.of("rounds: " + rounds, "steps: " + steps));
        operations.forEach((kind, count) -> lines.add(kind + ": " + count));
        readinessOutcomes.forEach((outcome, count) -> lines.add(outcome + ": " + count));
        lines.add("longest recovery: " + longestRecoveryMs + " ms");
        longestHungDiskPausesMs.forEach((kind, pauseMs) ->
                lines.add("longest write pause with the leader's disk hung, " + Words.of(kind) + ": " + pauseMs + " ms"));
        return String.join("\n", lines);
    }
}
