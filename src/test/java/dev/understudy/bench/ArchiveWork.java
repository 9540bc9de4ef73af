package dev.understudy.bench;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.support.Program;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;

/** The archive of a southbound database after a million transactions of a site's mix. Open vSwitch has none. */
record ArchiveWork(FleetBench.Setting setting, int hypervisors) implements Work {
    private static final int TRANSACTIONS = 1_000_000;
    private static final int IN_FLIGHT = 400;
    /** Of each {@link #IN_FLIGHT} transactions one is a new port, this many answer nb_cfg, and the others renew MAC bindings. */
    private static final int ACKNOWLEDGEMENTS = 87;
    private static final String RESTORE_HEAP = "-Xmx256m";

    @Override
    public String name() {
        return "archive" + hypervisors;
    }

    @Override
    public int rounds() {
        return 1;
    }

    @Override
    public List<Figure> figures() {
        return List.of(
                Figure.lower(name(), "start of the server", "s"),
                Figure.lower(name(), "segments, as a share of the same records in the database file", "%").goal(20),
                Figure.lower(name(), "the same with all snapshots", "%"),
                Figure.lower(name(), "understudy log for one row, by UUID", "s").goal(1),
                Figure.lower(name(), "understudy log for one row, by name", "s").goal(1),
                Figure.lower(name(), "restore of the last transaction to a file with " + RESTORE_HEAP + ", as a multiple of the start", "times").goal(2));
    }

    @Override
    public Stand open(ServerKind kind, Path rounds) throws IOException {
        if (!kind.isOurs()) {
            return sample -> { };
        }
        Path south = setting.south(new FleetCloud(hypervisors), rounds);
        return sample -> {
            Path directory = Files.createTempDirectory(rounds, "r");
            Path file = Files.copy(south, directory.resolve("db"));
            Iterator<Figure> figures = figures().iterator();
            long startNs = System.nanoTime();
            try (MeasuredServer server = MeasuredServer.start(kind, directory, "--archive"); FleetRpc rpc = new FleetRpc(server.socket(), FleetCloud.SOUTH)) {
                rpc.lastId();
                double startSeconds = (System.nanoTime() - startNs) / 1e9;
                sample.record(figures.next(), startSeconds);
                Waiting.until(Duration.ofMinutes(2), () -> server.control("understudy/archive").lines().count() == 1, () -> "no first snapshot");
                long beforeBytes = Files.size(file);
                write(rpc);
                server.control("understudy/archive");
                sample.record(figures.next(), 100.0 * bytes(directory, ".segment", ".open") / (Files.size(file) - beforeBytes));
                sample.record(figures.next(), 100.0 * bytes(directory, "") / Files.size(file));
                sample.record(figures.next(), seconds(understudy(kind, directory, "log", "MAC_Binding/" + FleetCloud.uuid("mac", 17))));
                sample.record(figures.next(), seconds(understudy(kind, directory, "log", "Port_Binding/new-17")));
                sample.record(figures.next(), seconds(understudy(kind, directory, "restore", "--to=now", "--output=" + directory.resolve("restored"))
                        .environment("UNDERSTUDY_JVM_OPTIONS", RESTORE_HEAP)) / startSeconds);
            }
        };
    }

    private void write(FleetRpc rpc) throws IOException {
        Random random = new Random(1);
        List<JsonNode> datapaths = List.copyOf(rpc.datapaths().values());
        for (int batch = 0; batch < TRANSACTIONS / IN_FLIGHT; batch++) {
            List<String> transactions = new ArrayList<>();
            transactions.add(FleetSite.newPort(batch, datapaths.get(random.nextInt(datapaths.size())).get("_uuid").toString()));
            for (int i = 1; i < IN_FLIGHT; i++) {
                transactions.add(i <= ACKNOWLEDGEMENTS
                        ? update("Chassis_Private", FleetCloud.uuid("private", random.nextInt(hypervisors)), "'nb_cfg':" + batch + ",'nb_cfg_timestamp'")
                        : update("MAC_Binding", FleetCloud.uuid("mac", random.nextInt(hypervisors * FleetCloud.MAC_BINDINGS_PER_TENANT)), "'timestamp'"));
            }
            rpc.transactAll(transactions);
        }
    }

    /** @param columns end with the name of one that gets the time */
    private static String update(String table, UUID row, String columns) {
        return "{'op':'update','table':'" + table + "','where':[['_uuid','==',['uuid','" + row + "']]],'row':{" + columns + ":" + System.currentTimeMillis()
                + "}}";
    }

    private static long bytes(Path directory, String... endings) throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve("db.archive"))) {
            return files.filter(file -> Stream.of(endings).anyMatch(file.toString()::endsWith)).mapToLong(file -> file.toFile().length()).sum();
        }
    }

    private static Program understudy(ServerKind kind, Path directory, String... words) {
        return Program.of(kind.program().resolveSibling("understudy").toString()).with(words).with("-t", directory.resolve("ctl").toString());
    }

    private static double seconds(Program program) {
        long startNs = System.nanoTime();
        program.output();
        return (System.nanoTime() - startNs) / 1e9;
    }
}
