package dev.understudy.store.record;

/** Where a test's chance begins: anew in each run, or where the command line says, so that a run can be repeated. */
public final class Seed {
    private Seed() {}

    public static long of(Class<?> test) {
        long seed = Long.getLong("seed", System.nanoTime());
        System.out.println(test.getSimpleName() + " seed " + seed + "; replay: mvn test -Dtest=" + test.getSimpleName() + " -Dseed=" + seed);
        return seed;
    }
}
