package dev.understudy.serve.timeline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.data.engine.Provenance;
import dev.understudy.support.Json;
import dev.understudy.support.Program;
import dev.understudy.support.pair.Disk;
import dev.understudy.support.pair.Servers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An archive on a file system of its own, which fills up or hangs. Needs root. */
@Tag("long")
class ArchiveDiskTest {
    private static final int DISK_MIB = 16;
    /** More than fits into the last block of the open segment. */
    private static final int WRITES = 100;

    @TempDir
    Path directory;

    private Disk disk;
    private Servers servers;
    private final List<String> comments = new ArrayList<>();

    @BeforeEach
    void start() throws IOException {
        disk = new Disk(directory, DISK_MIB);
        servers = new Servers(Servers.Model.STANDALONE, directory, Network.NAME, Network.create(directory), "--archive=" + disk.directory());
        write();
        servers.idOf(0, comments.getLast());
    }

    @AfterEach
    void stop() throws IOException {
        servers.close();
        disk.close();
    }

    private void write() {
        for (int i = 0; i < WRITES; i++) {
            String name = "s" + comments.size();
            servers.transact(0, Network.addSwitch(name) + Network.comment(name));
            comments.add(name);
        }
    }

    private void writeWhileDegraded(String reason) {
        write();
        servers.awaitStatus(0, reason);
        assertTrue(servers.control(0, "understudy/status", "--check").startsWith("degraded"));
        write();
    }

    private void assertNothingIsMissing() {
        servers.awaitOk();
        servers.idOf(0, comments.getLast());
        List<String> archived = new ArrayList<>();
        Json.parse(servers.control(0, "understudy/log", "--json", "--limit=1000")).get("entries")
                .forEach(entry -> archived.add(entry.path("comment").asText()));
        archived.removeIf(String::isEmpty);
        assertEquals(comments, archived);
        servers.understudy(0, "verify").output();
    }

    @Test
    void aFullDiskFailsNoWrite() throws IOException {
        Disk.fill(disk.directory());
        writeWhileDegraded("No space left on device");
        Disk.free(disk.directory());
        assertNothingIsMissing();
    }

    @Test
    void theArchiveRecoversWhatADamagedDatabaseFileHasLost() throws IOException {
        SortedSet<String> rows = Network.rows(servers.transact(0, Network.selectAll()));
        servers.idOf(0, comments.getLast());
        servers.server(0).stop();
        Files.writeString(servers.file(0), Files.readString(servers.file(0)).replace("\"s" + WRITES / 2 + "\"", "\"bad\""));
        servers.server(0).start();
        servers.awaitStatus(0, "find \"" + Provenance.ROLLBACK + "\" in understudy log");
        servers.understudy(0, "undo", servers.idOf(0, Provenance.ROLLBACK), "--yes").output();
        assertEquals(rows, Network.rows(servers.transact(0, Network.selectAll())));
    }

    @Test
    void aHungDiskHoldsUpNoWrite() {
        Program.of("fsfreeze", "--freeze", disk.directory().toString()).output();
        try {
            writeWhileDegraded("its disk does not respond");
        } finally {
            Program.of("fsfreeze", "--unfreeze", disk.directory().toString()).output();
        }
        assertNothingIsMissing();
    }
}
