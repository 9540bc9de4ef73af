package dev.understudy.codebase;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.Program;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code make release-check} covers every suite that CI does not, and reports each result. The script runs beside a Makefile of fake suites. */
class ReleaseCheckTest {
    private static final String SCRIPT = "src/test/bin/release-check";
    private static final Set<String> IN_CI = Set.of("test", "lint", "test-long", "test-all");
    private static final Pattern NOT_A_SUITE =
            Pattern.compile("help|run|build|packages|release|class-lists|man|clean|tools|lab|release-check|demo-.*|bench(-.*)?|target/.*");
    private static final Pattern RULE = Pattern.compile("(?m)^([a-z][^:=\\n]*):(?!=)");
    private static final Pattern TAG = Pattern.compile("@Tag\\(\"([^\"]+)\"\\)");

    @TempDir
    Path checkout;

    @BeforeEach
    void createCheckout() throws IOException {
        Files.createDirectories(checkout.resolve(SCRIPT).getParent());
        Files.copy(Repository.ROOT.resolve(SCRIPT), checkout.resolve(SCRIPT), StandardCopyOption.COPY_ATTRIBUTES);
        Files.writeString(checkout.resolve("Makefile"), """
                release-check: ; @exec src/test/bin/release-check
                test-upgrade nemesis: ; @echo "minutes=$(MINUTES) seed=$(SEED)"
                drill: ; @echo lost a write >&2; false
                soak: ; @trap ': > stopped; exit 1' TERM; : > started; while sleep 0.1; do :; done
                """);
    }

    private Program make(String... variables) {
        return Program.of("make", "--no-print-directory", "release-check", "LOGS=logs").with(variables).environment("MAKEFLAGS", "").in(checkout);
    }

    private String log(String suite) throws IOException {
        return Files.readString(checkout.resolve("logs/" + suite + ".log"));
    }

    private static void checkTable(Program.Outcome outcome, String... rows) {
        assertLinesMatch(Stream.of(rows), outcome.out().lines().dropWhile(line -> !line.startsWith("suite ")).skip(1), outcome::toString);
    }

    @Test
    void everySuiteOfTheMakefileRunsInCiOrInTheReleaseCheck() {
        List<String> suites = RULE.matcher(Repository.text(Path.of("Makefile"))).results().flatMap(rule -> Stream.of(rule.group(1).split(" +")))
                .filter(target -> !IN_CI.contains(target) && !NOT_A_SUITE.matcher(target).matches()).distinct().sorted().toList();
        assertEquals(suites, Program.of(Repository.ROOT.resolve(SCRIPT).toString(), "--list").output().lines().sorted().toList(),
                "a new target belongs in " + SCRIPT + ", IN_CI or NOT_A_SUITE");
    }

    /** A tag keeps a test out of {@code make test}, so another suite must select it: by the tag, or else by its name. */
    @Test
    void everyTaggedTestBelongsToASuite() {
        String suites = Repository.text(Path.of("Makefile")) + Repository.text(Path.of("src/test/bin/soak"));
        for (Path file : Repository.files("Test.java")) {
            String name = file.getFileName().toString().replace(".java", "");
            TAG.matcher(Repository.text(file)).results().map(match -> match.group(1)).forEach(tag -> {
                String selection = tag.equals("release") ? "-Dtest=.*\\b" + name + "\\b" : "-Dgroups=" + Pattern.quote(tag) + " ";
                assertTrue(Pattern.compile(selection).matcher(suites).find(), "no suite runs the tests of " + name + " that are tagged " + tag);
            });
        }
    }

    @Test
    void continuesAfterAFailure() throws IOException {
        Program.Outcome outcome = make("SUITES=drill,nemesis").run();
        assertEquals(2, outcome.status(), outcome::toString);
        checkTable(outcome, "drill +FAILED +[0-9:]+ +logs/drill.log", "nemesis +passed +[0-9:]+ +logs/nemesis.log");
        assertTrue(log("drill").contains("lost a write"));
    }

    @Test
    void onlyRandomRunsGetTheLengthAndTheSeed() throws IOException {
        make("SUITES=nemesis test-upgrade", "MINUTES=3", "SEED=7").output();
        assertTrue(log("nemesis").endsWith("minutes=3 seed=7\n"));
        assertTrue(log("test-upgrade").endsWith("minutes= seed=\n"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"SUITES=nemesis,typo", "SUITES=drill,drill", "MINUTES=0", "SEED=x"})
    void rejectsABadVariableBeforeRunningAnything(String variable) {
        Program.Outcome outcome = make("SUITES=nemesis", variable).run();
        assertEquals(2, outcome.status(), outcome::toString);
        assertFalse(Files.exists(checkout.resolve("logs")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"INT", "TERM"})
    void aSignalStopsTheSuiteAndPrintsTheTable(String signal) {
        try (Program.Running check = Program.of("env", "--default-signal=INT", "SUITES=nemesis,soak,drill", SCRIPT).in(checkout).start()) {
            Waiting.until("the second suite starts", () -> Files.exists(checkout.resolve("started")));
            Program.of("kill", "-" + signal, Long.toString(check.process().pid())).output();
            Program.Outcome outcome = check.await(Duration.ofMinutes(1));
            assertEquals(1, outcome.status(), outcome::toString);
            checkTable(outcome, "nemesis +passed .*", "soak +INTERRUPTED .*", "drill +not run .*");
            assertTrue(Files.exists(checkout.resolve("stopped")));
        }
    }
}
