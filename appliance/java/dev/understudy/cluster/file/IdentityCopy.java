package dev.understudy.cluster.file;

import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.store.disk.FileLocks;
import dev.understudy.store.disk.FilePaths;
import dev.understudy.store.disk.IoErrors;
import dev.understudy.store.disk.LocalDisk;
import dev.understudy.store.disk.Quarantine;
import dev.understudy.store.record.FileKind;
import dev.understudy.store.record.RecordFile;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.Stream;

/** The copy of a member's file in its {@link MemberDirectory}. In that format the file only names the member, so it can be restored with nothing lost. */
public final class IdentityCopy {
    private static final String NAME = "identity";

    private IdentityCopy() {}

    /**
     * Restores a database file that is missing or cannot be parsed, if the directory beside it holds exactly one member that has not left.
     *
     * @param dateMs the time, in ms since 1970
     * @throws OvsdbException when the file is locked, or cannot be restored
     */
    public static void restoreIfDamaged(Path given, FileLocks locks, long dateMs) {
        Path file = FilePaths.followLinks(given);
        File[] members = MemberDirectory.of(file).toFile().listFiles(member -> UuidAtom.parse(member.getName()) != null);
        // A wrong permission is not damage.
        if (members == null || Files.exists(file) && !Files.isReadable(file) || isStandaloneOrIntact(file)) {
            return;
        }
        List<Path> copies = Stream.of(members).map(member -> member.toPath().resolve(NAME)).filter(copy -> member(copy) != null).toList();
        if (copies.size() == 1) {
            try (FileLocks.Held _ = locks.lock(file, given.toString())) {
                Path kept = Quarantine.keep(file, dateMs);
                ClusterFile.replace(file, Files.readAllBytes(copies.getFirst()), new LocalDisk());
                Quarantine.report(member(file).name(), file + (kept == null ? ": is missing" : ": is damaged"), kept, "restored it from " + copies.getFirst());
            } catch (IOException e) {
                throw IoErrors.of(file + ": is damaged or missing, and cannot be restored from " + copies.getFirst(), e);
            }
        }
    }

    /** A standalone file may have replaced the member's on purpose, so it is never exchanged for the copy. */
    private static boolean isStandaloneOrIntact(Path file) {
        try (RecordFile records = RecordFile.open(file, EnumSet.allOf(FileKind.class))) {
            return records.next() && (records.kind() != FileKind.CLUSTERED || ClusterReader.outline(records) != null);
        } catch (OvsdbException unreadable) {
            return false;
        }
    }

    /** Null unless the file names a member that has not left. */
    private static ClusterHeader member(Path file) {
        try (RecordFile records = RecordFile.open(file, EnumSet.of(FileKind.CLUSTERED))) {
            ClusterHeader header = records.next() ? ClusterReader.header(records.text()) : null;
            return header != null && header.origin() instanceof ClusterHeader.Beside beside && !beside.left() ? header : null;
        } catch (OvsdbException unreadable) {
            return null;
        }
    }
}
