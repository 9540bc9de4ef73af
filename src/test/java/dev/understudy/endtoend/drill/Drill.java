package dev.understudy.endtoend.drill;

import dev.understudy.support.pair.Shell;
import dev.understudy.support.pair.Trouble;
import dev.understudy.support.pair.Writers;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;

/** Rounds of random acts, each on new machines. Needs root, for the disks. */
public final class Drill {
    private static final int ACTS = 8;
    private static final int WRITERS = 2;
    private static final long REST_MS = 20;
    private static final Duration PATIENCE = Duration.ofSeconds(3);
    private static final Path OURS = Path.of("appliance/bin").toAbsolutePath();
    /** Names another checkout, for what exchanges the programs. */
    private static final String OTHER = "OTHER";
    /** What builds are known to do wrong that a pair may have to be upgraded from. With another build none of this is done, and the programs change often. */
    private static final Set<Act> TODAYS = EnumSet.of(Act.CHANGE_OPTIONS, Act.MISLEAD_ACTIVE, Act.MISLEAD_BACKUP, Act.FILL_BACKUP, Act.WIPE_BACKUP,
            Act.WIPE_ACTIVE, Act.RESTORE_BACKUP, Act.RESTORE_ACTIVE, Act.DEMOTE);
    private static final List<Act> EXCHANGES = List.of(Act.EXCHANGE_BACKUP, Act.EXCHANGE_ACTIVE);
    private static final List<Way> WAYS = List.of(new CommandLines(), new Installed(), new ConfigurationFile(), new OvnCtl(), new ResourceAgent(),
            new RaftCluster());

    private Drill() {
    }

    /** The way of a seed: those after each other have all ways in turn. */
    private static Way way(long seed) {
        return WAYS.get((int) Math.floorMod(seed, (long) WAYS.size()));
    }

    /** What is done with a seed, whatever becomes of it; it ends with all servers running. */
    private static List<Act> plan(long seed, Way way) {
        Random random = new Random(seed);
        List<Act> plan = new ArrayList<>();
        Situation situation = Situation.NEW;
        while (plan.size() <= ACTS || situation != Situation.WHOLE) {
            Situation now = situation;
            List<Act> possible = way.acts().stream().filter(act -> act.before() == now && (!hasOther() || !TODAYS.contains(act))).toList();
            boolean isExchange = hasOther() && now == Situation.WHOLE && random.nextBoolean();
            Act act = isExchange ? EXCHANGES.get(random.nextInt(EXCHANGES.size())) : possible.get(random.nextInt(possible.size()));
            plan.add(act);
            situation = act.after();
        }
        return plan;
    }

    /**
     * Plays one round.
     *
     * @param directory where files go; its path must be short. What servers stored is there afterwards only if something was wrong
     * @param acts what is done; each begins with what the one before leaves
     * @return how many writes were acknowledged
     * @throws Trouble if something was lost, or not as it should be, or said to be what it was not
     */
    static int play(Path directory, Way way, List<Act> acts, PrintStream out) throws IOException {
        out.println(way.sentence());
        long start = System.nanoTime();
        Site site = new Site(directory, way, OURS, other());
        Thread end = new Thread(() -> close(site, true));
        Runtime.getRuntime().addShutdownHook(end);
        boolean isWell = false;
        try (Writers writers = new Writers(site.machines().stream().map(Machine::address).toList(), Book::insert, WRITERS, 1, PATIENCE, REST_MS)) {
            Judge judge = new Judge(site, writers);
            writers.start();
            Operator operator = new Operator(site, judge, writers);
            for (Act act : acts) {
                out.printf("%,9d acknowledged, %3d s; %s%n", judge.acknowledged(), Duration.ofNanos(System.nanoTime() - start).toSeconds(), act.sentence());
                operator.perform(act);
                judge.settle(act);
            }
            isWell = true;
            return judge.acknowledged();
        } catch (Trouble | IOException e) {
            throw new Trouble(e.getMessage() + "\n" + site, e);
        } finally {
            close(site, !isWell);
            try {
                Runtime.getRuntime().removeShutdownHook(end);
            } catch (IllegalStateException e) {
                // Somebody has interrupted the drill, and the hook runs.
            }
        }
    }

    private static boolean hasOther() {
        return !other().equals(OURS);
    }

    private static Path other() {
        String other = System.getenv(OTHER);
        return other == null || other.isEmpty() ? OURS : Path.of(other, "appliance/bin").toAbsolutePath();
    }

    private static void close(Site site, boolean keep) {
        try {
            site.close(keep);
        } catch (IOException e) {
            throw new Trouble("taking the machines away", e);
        }
    }

    /**
     * {@code SEED ROUNDS [ACT,...]} plays so many rounds, with this seed and those after it, and tells what is done: what the seed says, or these acts, which
     * have to fit together.
     */
    public static void main(String[] arguments) throws IOException {
        long first = Long.parseLong(arguments[0]);
        int rounds = Integer.parseInt(arguments[1]);
        List<Act> acts = arguments.length < 3 ? List.of() : Stream.of(arguments[2].split(",")).map(Act::valueOf).toList();
        if (!acts.isEmpty() && acts.getFirst().before() != Situation.NEW) {
            acts = Stream.concat(Stream.of(Act.BEGIN), acts.stream()).toList();
        }
        List<Long> failed = new ArrayList<>();
        long acknowledged = 0;
        for (long seed = first; seed < first + rounds; seed++) {
            Path directory = Files.createTempDirectory(Path.of("/tmp"), "understudy-drill-");
            try {
                Way way = way(seed);
                System.out.print("seed " + seed + ": ");
                acknowledged += play(directory, way, acts.isEmpty() ? plan(seed, way) : acts, System.out);
                Shell.run("rm", "-rf", directory.toString());
            } catch (Trouble | IOException e) {
                failed.add(seed);
                Path report = Files.writeString(directory.resolve("report"), e.getMessage());
                System.out.printf("FAILED: %s%nagain: make drill SEED=%d ROUNDS=1%s%s; all that was said and stored lies in %s, the end of it in %s%n",
                        e.getMessage().lines().findFirst().orElse(""), seed, acts.isEmpty() ? "" : " ACTS=" + arguments[2],
                        hasOther() ? " OTHER=" + System.getenv(OTHER) : "", directory, report);
            }
        }
        System.out.printf("%d rounds, %,d writes acknowledged; %s%n", rounds, acknowledged, failed.isEmpty() ? "none lost, and all well"
                : "failed with these seeds: " + failed);
        System.exit(failed.isEmpty() ? 0 : 1);
    }
}
