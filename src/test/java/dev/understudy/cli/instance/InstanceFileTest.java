package dev.understudy.cli.instance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.cli.FatalException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Lines that are neither options nor databases. */
class InstanceFileTest {
    @TempDir
    private Path directory;

    private List<String> read(String text) throws IOException {
        return InstanceFile.read(Files.writeString(directory.resolve("a.conf"), text));
    }

    @ParameterizedTest
    @ValueSource(strings = {"remote=ptcp:6641", "remote ptcp:6641", "archive", "private-key=/etc/key.pem", "ptcp:6641", "J-Xmx4g", "\u2013archive"})
    void anOptionWithoutItsDashesIsNoDatabase(String line) {
        String message = assertThrows(FatalException.class, () -> read("--archive\n" + line + "\n")).getMessage();
        assertTrue(message.contains("a.conf, line 2: '" + line + "' is neither an option nor a file"), message);
    }

    @Test
    void aDatabaseOrAWitnessDirectoryNeedNotExist() throws IOException {
        for (List<String> lines : List.of(List.of("member", "nb.db", "/var/a=b/nb", "relay:D:tcp:h:1"), List.of("votes", "witness"))) {
            assertEquals(lines, read(String.join("\n", lines)));
        }
    }

    @Test
    void anEmptyFileIsRefusedButOneWithACommentIsNot() throws IOException {
        for (String text : List.of("", "\ufeff \r\n\n")) {
            assertTrue(assertThrows(FatalException.class, () -> read(text)).getMessage().contains("a.conf is empty"));
        }
        assertEquals(List.of(), read("# The defaults.\n"));
    }
}
