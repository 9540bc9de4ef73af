package dev.understudy.cli.tool;

import dev.understudy.cluster.file.ClusterHeader;
import dev.understudy.cluster.file.ClusterReader;
import dev.understudy.cluster.file.MemberLogFile;
import dev.understudy.cluster.file.MemberSummary;
import dev.understudy.cluster.raft.DirectoryExport;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.store.disk.DamagedFileException;
import dev.understudy.store.disk.IoErrors;
import dev.understudy.store.record.FileKind;
import dev.understudy.store.record.RecordFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;

/**
 * A database file whose records can be read one by one. That of a cluster's member in format version 1 only says who the member is; then this is a copy of
 * what the member has, in version 2, which goes away when this is closed.
 *
 * @param path where the records are
 * @param isCopy whether it is such a copy
 */
record ReadableLog(Path path, boolean isCopy) implements AutoCloseable {
    static ReadableLog of(Path file) {
        ClusterHeader header = headerOf(file);
        if (header == null || !(header.origin() instanceof ClusterHeader.Beside)) {
            return new ReadableLog(file, false);
        }
        Path copy = null;
        try {
            copy = Files.createTempFile("ovsdb-tool", ".log");
            MemberSummary member = MemberSummary.read(file);
            DirectoryExport export = new DirectoryExport(file, member.identity(), true);
            try (MemberLogFile log = export.write(copy)) {
                log.append(export.vote());
                if (member.hasLeft()) {
                    log.appendLeft();
                }
            }
            return new ReadableLog(copy, true);
        } catch (IOException | RuntimeException e) {
            delete(copy);
            throw e instanceof IOException io ? IoErrors.of(file + ": cannot copy this cluster member's log to a temporary file"
                    + "; check that this user can read the member's directory, and that TMPDIR is writable and has free space", io) : (RuntimeException) e;
        }
    }

    /** The same; fails when something is damaged that would keep the member from starting. */
    static ReadableLog verified(Path file) {
        ClusterHeader header = headerOf(file);
        if (header != null && header.origin() instanceof ClusterHeader.Beside) {
            try {
                new DirectoryExport(file, MemberSummary.read(file).identity(), true).verify();
            } catch (DamagedFileException e) {
                throw IoErrors.of(file + ": a server cannot start from this database", new IOException(e.withAdvice(), e));
            } catch (IOException e) {
                throw IoErrors.of(file + ": cannot check whether a server can start from this database", e);
            }
        }
        return of(file);
    }

    /** What a clustered file begins with; null when it is none, or damaged, which whoever reads it will find. */
    private static ClusterHeader headerOf(Path file) {
        try (RecordFile records = RecordFile.open(file, EnumSet.of(FileKind.CLUSTERED))) {
            // The header of that version is short.
            return records.next() && !records.isLarge() ? ClusterReader.header(records.text()) : null;
        } catch (OvsdbException e) {
            return null;
        }
    }

    private static void delete(Path copy) {
        try {
            if (copy != null) {
                Files.deleteIfExists(copy);
            }
        } catch (IOException e) {
            throw IoErrors.of(copy + ": delete failed", e);
        }
    }

    @Override
    public void close() {
        if (isCopy) {
            delete(path);
        }
    }
}
