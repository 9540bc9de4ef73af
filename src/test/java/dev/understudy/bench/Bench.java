package dev.understudy.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The program: for each work it starts every server, lets them take turns for a number of rounds, and at the end prints the table.
 *
 * <p>Exit status 0 if every server could be measured in every work (whether or not it reached the goals), else 1.
 */
public final class Bench {
    private final Options options;
    private final Path directory;
    private final Table table = new Table();
    private int failures;

    private Bench(Options options, Path directory) {
        this.options = options;
        this.directory = directory;
    }

    /** Runs the benchmark; see docs/performance.md. */
    public static void main(String[] arguments) throws IOException {
        System.exit(run(List.of(arguments), Works.all(), ""));
    }

    /**
     * Measures these works as the arguments say, and prints the table.
     *
     * @param note a line that goes above the table; empty for none
     * @return the exit status
     */
    static int run(List<String> arguments, List<Work> works, String note) throws IOException {
        Options options;
        try {
            options = Options.parse(arguments, works);
        } catch (IllegalArgumentException e) {
            System.err.println("bench: " + e.getMessage() + "\n" + Options.usage(works));
            return 2;
        }
        Path directory = Files.createTempDirectory(options.directory(), "understudy-bench-");
        Bench bench = new Bench(options, directory);
        String loadBefore = Machine.load();
        bench.run();
        Tree.delete(directory);
        System.out.print(Machine.describe(options.servers(), loadBefore) + note + "\n" + bench.table.markdown());
        return bench.failures == 0 ? 0 : 1;
    }

    private void run() throws IOException {
        for (Work work : options.works()) {
            work.figures().forEach(table::expect);
            long start = System.nanoTime();
            run(work);
            System.err.printf("%s: %.1f s%n", work.name(), (System.nanoTime() - start) / 1e9);
        }
    }

    private void run(Work work) throws IOException {
        List<Contestant> contestants = new ArrayList<>();
        try {
            for (ServerKind kind : options.servers()) {
                Path place = Files.createDirectory(directory.resolve(work.name() + "-" + kind.name()));
                attempt(work, kind, () -> contestants.add(new Contestant(kind, work.open(kind, place))));
            }
            int rounds = options.rounds() == 0 ? work.rounds() : options.rounds();
            double limitSeconds = options.rounds() == 0 ? work.roundsLimitSeconds() : Double.POSITIVE_INFINITY;
            for (int round = 0; round < rounds; round++) {
                for (Contestant contestant : List.copyOf(contestants)) {
                    if (!attempt(work, contestant.kind, () -> contestant.round(table, limitSeconds))) {
                        contestants.remove(contestant);
                        contestant.stand.close();
                    }
                }
            }
        } finally {
            contestants.forEach(contestant -> contestant.stand.close());
            delete(directory, work.name());
        }
    }

    private interface Step {
        void run() throws IOException;
    }

    /** A server that fails in one work is reported and left out there; the others go on. */
    private boolean attempt(Work work, ServerKind kind, Step step) {
        try {
            step.run();
            return true;
        } catch (IOException | RuntimeException e) {
            failures++;
            System.err.println(work.name() + ", " + kind.name() + ": " + e);
            return false;
        }
    }

    /** A server in one work, and the time its rounds took so far. */
    private static final class Contestant {
        private final ServerKind kind;
        private final Work.Stand stand;
        private double seconds;

        Contestant(ServerKind kind, Work.Stand stand) {
            this.kind = kind;
            this.stand = stand;
        }

        void round(Table table, double limitSeconds) throws IOException {
            if (seconds > limitSeconds) {
                return;
            }
            long start = System.nanoTime();
            stand.round((figure, value) -> table.record(figure, kind.name(), value));
            seconds += (System.nanoTime() - start) / 1e9;
        }
    }

    private void delete(Path parent, String prefix) throws IOException {
        Set<Path> found = new HashSet<>();
        try (var paths = Files.newDirectoryStream(parent, prefix + "-*")) {
            paths.forEach(found::add);
        }
        for (Path path : found) {
            Tree.delete(path);
        }
    }
}
