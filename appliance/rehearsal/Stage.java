import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Where the programs of a checkout are rehearsed: a directory for what they leave, which goes in the end. */
final class Stage implements AutoCloseable {

    /** A step that takes longer than this has failed. */
    static final int STEP_LIMIT_SECONDS = 120;

    private final Path home;
    private final Path directory;

    Stage(Path home) throws IOException {
        this.home = home;
        this.directory = Files.createTempDirectory("rehearsal");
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
        return home.resolve("appliance/resources/dev/understudy/sample").resolve(name);
    }

    /** Where a run lists the classes that it loads. */
    Path list(String run) {
        return directory.resolve(run + ".classes");
    }

    /**
     * Runs a program until it ends, or detaches.
     *
     * @param list where to list the loaded classes, or null
     */
    void run(Path list, String... command) throws Exception {
        String[] words = command.clone();
        words[0] = home.resolve("appliance/bin").resolve(command[0]).toString();
        Path output = Files.createTempFile(directory, "output", "");
        ProcessBuilder builder = new ProcessBuilder(words).redirectErrorStream(true).redirectOutput(output.toFile());
        builder.environment().put("OVS_RUNDIR", directory.toString());
        // Voters keep their votes there: what others on this machine have decided is none of the rehearsal's business.
        builder.environment().put("OVS_DBDIR", directory.toString());
        builder.environment().put("UNDERSTUDY_JAVA", System.getProperty("java.home"));
        builder.environment().put("UNDERSTUDY_JVM_OPTIONS", "-XX:TieredStopAtLevel=1" + (list == null ? "" : " -XX:DumpLoadedClassList=" + list));
        Process process = builder.start();
        boolean ended = process.waitFor(STEP_LIMIT_SECONDS, TimeUnit.SECONDS);
        if (!ended || process.exitValue() != 0) {
            process.destroyForcibly();
            throw new IOException(Arrays.toString(command) + (ended ? " failed: " : " did not return: ") + Files.readString(output));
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
