package dev.understudy.codebase;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.pair.Shell;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Shell scripts have none of the mistakes that ShellCheck knows. */
class ScriptsTest {
    private static final int SCRIPTS_MIN = 50;

    /** How a script begins: with its shell, or, when it is not run by its name, by telling ShellCheck. */
    private static final Pattern FIRST_LINE = Pattern.compile("(#!.*/(ba)?sh\\b|# shellcheck shell=).*");

    @Test
    void shellcheckFindsNothing() throws IOException {
        List<String> scripts = Repository.files().stream().map(Repository.ROOT::resolve).filter(ScriptsTest::isScript).map(Path::toString).toList();
        assertTrue(scripts.size() >= SCRIPTS_MIN, scripts::toString);
        List<String> command = new ArrayList<>(List.of("shellcheck", "--external-sources", "--source-path=SCRIPTDIR"));
        command.addAll(scripts);
        assertEquals("", Shell.run(command));
    }

    private static boolean isScript(Path file) {
        // Some files are no text.
        try (BufferedReader reader = Files.newBufferedReader(file, StandardCharsets.ISO_8859_1)) {
            String line = reader.readLine();
            return file.toString().endsWith(".sh") || line != null && FIRST_LINE.matcher(line).matches();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
