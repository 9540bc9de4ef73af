package dev.understudy.store.archive;

import dev.understudy.data.json.JsonWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * What is known of the scheduled backups of an archive. It is one {@link SummaryLine} in the archive's directory, and is not part of a backup.
 *
 * @param destination the server's {@code --backup-to}; empty if a timer chooses the place
 * @param sinceMs since when backups are expected, in ms since 1970
 * @param goodMs when the last good backup began; 0 if there is none
 * @param place where that backup is
 * @param mount the mount point that it was written to; empty if it went over the network
 * @param failure why the last attempt failed; empty if it did not
 */
public record BackupState(String destination, long sinceMs, long goodMs, String place, String mount, String failure) {
    private static final String FILE = "backup-state";

    public static BackupState expected(String destination, long nowMs) {
        return new BackupState(destination, nowMs, 0, "", "", "");
    }

    public BackupState succeeded(long startMs, String newPlace, String newMount) {
        return new BackupState(destination, sinceMs, startMs, newPlace, newMount, "");
    }

    public BackupState failed(String reason) {
        return new BackupState(destination, sinceMs, goodMs, place, mount, reason);
    }

    /** Returns null if the archive has none. */
    public static BackupState read(Path archive) throws IOException {
        byte[] bytes;
        try {
            bytes = Files.readAllBytes(archive.resolve(FILE));
        } catch (NoSuchFileException none) {
            return null;
        }
        SummaryLine line = SummaryLine.parse(bytes, 0, SummaryLine.lineEnd(bytes, 0, bytes.length));
        if (line == null) {
            throw new IOException("it is damaged");
        }
        return new BackupState(line.text("destination"), line.number("since_ms"), line.number("good_ms"), line.text("place"), line.text("mount"),
                line.text("failure"));
    }

    public void write(Path archive) throws IOException {
        JsonWriter line = new JsonWriter().beginObject().name("destination").value(destination).name("since_ms").value(sinceMs).name("good_ms").value(goodMs)
                .name("place").value(place).name("mount").value(mount).name("failure").value(failure).endObject();
        new ArchiveFiles(archive).create(archive.resolve(FILE), out -> out.write(SummaryLine.encode(line)));
    }

    public static void delete(Path archive) throws IOException {
        Files.deleteIfExists(archive.resolve(FILE));
    }
}
