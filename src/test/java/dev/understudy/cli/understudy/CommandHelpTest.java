package dev.understudy.cli.understudy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Each command has a help of its own, which names what it takes and nothing else. */
class CommandHelpTest {
    private static Program.Outcome run(String... words) {
        return Program.of(Path.of(ServerKind.OURS.server()).resolveSibling("understudy").toString()).with(words).run();
    }

    @Test
    void theHelpOfACommandIsAboutItAlone() {
        String help = run("promote", "--help").expectSuccess();
        assertTrue(help.startsWith("usage: understudy promote [--force] [DB]\nmake this server the active server"), help);
        assertTrue(help.contains("\n  -t, --target=TARGET ") && help.contains("\n  --force "), help);
        assertFalse(help.contains("--dry-run") || help.contains("switchover"), help);
        assertEquals(help, run("-t", "some", "promote", "-h").expectSuccess());
        assertEquals(help, run("help", "promote").expectSuccess());
        assertEquals(run("--help").expectSuccess(), run("help").expectSuccess());
    }

    @Test
    void migrateHasItsOwnHelpToo() {
        String help = run("migrate", "--help").expectSuccess();
        assertTrue(help.contains("\n  --back-to="), help);
        assertEquals(help, run("help", "migrate").expectSuccess());
    }

    @Test
    void aWrongNumberOfArgumentsPointsToTheHelp() {
        assertEquals("understudy: too few arguments for 'remove'; see 'understudy remove --help'\n", run("remove").err());
        assertEquals("understudy: too many arguments for 'top'; see 'understudy top --help'\n", run("top", "x").err());
    }

    @Test
    void whatMakesInstancesIsRefusedElsewhere() {
        assertEquals("understudy: 'history' does not take --schema; see 'understudy history --help'\n", run("history", "--schema=x").err());
        assertEquals("understudy: 'remove' does not take --force; see 'understudy remove --help'\n", run("remove", "--force", "x").err());
    }

    @Test
    void aCommandThatWritesDoesNotIgnoreDryRun() {
        assertTrue(run("replay", "--dry-run", "/nonexistent/x", "unix:/nonexistent/a").err().contains("'replay' does not take --dry-run"));
        assertTrue(run("mirror", "--dry-run", "unix:/nonexistent/a", "unix:/nonexistent/b", "D").err().contains("'mirror' does not take --dry-run"));
        assertTrue(run("switchover", "-t", "nb", "--dry-run").err().contains("'switchover' does not take --dry-run"));
    }

    @Test
    void anotherProgramMustBeNamedFirst() {
        assertEquals("understudy: 'appctl' must be the first argument; put the options after it\n", run("-t", "nb", "appctl", "version").err());
    }

    /** As they always have. */
    @Test
    void otherCommandsTakeTheOptionsOfEachOther() {
        assertTrue(run("replay", "-t", "nb", "/nonexistent/x").err().contains("/nonexistent/x: open failed"));
        assertFalse(run("status", "-t", "nb", "--ca-cert=x").err().contains("does not take"));
    }
}
