package dev.understudy.bench;

import dev.understudy.support.pair.Product;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The benchmark of a southbound database with thousands of hypervisors. Takes the options of {@link Bench}, and {@code --ovn=DIRECTORY} for the root of the OVN
 * that builds the databases and {@code --cache=DIRECTORY} for where they are kept; see docs/performance.md.
 */
public final class FleetBench {
    private static final List<Integer> SIZES = List.of(200, 500, 1_500, 5_000);
    /** What is measured unless rows are named. The other service models are rows too. */
    private static final String DEFAULT_ROWS = "standalone500,standalone500-tls,standalone1500,standalone1500-tls,standalone5000,standalone5000-tls,site5000";

    private FleetBench() { }

    /** Where the databases come from. */
    record Setting(Path cache, Path ovn) {
        Path south(FleetCloud cloud, Path scratch) throws IOException {
            return cloud.south(cache, ovn, new ServerKind(ServerKind.OURS, Product.OURS.server(), ""), scratch);
        }
    }

    public static void main(String[] arguments) throws IOException {
        Path cache = Path.of("target/fleet");
        Path ovn = Path.of("/");
        List<String> rest = new ArrayList<>(List.of("--rows=" + DEFAULT_ROWS));
        for (String argument : arguments) {
            String value = argument.substring(argument.indexOf('=') + 1);
            if (argument.startsWith("--cache=")) {
                cache = Path.of(value);
            } else if (argument.startsWith("--ovn=")) {
                ovn = Path.of(value);
            } else {
                rest.add(argument);
            }
        }
        System.exit(Bench.run(rest, works(new Setting(cache.toAbsolutePath(), ovn.toAbsolutePath())), ""));
    }

    static List<Work> works(Setting setting) {
        List<Work> works = new ArrayList<>();
        for (int size : SIZES) {
            for (FleetServers.Model model : FleetServers.Model.values()) {
                works.add(new FleetWork(setting, size, model, false));
                works.add(new FleetWork(setting, size, model, true));
            }
            works.add(new SiteWork(setting, size, FleetServers.Model.PAIR));
            works.add(new SiteWork(setting, size, FleetServers.Model.CLUSTER));
            works.add(new ArchiveWork(setting, size));
        }
        return works;
    }
}
