package dev.understudy.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ObjDoubleConsumer;
import java.util.stream.Stream;

/**
 * A whole site: ovn-controller and Neutron's metadata agent on each hypervisor, over TLS with RBAC, spread over a pair with a witness or a cluster. A steady
 * mixed load runs through a switchover, a rolling restart and a kill of the leader. Open vSwitch has no such pair.
 */
record SiteWork(FleetBench.Setting setting, int hypervisors, FleetServers.Model model) implements Work {
    private static final int FULL_LOAD_HYPERVISORS = 5_000;
    private static final int MONITOR_ALL_EVERY = 100;
    private static final int SEQUENCE_PERIOD_SECONDS = 30;
    private static final int MEASURED_SECONDS = 2 * SEQUENCE_PERIOD_SECONDS;
    private static final int STATUS_PERIOD_MS = 500;
    /** How long the load continues after an event. */
    private static final int AFTERMATH_MS = 3_000;
    private static final int RESUMED_CONTROLLERS = 500;

    private enum Row {
        CPU("CPU of all servers", "cores", Double.NaN),
        GENERATOR("CPU of the generator", "cores", Double.NaN),
        MEMORY("resident memory of the leader, peak", "MiB", 3e9 / (1 << 20)),
        MEDIAN_DELIVERY("from a write to its delivery, p50", "ms", Double.NaN),
        DELIVERY("from a write to its delivery, p99", "ms", 150),
        DROPPED("clients dropped", "count", 0),
        NOT_OK("status checks that were not ok", "count", 0),
        SWITCHOVER_RECONNECTS("switchover: reconnects", "count", 0),
        SWITCHOVER_PAUSE("switchover: pause of writes", "s", 0.5),
        RESTART_TIME("rolling restart: duration", "s", Double.NaN),
        RESTART_DOWNLOADS("rolling restart: full downloads", "count", 0),
        RESTART_ABSENCE("rolling restart: a client's time without updates, p99", "s", 3),
        KILL_PAUSE("kill -9 of the leader: pause of writes on the other servers", "s", 2),
        KILL_CURRENT("kill -9 of the leader: until all are current", "s", 20),
        KILL_ATTEMPTS("kill -9 of the leader: attempts for each client that moves", "count", 1.1),
        KILL_DOWNLOADS("kill -9 of the leader: full downloads", "count", 0),
        REQUESTED_DOWNLOADS("of all these downloads, those after an unanswered condition change", "count", Double.NaN),
        PAUSE("longest pause of a server's JVM, starts included", "ms", 100),
        RESUME("CPU of the servers for each controller that reconnects and resumes", "ms", 2);

        private final String what;
        private final String unit;
        private final double goal;

        Row(String what, String unit, double goal) {
            this.what = what;
            this.unit = unit;
            this.goal = goal;
        }
    }

    private interface Incident {
        void run() throws IOException;
    }

    @Override
    public String name() {
        return "site" + hypervisors + (model == FleetServers.Model.PAIR ? "" : "-cluster");
    }

    @Override
    public int rounds() {
        return 1;
    }

    private Figure figure(Row row) {
        return Figure.lower(name(), row.what, row.unit).goal(row.goal);
    }

    @Override
    public List<Figure> figures() {
        return Stream.of(Row.values()).map(this::figure).toList();
    }

    @Override
    public Stand open(ServerKind kind, Path directory) throws IOException {
        if (!kind.isOurs() && model == FleetServers.Model.PAIR) {
            return sample -> { };
        }
        FleetCloud cloud = new FleetCloud(hypervisors);
        Path file = setting.south(cloud, directory);
        FleetCertificates certificates = new FleetCertificates(directory, hypervisors);
        return sample -> {
            try (FleetServers servers = new FleetServers(kind, Files.createTempDirectory(directory, "r"), certificates); Fleet fleet = new Fleet(servers)) {
                servers.start(model, file);
                servers.spread();
                run(servers, fleet, new FleetSite(cloud, fleet, servers), (row, value) -> {
                    if (!Double.isNaN(value)) {
                        System.err.printf("%s, %s: %s: %.3f %s%n", name(), kind.name(), row.what, value, row.unit);
                        sample.record(figure(row), value);
                    }
                });
            }
        };
    }

    private void run(FleetServers servers, Fleet fleet, FleetSite site, ObjDoubleConsumer<Row> result) throws IOException {
        // Open vSwitch gives out no id before its first transaction.
        site.addPort();
        fleet.settle();
        try (FleetRpc rpc = servers.rpc()) {
            String id = rpc.lastId();
            site.addControllers(hypervisors, id, MONITOR_ALL_EVERY);
            site.addAgents(id);
        }
        fleet.settle();
        // Open vSwitch's cluster cannot carry the whole load even with 500 hypervisors.
        double share = model == FleetServers.Model.CLUSTER ? (double) hypervisors / FULL_LOAD_HYPERVISORS : 1;
        // A load acts at the start of each phase, and an incident is not to coincide with a round of nb_cfg every time.
        List<Fleet.Load> loads = List.of(new Fleet.Load(600 * share, _ -> site.renewMacBinding()), new Fleet.Load(2 * share, _ -> site.addPort()),
                new Fleet.Load(5 * share, site::addTenant), new Fleet.Load(2.0 / SEQUENCE_PERIOD_SECONDS, number -> {
                    if (number % 2 == 1) {
                        site.raiseSequence();
                    }
                }));
        fleet.run(loads, SEQUENCE_PERIOD_SECONDS);
        measureSteadyLoad(servers, fleet, loads, result);

        Fleet.Tally switchover = during(fleet, loads, servers::switchOver);
        result.accept(Row.SWITCHOVER_RECONNECTS, switchover.disconnections);
        result.accept(Row.SWITCHOVER_PAUSE, switchover.writePauseNs / 1e9);

        Fleet.Tally restart = during(fleet, loads, servers::restartInTurn);
        result.accept(Row.RESTART_TIME, (System.nanoTime() - restart.startNs) / 1e9);
        result.accept(Row.RESTART_DOWNLOADS, restart.downloads);
        result.accept(Row.RESTART_ABSENCE, restart.absences.micros(0.99) / 1e6);

        Fleet.Tally kill = during(fleet, loads, servers.leaderKill()::run);
        result.accept(Row.KILL_PAUSE, kill.writePauseNs / 1e9);
        result.accept(Row.KILL_CURRENT, kill.untilCurrent.micros(1) / 1e6);
        result.accept(Row.KILL_ATTEMPTS, (double) kill.attempts / kill.disconnections);
        result.accept(Row.KILL_DOWNLOADS, kill.downloads);
        result.accept(Row.REQUESTED_DOWNLOADS, restart.requestedDownloads + kill.requestedDownloads);
        result.accept(Row.PAUSE, servers.pauses().longestMs().orElse(Double.NaN));

        fleet.settle();
        double startMicros = cpuMicros(servers.figures());
        int resumed = Math.min(hypervisors, RESUMED_CONTROLLERS);
        site.reconnectControllers(resumed);
        fleet.settle();
        result.accept(Row.RESUME, (cpuMicros(servers.figures()) - startMicros) / 1e3 / resumed);
        site.checkReplicas();
    }

    private static void measureSteadyLoad(FleetServers servers, Fleet fleet, List<Fleet.Load> loads, ObjDoubleConsumer<Row> result) throws IOException {
        List<ProcessFigures> generator = List.of(new ProcessFigures(ProcessHandle.current().pid()));
        servers.measured().figures().forgetPeak();
        double serversMicros = cpuMicros(servers.figures());
        double generatorMicros = cpuMicros(generator);
        AtomicInteger notOk = new AtomicInteger();
        long endNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(MEASURED_SECONDS);
        Fleet.Tally tally = during(fleet, loads, () -> {
            for (; System.nanoTime() < endNs; Pause.millis(STATUS_PERIOD_MS)) {
                notOk.addAndGet(servers.areOk() ? 0 : 1);
            }
        });
        if (tally.refusal != null) {
            throw new IOException("the server answered " + tally.refusal);
        }
        double elapsedMicros = (System.nanoTime() - tally.startNs) / 1e3;
        result.accept(Row.CPU, (cpuMicros(servers.figures()) - serversMicros) / elapsedMicros);
        result.accept(Row.GENERATOR, (cpuMicros(generator) - generatorMicros) / elapsedMicros);
        result.accept(Row.MEMORY, servers.measured().figures().peakMib());
        result.accept(Row.MEDIAN_DELIVERY, tally.deliveries.micros(0.5) / 1e3);
        result.accept(Row.DELIVERY, tally.deliveries.micros(0.99) / 1e3);
        result.accept(Row.DROPPED, tally.disconnections);
        result.accept(Row.NOT_OK, notOk.get());
    }

    private static double cpuMicros(List<ProcessFigures> processes) throws IOException {
        double sum = 0;
        for (ProcessFigures process : processes) {
            sum += process.cpuMicros();
        }
        return sum;
    }

    /** Runs the load until the incident is over, all clients are current, and writes succeed again. */
    private static Fleet.Tally during(Fleet fleet, List<Fleet.Load> loads, Incident incident) throws IOException {
        Fleet.Tally tally = fleet.count();
        CompletableFuture<Long> endNs = CompletableFuture.supplyAsync(() -> {
            try {
                incident.run();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(AFTERMATH_MS);
        });
        fleet.run(loads, () -> endNs.isDone() && tally.writtenNs > endNs.join() && fleet.behind() == 0);
        return tally;
    }
}
