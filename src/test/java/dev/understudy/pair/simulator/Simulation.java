package dev.understudy.pair.simulator;

/** Plays stories from seeds. For one that fails, says how to see it again. */
public final class Simulation {
    private Simulation() {
    }

    /** Counts of what happened in some stories. */
    public record Figures(long stories, long acknowledged, long lost, long promotions, long forwarded) {}

    /** Plays stories; throws an {@link AssertionError} at the first that fails. */
    public static Figures play(Wiring wiring, long firstSeed, long count) {
        long acknowledged = 0;
        long lost = 0;
        long promotions = 0;
        long forwarded = 0;
        for (long seed = firstSeed; seed < firstSeed + count; seed++) {
            Story story = new Story(wiring, seed, false);
            try {
                story.play();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed + " (" + story.cast() + "): " + e.getMessage()
                        + "; to see it: src/test/bin/simulate-pair " + seed, e);
            }
            acknowledged += story.acknowledgedWrites();
            lost += story.lostWrites();
            promotions += story.promotions();
            forwarded += story.forwardingClients().forwarded();
        }
        return new Figures(count, acknowledged, lost, promotions, forwarded);
    }

    /** {@code FIRST COUNT} plays so many stories in each wiring; {@code SEED} alone plays one in each, and prints all that happens in one that ends badly. */
    public static void main(String[] arguments) {
        long seed = Long.parseLong(arguments[0]);
        for (Wiring wiring : Wiring.values()) {
            if (arguments.length > 1) {
                long begin = System.nanoTime();
                Figures figures = play(wiring, seed, Long.parseLong(arguments[1]));
                System.out.println(wiring + ": " + figures + " in " + (System.nanoTime() - begin) / 1_000_000 + " ms");
            } else {
                trace(wiring, seed);
            }
        }
    }

    private static void trace(Wiring wiring, long seed) {
        Story story = new Story(wiring, seed, true);
        try {
            story.play();
            System.out.println("seed " + seed + " (" + story.cast() + ") ends well");
        } catch (AssertionError | RuntimeException e) {
            story.trace().forEach(System.out::println);
            throw e;
        }
    }
}
