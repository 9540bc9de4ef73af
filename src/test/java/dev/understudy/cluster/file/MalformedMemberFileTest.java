package dev.understudy.cluster.file;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.data.engine.Predecessor;
import dev.understudy.fuzz.Inputs;
import dev.understudy.serve.transact.RandomUuids;
import dev.understudy.store.disk.DamagedFileException;
import dev.understudy.store.disk.LocalDisk;
import dev.understudy.store.record.FileKind;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A member's file with valid hashes and malformed contents is reported as damaged. */
class MalformedMemberFileTest {
    @TempDir
    Path directory;

    private Path edited(String pattern, String replacement) throws IOException {
        Inputs.unpack("version-2/cluster.tgz", directory);
        Path file = directory.resolve("cluster/3.db");
        String records = new String(Inputs.ofDatabase(file).getFirst(), StandardCharsets.UTF_8);
        return Files.write(file, Inputs.records(FileKind.CLUSTERED, records.replaceFirst(pattern, replacement).getBytes(StandardCharsets.UTF_8)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            (members.":.")       | $1[            | not valid base64
            (position.":..")l    | $1x            | Type mismatch for member 'position'
            (format.":)2         | $1x            | at byte
            OVSDB JSON 1401      | OVSDB          | does not describe that snapshot
            JSON 288             | JSON 999999999 | does not describe that snapshot
            (schema_offset.":)75 | $1-1           | does not describe that snapshot
            lineage              | image          | its snapshot is not JSON
            """)
    void badMetadataOfTheSnapshotIsRefused(String pattern, String replacement, String reason) throws IOException {
        Path file = edited(pattern, replacement);
        String message = assertThrows(DamagedFileException.class, () -> {
            try (MemberLogFile log = MemberLogFile.resume(new LocalDisk(), file, new MemberScan(file))) {
                log.load(new RandomUuids(), null, Predecessor.NONE);
            }
        }).getMessage();
        assertTrue(message.contains(file + ": is damaged: ") && message.contains(reason), message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            understudy W0      | understudy W   | does not state the number of its records
            (understudy M0 )   | $1-            | not valid base64
            (."data": .null).* | $1             | lacks its data or its id
            (."eid":")0b       | $1xx           | lacks its data or its id
            """)
    void aBadEntryEndsTheLog(String pattern, String replacement, String reason) throws IOException {
        Path file = edited(pattern, replacement);
        String tear = new MemberScan(file).tear;
        assertTrue(tear.contains(reason), tear);
    }

    @Test
    void aMemberIsIdentifiedByItsLogIfItsNoteIsNotJson() throws IOException {
        assertEquals("unix:3.raft", MemberSummary.read(edited("(understudy member\",\"comment\":\")", "$1x")).identity().header().localAddress());
    }
}
