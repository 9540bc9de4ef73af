import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Where the programs of a checkout are rehearsed: a directory for what they leave, which goes in the end. */
final class Stage implements AutoCloseable {
    /** What the runs leave. */
    enum Yield {
        /** An ahead-of-time cache for each program of a checkout. */
        CACHES,
        /** The same from short runs. They hold the classes, which is all that the tests' short-lived programs need, but no profiles. */
        TEST_CACHES,
        /** Lists of the classes that the programs of a checkout load. */
        CLASS_LISTS,
        /** A cache for each program of an installed package. Its name ends in ".new", so that no program uses it before it is whole. */
        PACKAGE_CACHES
    }

    /** A step that takes longer than this has failed. */
    static final int STEP_LIMIT_SECONDS = 120;

    /** A checkout, or the directory of an installed package. */
    private final Path home;
    private final Yield yield;
    private final Path directory;

    Stage(Path home, Yield yield) throws IOException {
        this.home = home;
        this.yield = yield;
        this.directory = Files.createTempDirectory("rehearsal");
    }

    private boolean isPackage() {
        return yield == Yield.PACKAGE_CACHES;
    }

    Path resolve(String name) {
        return directory.resolve(name);
    }

    /** The schema of the sample database. */
    Path schema() {
        return sample("theatre.ovsschema");
    }

    /** The sample database. */
    Path database() {
        return sample("theatre.db");
    }

    private Path sample(String name) {
        return home.resolve(isPackage() ? "sample" : "appliance/resources/dev/understudy/sample").resolve(name);
    }

    /** Whether a program of a checkout has a cache that is newer than everything that it was made with. */
    boolean hasCurrentCache(String program) throws IOException {
        Path cache = home.resolve("target").resolve(program + ".aot");
        try (Stream<Path> rehearsal = Files.list(home.resolve("appliance/rehearsal"))) {
            Stream<Path> programs = Stream.of("target/understudy.jar", "appliance/bin/launcher.sh", System.getProperty("java.home")).map(home::resolve);
            return Stream.concat(programs, rehearsal).allMatch(input -> input.toFile().lastModified() < cache.toFile().lastModified());
        }
    }

    /** Where the cache of a program shall be, or the list of its classes. There is no cache from now on: a JVM uses none while it makes either. */
    Path newCache(String program) throws IOException {
        if (isPackage()) {
            return home.resolve(program + ".aot.new");
        }
        Path cache = home.resolve("target").resolve(program + ".aot");
        Files.deleteIfExists(cache);
        return yield == Yield.CLASS_LISTS ? directory.resolve(program + ".classes") : cache;
    }

    /**
     * Runs a program until it ends, or detaches.
     *
     * @param cache what to make of the run, or null
     */
    void run(Path cache, String... command) throws Exception {
        String[] words = command.clone();
        words[0] = home.resolve(isPackage() ? "bin" : "appliance/bin").resolve(command[0]).toString();
        Path output = Files.createTempFile(directory, "output", "");
        ProcessBuilder builder = new ProcessBuilder(words).redirectErrorStream(true).redirectOutput(output.toFile());
        builder.environment().put("OVS_RUNDIR", directory.toString());
        // Voters keep their votes there: what others on this machine have decided is none of the rehearsal's business.
        builder.environment().put("OVS_DBDIR", directory.toString());
        builder.environment().put("UNDERSTUDY_JAVA", System.getProperty("java.home"));
        if (yield == Yield.TEST_CACHES) {
            builder.environment().put("UNDERSTUDY_JVM_OPTIONS", "-XX:TieredStopAtLevel=1 -XX:-AOTRecordTraining");
        }
        if (cache != null) {
            switch (yield) {
                case CACHES, TEST_CACHES, PACKAGE_CACHES -> builder.environment().put("UNDERSTUDY_AOT_OUTPUT", cache.toString());
                case CLASS_LISTS -> builder.environment().put("UNDERSTUDY_JVM_OPTIONS", "-XX:DumpLoadedClassList=" + cache);
            }
        }
        Process process = builder.start();
        boolean ended = process.waitFor(STEP_LIMIT_SECONDS, TimeUnit.SECONDS);
        if (!ended || process.exitValue() != 0) {
            process.destroyForcibly();
            throw new IOException(Arrays.toString(command) + (ended ? " failed: " : " did not return: ") + Files.readString(output));
        }
    }

    /** Fails when a run left no cache. */
    static void require(Path cache) throws IOException {
        if (!Files.exists(cache)) {
            throw new IOException("the JVM left no " + cache);
        }
    }

    @Override
    public void close() throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
