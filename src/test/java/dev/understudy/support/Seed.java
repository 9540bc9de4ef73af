package dev.understudy.support;

/** The seed of all random tests. It is fixed unless {@code -Dseed=NUMBER} names another, so that a commit does not pass or fail by chance. */
public final class Seed {
    private static final long VALUE = Long.parseLong(System.getProperty("seed", "1"));

    private Seed() {
    }

    /** Returns the seed, and prints it with the command that replays the test. */
    public static long of(Class<?> test) {
        System.out.println(replay(test, VALUE));
        return VALUE;
    }

    /** For the failure message of a test that plays consecutive seeds: the command that starts with the failed one. */
    public static String replay(Class<?> test, long seed) {
        return "seed %d; replay: mvn -B test -Dtest=%s -Dseed=%d".formatted(seed, test.getName(), seed);
    }
}
