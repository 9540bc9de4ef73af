package dev.understudy.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Measures the tables and the chart of docs/performance.md, and rewrites them. The comment above a table names its template, whose {@link Reading}s determine
 * the runs. Each run's output is saved, so an interrupted measurement resumes.
 *
 * <p>usage: ManualTables RESULTS-DIRECTORY OUR-SERVER PEER-ROOT ROUNDS [TABLE,...]
 */
public record ManualTables(Path results, Path ours, Path peerRoot, int rounds) {
    static final Path PAGE = Path.of("docs/performance.md");

    private static final Path CHART = Path.of("docs/fleet-cost.svg");
    private static final Pattern TABLE = Pattern.compile("(<!-- table: (\\w+) -->\n)(?:\\|.*\n)*");

    public static void main(String[] arguments) throws IOException, InterruptedException {
        ManualTables tables = new ManualTables(Path.of(arguments[0]), Path.of(arguments[1]), Path.of(arguments[2]), Integer.parseInt(arguments[3]));
        List<String> all = names(Files.readString(PAGE));
        List<String> chosen = arguments.length > 4 ? List.of(arguments[4].split(",")) : all;
        if (!all.containsAll(chosen)) {
            System.err.println("bench-manual: unknown table in " + chosen + "; choose from " + all);
            System.exit(2);
        }
        for (String name : chosen) {
            tables.rewrite(name);
        }
    }

    static List<String> names(String page) {
        return TABLE.matcher(page).results().map(table -> table.group(2)).toList();
    }

    static String template(String name) throws IOException {
        return Files.readString(Path.of("src/test/resources/tables", name + ".md"));
    }

    /** The page with one table replaced. */
    static String fill(String page, String name, String template, Function<Reading, String> values) {
        String filled = Reading.PLACEHOLDER.matcher(template).replaceAll(placeholder -> values.apply(Reading.of(placeholder)));
        return TABLE.matcher(page).replaceAll(table -> Matcher.quoteReplacement(table.group(2).equals(name) ? table.group(1) + filled : table.group()));
    }

    private void rewrite(String name) throws IOException, InterruptedException {
        String template = template(name);
        List<Reading> readings = Reading.allIn(template);
        Map<String, String> outputs = new HashMap<>();
        for (String run : readings.stream().map(Reading::run).distinct().toList()) {
            outputs.put(run, measure(run, readings.stream().anyMatch(reading -> reading.run().equals(run) && reading.needsPeer())));
        }
        Function<Reading, String> values = reading -> reading.in(outputs.get(reading.run()));
        Files.writeString(PAGE, fill(Files.readString(PAGE), name, template, values));
        if (name.equals("fleet")) {
            Files.writeString(CHART, FleetChart.svg(readings, values));
        }
    }

    private String measure(String run, boolean needsPeer) throws IOException, InterruptedException {
        String[] scriptAndRow = run.split("/", -1);
        String servers = needsPeer ? "ours,peer" : "ours";
        Path saved = results.resolve(String.join("_", scriptAndRow[0], scriptAndRow[1], servers, rounds + ".md"));
        if (!Files.exists(saved)) {
            List<String> command = new ArrayList<>(List.of("src/test/bin/" + scriptAndRow[0], "--rows=" + scriptAndRow[1], "--servers=" + servers,
                    "--rounds=" + rounds, "--ours=" + ours));
            // OVN's resource agent needs the installed Open vSwitch: it changes a running backup's source, which 4.0 ignores.
            if (!scriptAndRow[0].equals("bench-pacemaker")) {
                command.add("--peer=" + peerRoot.resolve("usr/sbin/ovsdb-server"));
            }
            if (scriptAndRow[0].equals("bench-fleet")) {
                command.add("--ovn=" + peerRoot);
            }
            System.err.println(String.join(" ", command));
            Path output = results.resolve("unfinished.md");
            if (new ProcessBuilder(command).inheritIO().redirectOutput(output.toFile()).start().waitFor() != 0) {
                throw new IOException(run + " failed; its output is in " + output);
            }
            Files.move(output, saved);
        }
        return Files.readString(saved);
    }
}
