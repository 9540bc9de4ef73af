package dev.understudy.serve.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The troubleshooting page explains exactly the codes that exist. */
class FindingCodeTest {
    /** A code, its subject, and at least two sentences: the meaning and what to do. */
    private static final Pattern ENTRY = Pattern.compile("(?m)^- `([A-Z_]+)` \\(`([a-z ]+)(?: [A-Z]+)?`\\): .+\\. .+\\.$");

    @Test
    void everyCodeHasOneEntryWithItsSubject() throws IOException {
        String page = Files.readString(Path.of("docs/troubleshooting.md"));
        assertEquals(Stream.of(FindingCode.values()).map(code -> code + " " + code.subject("")).sorted().toList(),
                ENTRY.matcher(page).results().map(entry -> entry.group(1) + " " + entry.group(2)).sorted().toList());
    }
}
