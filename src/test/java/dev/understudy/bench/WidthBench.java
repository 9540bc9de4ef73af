package dev.understudy.bench;

import dev.understudy.bench.WidthRow.Call;
import dev.understudy.bench.WidthRow.Subject;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.MathContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Measures the CPU time of everything that users can call, at two sizes and beside Open vSwitch. docs/performance.md describes the method.
 *
 * <p>The exit status is 0 if every row could be measured, whether or not it meets the goals.
 */
public final class WidthBench {
    private static final int USUAL_PORTS = 20_000;
    private static final double GROWTH_LIMIT = 15;
    private static final double BATCH_MS = 30;
    private static final double ROW_MS = 120;
    /** Understudy's server gets longer, and at least {@link #WARM_BATCHES}, so that its code is compiled. */
    private static final double WARM_ROW_MS = 800;
    private static final int WARM_BATCHES = 3;
    private static final String ROWS = "--rows=";
    private static final String PORTS = "--ports=";
    private static final ProcessFigures SELF = new ProcessFigures(ProcessHandle.current().pid());

    private record Cell(String row, String server, int ports) {}

    private final Map<Cell, Double> milliseconds = new HashMap<>();
    private final int usualPorts;
    private int failures;

    private WidthBench(int usualPorts) {
        this.usualPorts = usualPorts;
    }

    /** Takes the options of {@link Bench}, and {@code --ports} for the smaller size. A row's name may contain {@code *}. */
    public static void main(String[] arguments) throws IOException {
        List<WidthRow> all = Stream.concat(WidthRequests.rows().stream(), WidthCommands.rows().stream()).toList();
        List<WidthRow> rows;
        Options options;
        WidthBench bench;
        try {
            rows = select(all, option(arguments, ROWS, "*"));
            bench = new WidthBench(Integer.parseInt(option(arguments, PORTS, Integer.toString(USUAL_PORTS))));
            options = Options.parse(Stream.of(arguments).filter(word -> !word.startsWith(ROWS) && !word.startsWith(PORTS)).toList(), List.of());
        } catch (IllegalArgumentException e) {
            System.err.println("bench-width: " + e.getMessage() + "\n" + Options.usage(List.of())
                    + String.join(", ", all.stream().map(WidthRow::name).toList()));
            System.exit(2);
            return;
        }
        String loadBefore = Machine.load();
        bench.run(options, rows);
        System.out.println(Machine.describe(options.servers(), loadBefore));
        bench.print(rows);
        System.exit(bench.failures == 0 ? 0 : 1);
    }

    private static String option(String[] arguments, String prefix, String otherwise) {
        return Stream.of(arguments).filter(word -> word.startsWith(prefix) && !word.equals(prefix)).map(word -> word.substring(prefix.length()))
                .findAny().orElse(otherwise);
    }

    private static List<WidthRow> select(List<WidthRow> all, String names) {
        List<String> patterns = Stream.of(names.split(",")).map(name -> name.replace("*", ".*")).toList();
        for (String pattern : patterns) {
            if (all.stream().noneMatch(row -> row.name().matches(pattern))) {
                throw new IllegalArgumentException("unknown row " + pattern.replace(".*", "*"));
            }
        }
        return all.stream().filter(row -> patterns.stream().anyMatch(row.name()::matches)).toList();
    }

    private void run(Options options, List<WidthRow> rows) throws IOException {
        Path schema = options.servers().stream().map(kind -> kind.program().resolveSibling("../share/ovn/ovn-nb.ovsschema")).filter(Files::exists).findAny()
                .orElse(Path.of("/usr/share/ovn/ovn-nb.ovsschema"));
        Path directory = Files.createTempDirectory(options.directory(), "understudy-bench-");
        for (int ports : List.of(usualPorts, 10 * usualPorts)) {
            for (ServerKind kind : options.servers()) {
                Path place = Files.createDirectory(directory.resolve(kind.name()));
                try (WidthSite site = new WidthSite(kind, new Northbound(schema, ports), place, directory)) {
                    for (WidthRow row : rows.stream().filter(row -> kind.isOurs() || row.subject().isCompared()).toList()) {
                        measure(row, site, new Cell(row.name(), kind.name(), ports));
                        site.disconnect();
                    }
                }
                Tree.delete(place);
            }
        }
        Tree.delete(directory);
    }

    private void measure(WidthRow row, WidthSite site, Cell cell) {
        String label = cell.row() + ", " + cell.server() + ", " + cell.ports() + " ports: ";
        try {
            Call call = row.setup().prepare(site);
            boolean warms = cell.server().equals(ServerKind.OURS) && !row.subject().isCommand();
            List<Double> batches = new ArrayList<>();
            double totalMs = 0;
            for (int calls = 1; totalMs < (warms ? WARM_ROW_MS : ROW_MS) || warms && batches.size() < WARM_BATCHES; ) {
                double batchMs = batchMs(row.subject(), site, call, calls);
                totalMs += batchMs;
                batches.add(batchMs / calls);
                calls = Math.clamp(Math.round(calls * BATCH_MS / batchMs), 1, 4 * calls);
            }
            List<Double> late = batches.subList(batches.size() * 2 / 3, batches.size()).stream().sorted().toList();
            milliseconds.put(cell, late.get((late.size() - 1) / 2));
            System.err.println(label + shown(milliseconds.get(cell)) + " ms");
        } catch (IOException | RuntimeException e) {
            failures++;
            System.err.println(label + e);
        }
    }

    private static double batchMs(Subject subject, WidthSite site, Call call, int calls) throws IOException {
        long before = serverNanos(subject, site);
        double commandsBefore = SELF.childrenCpuMicros();
        for (int i = 0; i < calls; i++) {
            call.run();
        }
        return (SELF.childrenCpuMicros() - commandsBefore) / 1e3 + (serverNanos(subject, site) - before) / 1e6;
    }

    private static long serverNanos(Subject subject, WidthSite site) throws IOException {
        return subject.countsServer() ? site.server().figures().workNanos() : 0;
    }

    private void print(List<WidthRow> rows) {
        System.out.printf("CPU time in ms, with %,d ports and with ten times as many.%n%n", usualPorts);
        String format = "| %-30s | %8s | %8s | %12s | %8s | %7s | %7s | %6s | %-13s |%n";
        System.out.printf(format, "Row", "Ours", "x10", "Open vSwitch", "x10", "Ratio", "x10", "Growth", "Misses");
        System.out.println("|---".repeat(9) + "|");
        for (WidthRow row : rows) {
            double usual = value(row, ServerKind.OURS, usualPorts);
            double large = value(row, ServerKind.OURS, 10 * usualPorts);
            double peerUsual = value(row, ServerKind.PEER, usualPorts);
            double peerLarge = value(row, ServerKind.PEER, 10 * usualPorts);
            boolean slower = large > peerLarge || !row.subject().isCommand() && usual > peerUsual;
            System.out.printf(format, row.name(), shown(usual), shown(large), shown(peerUsual), shown(peerLarge), shown(usual / peerUsual),
                    shown(large / peerLarge), shown(large / usual), ((slower ? "RATIO" : "") + (large / usual > GROWTH_LIMIT ? " GROWTH" : "")).strip());
        }
    }

    private double value(WidthRow row, String server, int ports) {
        return milliseconds.getOrDefault(new Cell(row.name(), server, ports), Double.NaN);
    }

    private static String shown(double value) {
        return Double.isFinite(value) ? BigDecimal.valueOf(value).round(new MathContext(3)).toPlainString() : "";
    }
}
