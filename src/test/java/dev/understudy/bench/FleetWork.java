package dev.understudy.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.ObjDoubleConsumer;
import java.util.stream.Stream;

/** The cost of each kind of load on a server with one ovn-controller for each hypervisor. A round takes minutes, and has servers of its own. */
record FleetWork(FleetBench.Setting setting, int hypervisors, FleetServers.Model model, boolean usesTls) implements Work {
    /** The other hypervisors start from a known transaction. */
    private static final int DOWNLOADS_LIMIT = 1_500;
    private static final int WARM_UP_SECONDS = 10;
    private static final int MEASURED_SECONDS = 10;
    /** The server releases its caches within this time, and collects its heap, which it avoids in its first minute. */
    private static final int REST_SECONDS = 70;
    private static final int RESTARTED_REST_SECONDS = 20;
    private static final int SEQUENCE_ROUNDS = 5;

    private enum Row {
        DOWNLOAD("initial download: server CPU for each GB", "s", 1.5),
        SIZE("initial download: size for each client", "MB", Double.NaN),
        LAST("all connect at once: last client done", "s", Double.NaN),
        MEDIAN("all connect at once: median client, as a share of the last", "%", 60),
        ECHO("longest echo meanwhile", "s", 0.1),
        PEAK("resident memory, peak meanwhile", "MiB", Double.NaN),
        RESIDENT("resident memory afterwards", "MiB", Double.NaN),
        PORT("new port with 8 flows, 50 a second: server CPU", "ms", 1),
        MAC("MAC binding that about 20 clients see, 500 a second: server CPU", "ms", 0.4),
        CONDITION("monitor_cond_change that adds one tenant, 20 a second: server CPU", "ms", 3),
        SEQUENCE("nb_cfg round: server CPU for each client", "ms", 0.15),
        RESUME("all resume after a reconnect: server CPU for each client", "ms", 1),
        RESTARTED("resident memory after a restart and resume", "MiB", Double.NaN);

        private final String what;
        private final String unit;
        private final double goal;

        Row(String what, String unit, double goal) {
            this.what = what;
            this.unit = unit;
            this.goal = goal;
        }
    }

    @Override
    public String name() {
        return model.name().toLowerCase(Locale.ROOT) + hypervisors + (usesTls ? "-tls" : "");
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
        FleetCloud cloud = new FleetCloud(hypervisors);
        Path file = setting.south(cloud, directory);
        FleetCertificates certificates = usesTls ? new FleetCertificates(directory, hypervisors) : null;
        return sample -> {
            if (!kind.isOurs() && model == FleetServers.Model.PAIR) {
                return;
            }
            try (FleetServers servers = new FleetServers(kind, Files.createTempDirectory(directory, "r"), certificates); Fleet fleet = new Fleet(servers)) {
                servers.start(model, file);
                FleetSite site = new FleetSite(cloud, fleet, servers);
                ObjDoubleConsumer<Row> result = (row, value) -> {
                    System.err.printf("%s, %s: %s: %.3f %s%n", name(), kind.name(), row.what, value, row.unit);
                    sample.record(figure(row), value);
                };
                download(servers, fleet, site, result);
                change(servers, fleet, site, result);
                resume(servers, fleet, result);
                site.checkReplicas();
            }
        };
    }

    private void download(FleetServers servers, Fleet fleet, FleetSite site, ObjDoubleConsumer<Row> result) throws IOException {
        ProcessFigures server = servers.measured().figures();
        int downloads = Math.min(hypervisors, DOWNLOADS_LIMIT);
        site.addControllers(downloads, FleetClient.NO_ID, 0);
        server.forgetPeak();
        double cpuMicros = server.cpuMicros();
        Fleet.Tally tally = fleet.count();
        try (EchoProbe echo = new EchoProbe(servers.rpc())) {
            fleet.settle();
            result.accept(Row.ECHO, echo.longestSeconds());
        }
        if (tally.refusal != null) {
            throw new IOException("the server answered " + tally.refusal);
        }
        result.accept(Row.DOWNLOAD, (server.cpuMicros() - cpuMicros) / 1e6 / (tally.bytes / 1e9));
        result.accept(Row.SIZE, tally.bytes / 1e6 / downloads);
        result.accept(Row.LAST, tally.untilCurrent.micros(1) / 1e6);
        result.accept(Row.MEDIAN, 100 * tally.untilCurrent.micros(0.5) / tally.untilCurrent.micros(1));
        result.accept(Row.PEAK, server.peakMib());
        try (FleetRpc rpc = servers.rpc()) {
            site.addControllers(hypervisors, rpc.lastId(), 0);
        }
        fleet.settle();
        fleet.run(List.of(), REST_SECONDS);
        result.accept(Row.RESIDENT, server.residentMib());
    }

    private void change(FleetServers servers, Fleet fleet, FleetSite site, ObjDoubleConsumer<Row> result) throws IOException {
        ProcessFigures server = servers.measured().figures();
        result.accept(Row.PORT, cpuMs(server, fleet, new Fleet.Load(50, number -> site.addPort())));
        result.accept(Row.MAC, cpuMs(server, fleet, new Fleet.Load(500, number -> site.renewMacBinding())));
        result.accept(Row.CONDITION, cpuMs(server, fleet, new Fleet.Load(20, site::addTenant)));
        double cpuMicros = 0;
        for (int round = 0; round < 2 * SEQUENCE_ROUNDS; round++) {
            cpuMicros = round == SEQUENCE_ROUNDS ? server.cpuMicros() : cpuMicros;
            site.raiseSequence();
            fleet.run(List.of(), site::isAcknowledged);
            fleet.settle();
        }
        result.accept(Row.SEQUENCE, (server.cpuMicros() - cpuMicros) / 1e3 / SEQUENCE_ROUNDS / hypervisors);
    }

    /** The server's CPU time for each action of a load. */
    private static double cpuMs(ProcessFigures server, Fleet fleet, Fleet.Load load) throws IOException {
        Fleet.Tally tally = fleet.count();
        fleet.run(List.of(load), WARM_UP_SECONDS);
        fleet.settle();
        double cpuMicros = server.cpuMicros();
        fleet.run(List.of(load), MEASURED_SECONDS);
        fleet.settle();
        if (tally.refusal != null) {
            throw new IOException("the server answered " + tally.refusal);
        }
        return (server.cpuMicros() - cpuMicros) / 1e3 / (load.perSecond() * MEASURED_SECONDS);
    }

    /** Open vSwitch's standalone server gives out no ids, and has no figures here. */
    private void resume(FleetServers servers, Fleet fleet, ObjDoubleConsumer<Row> result) throws IOException {
        try (FleetRpc rpc = servers.rpc()) {
            if (rpc.lastId().equals(FleetClient.NO_ID)) {
                return;
            }
        }
        double cpuMicros = servers.measured().figures().cpuMicros();
        reconnect(fleet);
        result.accept(Row.RESUME, (servers.measured().figures().cpuMicros() - cpuMicros) / 1e3 / hypervisors);
        // A relay starts without a history.
        if (model != FleetServers.Model.RELAY) {
            servers.restart();
            reconnect(fleet);
            fleet.run(List.of(), RESTARTED_REST_SECONDS);
            result.accept(Row.RESTARTED, servers.measured().figures().residentMib());
        }
    }

    private static void reconnect(Fleet fleet) throws IOException {
        Fleet.Tally tally = fleet.count();
        fleet.reconnectAll();
        fleet.settle();
        if (tally.downloads > 0) {
            throw new IOException(tally.downloads + " clients could not resume");
        }
    }
}
