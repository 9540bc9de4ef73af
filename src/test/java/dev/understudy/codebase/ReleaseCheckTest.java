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
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code make release-check} runs every test that the gate does not, and reports each result. The script runs beside fake suites. */
class ReleaseCheckTest {
    private static final String SCRIPT = "src/test/bin/release-check";
    private static final String SUITES = "src/test/bin/release-suite";
    private static final Pattern TAG = Pattern.compile("@Tag\\(\"([^\"]+)\"\\)");
    private static final Pattern CLASS_NAME = Pattern.compile("\\b[A-Z]\\w+(Test|IT)\\b");
    private static final Pattern PACEMAKER3_METHODS = Pattern.compile("PACEMAKER3_METHODS=\\(([^)]+)\\)");

    @TempDir
    Path checkout;

    @BeforeEach
    void createCheckout() throws IOException {
        Files.createDirectories(checkout.resolve(SCRIPT).getParent());
        Files.copy(Repository.ROOT.resolve(SCRIPT), checkout.resolve(SCRIPT), StandardCopyOption.COPY_ATTRIBUTES);
        Files.writeString(checkout.resolve(SUITES), """
                #!/bin/sh
                case $1 in
                    --list) printf '%s\\n' failing passing endless ;;
                    failing) echo lost a write >&2; false ;;
                    passing) echo "suites=$SUITES" ;;
                    endless) trap ': > stopped; exit 1' TERM; : > started; while sleep 0.1; do :; done ;;
                esac
                """);
        Files.setPosixFilePermissions(checkout.resolve(SUITES), PosixFilePermissions.fromString("rwx------"));
    }

    private Program check(String suites) {
        return Program.of("env", "--default-signal=INT", "LOGS=logs", "SUITES=" + suites, SCRIPT).in(checkout);
    }

    private String log(String suite) throws IOException {
        return Files.readString(checkout.resolve("logs/" + suite + ".log"));
    }

    private static void checkTable(Program.Outcome outcome, String... rows) {
        assertLinesMatch(Stream.of(rows), outcome.out().lines().dropWhile(line -> !line.startsWith("suite ")).skip(1), outcome::toString);
    }

    /** The gate selects {@code long} and the release check {@code release}. A test with a mistyped tag would run with the short tests. */
    @Test
    void thereAreOnlyTwoTags() {
        for (Path file : Repository.files("Test.java")) {
            TAG.matcher(Repository.text(file)).results()
                    .forEach(tag -> assertTrue(Set.of("long", "release").contains(tag.group(1)), file + ": " + tag.group()));
        }
    }

    /** Maven ignores a name that matches nothing, as long as another one matches. */
    @Test
    void theSuitesNameOnlyTestsThatExist() {
        String suites = Repository.text(Path.of(SUITES));
        List<String> files = Repository.files(".java").stream().map(file -> file.getFileName().toString()).toList();
        assertEquals(List.of(), CLASS_NAME.matcher(suites).results().map(MatchResult::group).filter(name -> !files.contains(name + ".java")).toList());

        String pacemakerTest = Repository.text(Path.of("src/test/java/dev/understudy/endtoend/PacemakerTest.java"));
        String methods = PACEMAKER3_METHODS.matcher(suites).results().findFirst().orElseThrow().group(1);
        assertEquals(List.of(), Stream.of(methods.split("\\s+")).filter(name -> !pacemakerTest.contains("void " + name + "(")).toList());
    }

    @Test
    void continuesAfterAFailure() throws IOException {
        Program.Outcome outcome = check("failing,passing").run();
        assertEquals(1, outcome.status(), outcome::toString);
        checkTable(outcome, "failing +FAILED +[0-9:]+ +logs/failing.log", "passing +passed +[0-9:]+ +logs/passing.log");
        assertTrue(log("failing").contains("lost a write"));
    }

    @Test
    void aLogStartsWithTheCommandThatRepeatsItsSuite() throws IOException {
        check("passing").output();
        assertLinesMatch(Stream.of("[0-9:]+ make release-check SUITES=passing", "suites="), log("passing").lines());
    }

    @ParameterizedTest
    @ValueSource(strings = {"passing,typo", "failing,failing"})
    void rejectsABadSelectionBeforeRunningAnything(String suites) {
        Program.Outcome outcome = check(suites).run();
        assertEquals(2, outcome.status(), outcome::toString);
        assertFalse(Files.exists(checkout.resolve("logs")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"INT", "TERM"})
    void aSignalStopsTheSuiteAndPrintsTheTable(String signal) {
        try (Program.Running check = check("passing,endless,failing").start()) {
            Waiting.until("the second suite starts", () -> Files.exists(checkout.resolve("started")));
            Program.of("kill", "-" + signal, Long.toString(check.process().pid())).output();
            Program.Outcome outcome = check.await(Duration.ofMinutes(1));
            assertEquals(1, outcome.status(), outcome::toString);
            checkTable(outcome, "passing +passed .*", "endless +INTERRUPTED .*", "failing +not run .*");
            assertTrue(Files.exists(checkout.resolve("stopped")));
        }
    }
}
