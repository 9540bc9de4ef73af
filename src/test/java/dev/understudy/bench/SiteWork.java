package dev.understudy.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.function.DoubleConsumer;

/**
 * A whole site on a pair with a witness: ovn-controller and Neutron's metadata agent on each hypervisor, over TLS with RBAC, under a steady mixed load. Then
 * the active server is killed. Open vSwitch has no such pair.
 */
record SiteWork(FleetBench.Setting setting, int hypervisors) implements Work {
    private static final int MONITOR_ALL_EVERY = 100;
    private static final int SEQUENCE_PERIOD_SECONDS = 30;
    private static final int MEASURED_SECONDS = 2 * SEQUENCE_PERIOD_SECONDS;

    @Override
    public String name() {
        return "site" + hypervisors;
    }

    @Override
    public int rounds() {
        return 1;
    }

    @Override
    public List<Figure> figures() {
        return List.of(
                Figure.lower(name(), "active server's CPU", "cores").goal(1),
                Figure.lower(name(), "its resident memory, peak", "MiB").goal(3e9 / (1 << 20)),
                Figure.lower(name(), "from a write to its delivery, p99", "ms").goal(250),
                Figure.lower(name(), "longest echo", "s").goal(5),
                Figure.lower(name(), "clients dropped", "count").goal(0),
                Figure.lower(name(), "kill -9 of the active server: until all are current", "s").goal(30),
                Figure.lower(name(), "kill -9 of the active server: full downloads", "count").goal(0));
    }

    @Override
    public Stand open(ServerKind kind, Path directory) throws IOException {
        if (!kind.isOurs()) {
            return sample -> { };
        }
        FleetCloud cloud = new FleetCloud(hypervisors);
        Path file = setting.south(cloud, directory);
        FleetCertificates certificates = new FleetCertificates(directory, hypervisors);
        return sample -> {
            try (FleetServers servers = new FleetServers(kind, Files.createTempDirectory(directory, "r"), certificates); Fleet fleet = new Fleet(servers)) {
                servers.start(FleetServers.Model.PAIR, file);
                Iterator<Figure> figures = figures().iterator();
                run(servers, fleet, new FleetSite(cloud, fleet, servers), value -> {
                    Figure figure = figures.next();
                    System.err.printf("%s: %s: %.3f %s%n", name(), figure.what(), value, figure.unit());
                    sample.record(figure, value);
                });
            }
        };
    }

    private void run(FleetServers servers, Fleet fleet, FleetSite site, DoubleConsumer next) throws IOException {
        try (FleetRpc rpc = servers.rpc()) {
            String id = rpc.lastId();
            site.addControllers(hypervisors, id, MONITOR_ALL_EVERY);
            site.addAgents(id);
        }
        fleet.settle();
        List<Fleet.Load> loads = List.of(new Fleet.Load(600, number -> site.renewMacBinding()), new Fleet.Load(2, number -> site.addPort()),
                new Fleet.Load(5, site::addTenant), new Fleet.Load(1.0 / SEQUENCE_PERIOD_SECONDS, number -> site.raiseSequence()));
        fleet.run(loads, SEQUENCE_PERIOD_SECONDS - 1);

        ProcessFigures server = servers.measured().figures();
        server.forgetPeak();
        double cpuMicros = server.cpuMicros();
        Fleet.Tally tally = fleet.count();
        try (EchoProbe echo = new EchoProbe(servers.rpc())) {
            fleet.run(loads, MEASURED_SECONDS - 1);
            next.accept((server.cpuMicros() - cpuMicros) * 1e3 / (System.nanoTime() - tally.startNs));
            next.accept(server.peakMib());
            next.accept(tally.deliveries.micros(0.99) / 1e3);
            next.accept(echo.longestSeconds());
            next.accept(tally.disconnections);
        }
        if (tally.refusal != null) {
            throw new IOException("the server answered " + tally.refusal);
        }

        Fleet.Tally failover = fleet.count();
        servers.killActive();
        fleet.reconnectAll();
        fleet.run(loads, () -> fleet.behind() == 0);
        next.accept(failover.untilCurrent.micros(1) / 1e6);
        next.accept(failover.downloads);
        site.checkReplicas();
    }
}
