package dev.understudy.support.pair;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;

/**
 * Everything that may befall a pair with a witness, drawn from a seed, while clients write; then calm, and a reckoning: no acknowledged write is missing, both
 * servers show the same, and one of them takes writes. Needs root.
 *
 * <p>The seed decides what is done and after what times; what the processes make of it is up to them, so a run cannot be repeated exactly.
 */
public final class Chaos {
    private static final int WRITERS = 4;
    private static final int IN_FLIGHT = 4;
    private static final long REST_MS = 4;
    private static final Duration PATIENCE = Duration.ofMillis(400);
    private static final int SHORTEST_CALM_MS = 100;
    private static final int LONGEST_CALM_MS = 2_500;
    private static final Duration CALM_LIMIT = Duration.ofSeconds(60);

    private final VotingPair pair;
    private final Random random;
    private final Writers writers;
    private final Set<Member> cut = new HashSet<>();
    private final Set<Member> off = new HashSet<>();
    private final Set<Member> paused = new HashSet<>();
    private final boolean telling;

    private Chaos(VotingPair pair, long seed, boolean telling) {
        this.pair = pair;
        this.telling = telling;
        random = new Random(seed);
        writers = new Writers(pair.members().stream().map(Member::address).toList(), WRITERS, 1, IN_FLIGHT, PATIENCE, REST_MS);
    }

    /** What is done to a server. */
    private enum Deed {
        /** SIGKILL. */
        KILL,
        /** SIGTERM. */
        STOP,
        /** The power of its host is cut. */
        POWER_CUT,
        /** SIGSTOP. */
        PAUSE,
        /** SIGCONT, or start, or reconnection: whatever it lacks. */
        MEND,
        /** Its cable to the others is pulled. */
        CUT_OFF,
        /** The witness is killed, or started if it is. */
        WITNESS,
        /** It is asked to hand over. */
        SWITCHOVER,
        /** It is asked to take over, if nothing can be lost. */
        PROMOTE,
        /** Its file is compacted. */
        COMPACT
    }

    /**
     * Plays for a while.
     *
     * @param directory where files go; its path must be short
     * @param telling whether to print each deed
     * @return how many writes were acknowledged
     * @throws Trouble if an invariant does not hold at the end
     */
    public static int play(Path directory, long seed, Duration time, boolean telling) throws IOException {
        try (Wiring wiring = new Wiring(directory)) {
            List<Member> members = new ArrayList<>();
            for (String name : List.of("a", "b")) {
                members.add(new Member(Product.OURS, wiring.host(name), "ledger.db"));
                Contents.create(members.getLast());
            }
            try (VotingPair pair = new VotingPair(Contents.LEDGER, members, wiring.host("w"), List.of())) {
                pair.start();
                pair.awaitReady();
                return new Chaos(pair, seed, telling).play(time);
            }
        }
    }

    /** {@code SEED SECONDS} plays for so long, telling what is done. */
    public static void main(String[] arguments) throws IOException {
        long seed = Long.parseLong(arguments[0]);
        Path directory = Files.createTempDirectory(Path.of("/tmp"), "understudy-chaos-");
        System.out.println("seed " + seed + "; what happens lies in " + directory + " until this ends well");
        int acknowledged = play(directory, seed, Duration.ofSeconds(Long.parseLong(arguments[1])), true);
        System.out.printf("seed %d ends well: %,d writes acknowledged, none of them lost%n", seed, acknowledged);
        Shell.run("rm", "-rf", directory.toString());
        System.exit(0);
    }

    private int play(Duration time) throws IOException {
        long end = System.nanoTime() + time.toNanos();
        try (Writers _ = writers) {
            writers.start();
            Waiting.until(CALM_LIMIT, writers::allWrite, () -> "not all writers get an answer: " + pair);
            while (System.nanoTime() < end) {
                Waiting.pause(random.nextInt(SHORTEST_CALM_MS, LONGEST_CALM_MS));
                doTo(pair.members().get(random.nextInt(2)), Deed.values()[random.nextInt(Deed.values().length)]);
            }
            tell("calm");
            calm();
        }
        return reckon();
    }

    private void tell(String what) {
        if (telling) {
            System.out.printf("%,9d acknowledged; %s%n", writers.acknowledged(), what);
        }
    }

    private void doTo(Member member, Deed deed) throws IOException {
        tell(deed + " " + member.name());
        switch (deed) {
            case KILL -> member.kill();
            case STOP -> {
                if (!paused.contains(member)) {
                    member.stop();
                }
            }
            case POWER_CUT -> {
                if (off.add(member)) {
                    member.host().cutPower();
                }
                member.kill();
            }
            case PAUSE -> {
                if (member.isRunning() && paused.add(member)) {
                    member.pause();
                }
            }
            case MEND -> mend(member);
            case CUT_OFF -> {
                if (!off.contains(member) && cut.add(member)) {
                    member.host().cutFromMembers();
                }
            }
            case WITNESS -> {
                if (pair.witness().isRunning()) {
                    pair.witness().kill();
                } else {
                    pair.witness().start();
                }
            }
            case SWITCHOVER -> ask(member, "understudy/switchover", "Ledger");
            case PROMOTE -> ask(member, "understudy/promote", "Ledger");
            case COMPACT -> ask(member, "ovsdb-server/compact");
        }
    }

    /** Asks for what may be refused. */
    private void ask(Member member, String... command) {
        if (member.isRunning() && !paused.contains(member)) {
            try {
                member.control(command);
            } catch (IOException e) {
                tell("refused: " + e.getMessage().lines().findFirst().orElse(""));
            }
        }
    }

    private void mend(Member member) throws IOException {
        if (paused.remove(member) && member.isRunning()) {
            member.resume();
        }
        if (off.remove(member)) {
            member.host().restorePower();
        }
        cut.remove(member);
        member.host().reconnect();
        if (!member.isRunning()) {
            member.start();
        }
    }

    private void calm() throws IOException {
        if (!pair.witness().isRunning()) {
            pair.witness().start();
        }
        for (Member member : pair.members()) {
            mend(member);
        }
        pair.findActive();
        pair.awaitReady();
    }

    private int reckon() throws IOException {
        pair.findActive();
        pair.awaitReady();
        Set<Ledger.Entry> active = Contents.entries(pair.active());
        List<Ledger.Entry> lost = writers.missing(active);
        if (!lost.isEmpty()) {
            throw new Trouble(lost.size() + " of " + writers.acknowledged() + " acknowledged writes are lost, among them " + lost.getFirst() + "; " + pair);
        }
        Waiting.until(CALM_LIMIT, () -> active.equals(Contents.entries(pair.backup())), () -> "the copies differ: " + pair);
        if (Contents.LEDGER.isWritable(pair.backup())) {
            throw new Trouble("both take writes: " + pair);
        }
        return writers.acknowledged();
    }
}
