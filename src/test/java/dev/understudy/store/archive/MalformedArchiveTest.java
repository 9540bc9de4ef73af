package dev.understudy.store.archive;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.fuzz.Inputs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An archive with valid checksums and malformed contents. Readers name the file and the fault. */
class MalformedArchiveTest {
    @TempDir
    Path directory;

    private Path edited(String pattern, String replacement) throws IOException {
        ArchiveTarget target = new ArchiveTarget(directory);
        String valid = new String(target.seeds().getFirst(), StandardCharsets.UTF_8);
        return target.write(Inputs.split(valid.replaceFirst(pattern, replacement).getBytes(StandardCharsets.UTF_8), "\f"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            "format":2             | "format":[]       | 1.segment cannot be used: its summary is damaged
            "format":2             | "format":"two"    | 1.segment cannot be used: its summary has an invalid "format"
            "first"                | "fault"           | 1.segment cannot be used: its summary has an invalid "start"
            "continues"            | "later"           | 2.open cannot be used: its summary has an invalid "start"
            "before":"             | "before":"x       | 1.segment cannot be used: its summary has an invalid "before"
            "count":               | "count":-         | 1.segment cannot be used: its summary has an invalid "count"
            "filter_bytes":        | "filter_bytes":-  | 1.segment cannot be used: its summary has an invalid "filter_bytes"
            "count":               | "count":1         | 1.segment is damaged: it does not have the
            "type"                 | "typo"            | 1.segment is damaged: its schema is invalid
            "user=u"               | user              | 1.segment is damaged:
            (?m)^."0               | ["x               | 1.segment is damaged: a transaction has an invalid id
            ("T":.")(\\w{8}-)      | $1x$2             | 1.segment is damaged: a row of T has an invalid UUID or change
            (:.\\{)"r":0,          | $1                | 1.segment is damaged: a row of T has an invalid UUID or change
            \\{"name":"a".*        | null              | 1.snapshot.gz is damaged: a row of T is null
            """)
    void aReaderReportsTheFault(String pattern, String replacement, String fault) throws IOException {
        Archive archive = Archive.open(edited(pattern, replacement));
        String message = assertThrows(ArchiveException.class, () -> {
            archive.scan(archive.start(), archive.end(), false, null, (transaction, parser) -> !transaction.rows(parser).toList().isEmpty());
            ArchiveReplay.run(archive);
        }).getMessage();
        assertTrue(message.contains(fault), message);
    }

    /** The patterns match in the open segment, which comes last. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            (?s)(.*)"type"   | $1"typo"
            (?s)(.*)"user=u" | $1user
            (?s)(.*"name":)"b" | $11
            """)
    void aServerDoesNotContinueAMalformedSegment(String pattern, String replacement) throws IOException {
        try (ArchiveWriter writer = new ArchiveWriter(edited(pattern, replacement), ArchiveLimits.DEFAULT, () -> 1, () -> 1)) {
            assertNull(writer.end());
        }
    }
}
