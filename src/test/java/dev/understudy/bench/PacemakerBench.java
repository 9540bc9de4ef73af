package dev.understudy.bench;

import dev.understudy.endtoend.pacemaker.Incident;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The benchmark of clusters that Pacemaker runs: our agent with our servers beside OVN's agent with Open vSwitch's. Takes the options of {@link Bench}
 * and {@code --seed=NUMBER}; see docs/performance.md. Needs root.
 */
public final class PacemakerBench {
    private static final double NONE = Double.NaN;
    private static final int NODES = 3;

    private PacemakerBench() {
    }

    public static void main(String[] arguments) throws IOException {
        long seed = System.nanoTime() & 0xffff;
        List<String> rest = new ArrayList<>();
        for (String argument : arguments) {
            if (argument.startsWith("--seed=")) {
                seed = argument.equals("--seed=") ? seed : Long.parseLong(argument.substring("--seed=".length()));
            } else if (argument.startsWith("--ours-jvm-options=") || argument.startsWith("--peer=")) {
                System.err.println("bench-pacemaker: " + argument + " is not supported, because the resource agents start the servers");
                System.exit(2);
            } else {
                rest.add(argument);
            }
        }
        System.err.println("seed " + seed + "; the same again: make bench BENCHMARK=pacemaker SEED=" + seed);
        System.exit(Bench.run(rest, works(seed), "\nOurs with ocf:understudy:ovsdb, the peer with ocf:ovn:ovndb-servers; seed " + seed + ".\n"));
    }

    static List<Work> works(long seed) {
        return List.of(
                work("kill", "kill -9 of the active server", Incident.KILL, 2, seed),
                work("powercut", "power cut of the active node", Incident.POWER_CUT, 5, seed),
                work("move", "planned move", Incident.MOVE, 0.5, seed),
                work("standby", "node on standby", Incident.STANDBY, 0.8, seed),
                work("hang", "active server hangs (SIGSTOP)", Incident.HANG, 10, seed),
                work("unplug", "active node unplugged, then plugged in again", Incident.UNPLUG, 6, seed),
                work("lag", "backups unplugged for 1.5 s, then power cut of the active node", Incident.LAG, NONE, seed),
                new IncidentWork("split", "two nodes without fencing, cut off from each other", Incident.UNPLUG, NONE, 2, List.of("--no-fencing"), seed));
    }

    private static Work work(String name, String label, Incident incident, double goalSeconds, long seed) {
        return new IncidentWork(name, label, incident, goalSeconds, NODES, List.of(), seed);
    }
}
