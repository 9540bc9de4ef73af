package dev.understudy.store.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.data.schema.OvsdbException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A small file is the old or the new one. */
class SmallFileTest {
    @TempDir
    Path directory;

    @Test
    void itIsBesideWhatALinkLeadsTo() throws IOException {
        Path link = Files.createSymbolicLink(directory.resolve("link"), Path.of("db"));
        SmallFile file = SmallFile.beside(link, ".x", new LocalDisk());
        assertEquals("db.x", file.path().getFileName().toString());
        assertNull(file.read());
        file.replace("one".getBytes(StandardCharsets.UTF_8));
        assertEquals("one", Files.readString(directory.resolve("db.x")));
    }

    @Test
    void whateverStepFailsTheFileIsWhole() {
        for (boolean crash : new boolean[] {true, false}) {
            int step = 0;
            boolean reached = true;
            while (reached) {
                Path database = directory.resolve("db" + step + crash);
                SmallFile.beside(database, ".x", new LocalDisk()).replace("old".getBytes(StandardCharsets.UTF_8));
                FaultyDisk.AtStep fault = new FaultyDisk.AtStep(step, crash, "Input/output error");
                SmallFile file = SmallFile.beside(database, ".x", new FaultyDisk(fault));
                boolean failed = false;
                try {
                    file.replace("new".getBytes(StandardCharsets.UTF_8));
                } catch (OvsdbException e) {
                    failed = true;
                }
                reached = fault.steps() > step;
                assertEquals(reached, failed);
                SmallFile again = SmallFile.beside(database, ".x", new LocalDisk());
                String text = new String(again.read(), StandardCharsets.UTF_8);
                assertTrue(text.equals("new") || failed && text.equals("old"), text);
                again.replace("next".getBytes(StandardCharsets.UTF_8));
                assertEquals("next", new String(again.read(), StandardCharsets.UTF_8));
                step++;
            }
            assertTrue(step > 5, "steps: " + step);
        }
    }
}
