package dev.understudy.cli.understudy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.cli.manual.BashCompletion;
import dev.understudy.support.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a shell offers for the last word of a command line. */
class CompletionTest {
    private static final Path SCRIPT = Path.of("appliance/package/completion/understudy").toAbsolutePath();

    @TempDir
    Path directory;

    @BeforeEach
    void makeInstances() throws IOException {
        Files.createFile(directory.resolve("ovn-nb.conf"));
        Files.createFile(directory.resolve("ovn-sb.conf"));
    }

    /** The words are as bash splits them. */
    private List<String> offered(String... words) {
        String script = ". \"$0\"; COMP_WORDS=(\"$@\"); COMP_CWORD=$(($# - 1)); _understudy; printf '%s\\n' \"${COMPREPLY[@]}\"";
        return Program.of("bash", "-c", script, SCRIPT.toString(), "understudy").with(words)
                .environment("UNDERSTUDY_CONFDIR", directory.toString()).output().lines().toList();
    }

    @Test
    void instancesAreOfferedWhereOneIsMeant() {
        List<String> all = List.of("ovn-nb", "ovn-sb");
        assertEquals(all, offered("status", "-t", ""));
        assertEquals(all, offered("-t", ""));
        assertEquals(all, offered("remove", "--stop", ""));
        assertEquals(all, offered("status", "--target", "="));
        assertEquals(List.of("ovn-sb"), offered("appctl", "--target", "=", "ovn-s"));
        assertEquals(List.of(""), offered("client", "-t", ""), "this is a time");
    }

    @Test
    void theScriptIsUpToDate() throws IOException {
        assertEquals(BashCompletion.script(), Files.readString(SCRIPT), "run \"make man\"");
    }

    @Test
    void eachCommandOffersItsOwnOptions() {
        assertEquals(List.of("--force", "--help", "--target", "--timeout"), offered("promote", "--"));
        assertEquals(List.of("--force"), offered("-t", "log", "promote", "--f"));
        assertEquals(List.of("--back-to"), offered("migrate", "--b"));
        assertEquals(List.of("--sync-from"), offered("server", "--sync-f"));
    }

    /** Bash completes file names when the script offers nothing. */
    @Test
    void nothingIsOfferedWhereAFileIsMeant() {
        assertEquals(List.of(""), offered("tool", "compact", "c"));
        assertEquals(List.of(""), offered("client", "--private-key", "=", ""));
    }

    @Test
    void wordsAreThoseOfTheHelp() {
        assertEquals(List.of("switchover"), offered("sw"));
        assertEquals(List.of("switchover"), offered("help", "sw"));
        assertEquals(List.of("--dry-run"), offered("rejoin", "--d"));
        assertTrue(offered("tool", "").contains("create-cluster"));
    }
}
