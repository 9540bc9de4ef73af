package dev.understudy.store.storage;

import dev.understudy.data.engine.Database;
import dev.understudy.data.schema.ErrorTag;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.store.disk.FilePaths;
import dev.understudy.store.disk.IoErrors;
import dev.understudy.store.disk.LogFile;
import dev.understudy.store.record.Position;
import dev.understudy.store.record.SnapshotCheck;
import dev.understudy.store.record.SnapshotWriter;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumSet;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Puts another database, perhaps of another schema, in the place of that of a file, which is kept under another name. Two steps: {@link #write}, long, on any
 * thread; {@link #swap}, short, on the writer. At every moment the name leads to one of the two files, whole and durable. Must be closed.
 */
public final class SnapshotInstallation implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("storage");

    private final FileRewriting file;
    private final Database staged;
    private final Position at;
    private final String comment;
    private final long dateMs;
    private final Path temporary;
    private FileChannel out;
    private long length;
    private boolean verified;
    /** The second name of the old file, or null. */
    private Path kept;
    private boolean swapped;

    SnapshotInstallation(FileRewriting file, Database staged, Position at, String comment, long dateMs) {
        this.file = file;
        this.staged = staged;
        this.at = at;
        this.comment = comment;
        this.dateMs = dateMs;
        this.temporary = FilePaths.temporary(file.path());
    }

    /**
     * Makes the new file, durable, and reads it again. Nobody may change the database meanwhile.
     *
     * @throws OvsdbException when it cannot be made, or does not hold the database
     */
    public void write() {
        try {
            file.disk().delete(temporary);
            out = file.disk().open(temporary, EnumSet.of(StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.CREATE_NEW),
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-rw----")));
            length = new SnapshotWriter(out).write(staged.snapshot(), List.of(), at, comment, dateMs, file.baseBytes());
            out.force(true);
        } catch (IOException e) {
            throw IoErrors.of(file.name() + ": cannot write the snapshot", e);
        }
        verify();
        verified = true;
    }

    private void verify() {
        try {
            if (!SnapshotCheck.matches(out, temporary.toString(), staged, at)) {
                throw new OvsdbException(ErrorTag.OVSDB_ERROR, temporary + ": the new copy of the database reads back differently than it was written, "
                        + "so the old file stays in use; please report this bug");
            }
        } catch (IOException e) {
            throw IoErrors.of(temporary + ": read error", e);
        }
    }

    /**
     * Gives the new file its name. On the writer, between two batches.
     *
     * @param losesWrites whether the old one may hold acknowledged writes that the new one lacks; see {@link KeptFiles}
     * @return the name of the old one
     * @throws OvsdbException "I/O error"; if {@link DatabaseFile#position} is that of the new file, that one is in use and may not outlive a power failure,
     *     as {@link DatabaseFile#failure} then says; else the old one is, as it was
     */
    public Path swap(boolean losesWrites) {
        if (!verified) {
            throw new IllegalStateException(file.name() + ": there is no verified snapshot to install");
        }
        Path directory = FilePaths.directory(file.path());
        try {
            keep(losesWrites);
            file.disk().syncDirectory(directory);
            file.log().replaceWith(temporary);
            swapped = true;
            file.switchTo(new LogFile(file.disk(), file.path(), out, length, null), staged, at);
            LOG.info("{}: replaced the file with a full copy of the database (position {}), and kept the old file as {}", file.name(), at.text(), kept);
            file.disk().syncDirectory(directory);
            return kept;
        } catch (IOException e) {
            OvsdbException failure = IoErrors.of(file.name() + ": cannot replace the file with the new copy of the database", e);
            if (swapped) {
                file.failSync(e);
            }
            throw failure;
        }
    }

    private void keep(boolean losesWrites) throws IOException {
        for (int attempt = 1; ; attempt++) {
            Path next = KeptFiles.replaced(file.path(), dateMs, attempt, losesWrites);
            try {
                file.disk().link(file.path(), next);
                kept = next;
                return;
            } catch (FileAlreadyExistsException e) {
                if (attempt == KeptFiles.NAMES_LIMIT) {
                    throw e;
                }
            }
        }
    }

    /** Removes what was written unless it is in use, and lets the file be cut or written anew by others. */
    @Override
    public void close() {
        try {
            if (!swapped && out != null) {
                out.close();
                file.disk().delete(temporary);
            }
            if (!swapped && kept != null) {
                file.disk().delete(kept);
            }
        } catch (IOException e) {
            LOG.debug("{}: cannot clean up after a snapshot download: {}", file.name(), IoErrors.reason(e));
        } finally {
            file.endRewriting();
        }
    }

    /** All steps at once, for when the writer has nothing else to do and no acknowledged write is lost. */
    public Path run() {
        try (this) {
            write();
            return swap(false);
        }
    }
}
