package dev.understudy.store.archive;

import dev.understudy.store.disk.IoErrors;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Brings a copy of an archive up to date while a server may write to the original. It never replaces a file by a damaged or a foreign one. */
public final class ArchiveBackup {
    /** The server may remove old files during an attempt. */
    private static final int ATTEMPTS_LIMIT = 3;
    /** The original may have lost its older files by accident, so a copy is kept at least this long. */
    private static final Duration KEPT_MIN = Duration.ofDays(7);

    private final BackupTarget target;
    private final List<String> faults = new ArrayList<>();
    private BackupPlace setAside;

    /**
     * @param faults the damage that the backup has met
     * @param setAside where the earlier copy is now, if the original no longer reaches back to it; or null
     * @param original the archive as it was copied
     */
    public record Result(long copiedBytes, List<String> faults, BackupPlace setAside, Archive original) {}

    private ArchiveBackup(BackupTarget target) {
        this.target = target;
    }

    /** @param prunes whether to remove old files that the original no longer has */
    public static Result run(Path from, Path to, boolean prunes) {
        Archive source = Archive.open(from);
        try {
            Files.createDirectories(to, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            if (Files.isSameFile(from, to)) {
                throw new IOException("it is the archive itself; choose another directory");
            }
            ArchiveFiles files = new ArchiveFiles(to);
            try (FileChannel _ = files.lock()) {
                return new ArchiveBackup(new DirectoryTarget(files)).run(source, prunes);
            }
        } catch (IOException e) {
            throw new ArchiveException("cannot back up to " + to + ": " + IoErrors.reason(e), e);
        }
    }

    /** The same, to a remote. */
    public static Result run(Path from, Rclone rclone, BackupPlace to, boolean prunes) {
        try {
            return new ArchiveBackup(new RemoteTarget(rclone, to)).run(Archive.open(from), prunes);
        } catch (IOException e) {
            throw new ArchiveException("cannot back up to " + to + ": " + IoErrors.reason(e), e);
        }
    }

    private Result run(Archive opened, boolean prunes) throws IOException {
        Archive source = opened;
        for (int attempt = 1; !copy(source) && attempt < ATTEMPTS_LIMIT; attempt++) {
            source = Archive.open(source.files().directory());
        }
        if (prunes && faults.isEmpty()) {
            Instant limit = Instant.now().minus(KEPT_MIN);
            long firstKept = target.snapshots().headMap(source.segments().getFirst().number(), true).entrySet().stream()
                    .filter(snapshot -> snapshot.getValue().isBefore(limit)).mapToLong(Map.Entry::getKey).max().orElse(0);
            faults.addAll(target.prune(firstKept, source));
        }
        return new Result(target.copiedBytes(), faults, setAside, source);
    }

    /** The index of the first segment that the latest state depends on. */
    static int lastBase(Archive archive) {
        return archive.bases(archive.intactEnd().segment()).stream().findFirst().orElse(0);
    }

    /** Returns whether the copy is complete. */
    private boolean copy(Archive source) throws IOException {
        faults.clear();
        // First, because the archive may release it to read other segments.
        OpenSegment.Stored open = source.openFile();
        Archive earlier = target.begin();
        if (earlier != null) {
            requireContinuation(source, earlier);
        }
        int lastBase = lastBase(source);
        for (int index = 0; index < source.segments().size(); index++) {
            for (ArchiveFiles.Kind kind : List.of(ArchiveFiles.Kind.SNAPSHOT, ArchiveFiles.Kind.CLOSED)) {
                try {
                    copy(source, index, kind, index >= lastBase);
                } catch (ArchiveException e) {
                    faults.add(e.getMessage());
                } catch (NoSuchFileException e) {
                    faults.add(e.getFile() + " is missing");
                }
            }
        }
        target.commit(open);
        return faults.isEmpty();
    }

    private void copy(Archive source, int index, ArchiveFiles.Kind kind, boolean isVital) throws IOException {
        Segment segment = source.segments().get(index);
        Path file = source.files().path(segment.number(), kind);
        if (kind == ArchiveFiles.Kind.CLOSED) {
            source.requireIntact(index);
        } else if (source.snapshot(index) == null && segment.start() != Segment.Start.FAULT && (index == 0 || segment.start() != Segment.Start.CONTINUES)) {
            source.check(index).ifPresent(faults::add);
        }
        boolean exists = kind == ArchiveFiles.Kind.CLOSED ? !segment.isOpen() : source.snapshot(index) != null;
        if (!exists || target.has(file, isVital)) {
            return;
        } else if (kind == ArchiveFiles.Kind.CLOSED) {
            source.text(index);
        } else {
            source.readSnapshot(index, new SnapshotFile.Visitor() { });
        }
        target.add(file);
    }

    private void requireContinuation(Archive source, Archive copy) throws IOException {
        int lastIndex = copy.intactEnd().segment();
        Segment last = copy.segments().get(lastIndex);
        Map<Long, Segment> copied = copy.segments().stream().filter(each -> each.start() != Segment.Start.FAULT)
                .collect(Collectors.toMap(Segment::number, each -> each));
        boolean isOwn = name(copy).equals(name(source)) && last.number() <= source.segments().get(source.intactEnd().segment()).number();
        for (int index = 0; index < source.segments().size(); index++) {
            Segment original = source.segments().get(index);
            Segment same = original.start() == Segment.Start.FAULT ? null : copied.get(original.number());
            isOwn &= same == null || same.startMs() == original.startMs() && same.before().equals(original.before()) && same.count() <= original.count()
                    && (same != last || !isReadable(source, index) || !isReadable(copy, lastIndex) || source.text(index).startsWith(copy.text(lastIndex)));
        }
        if (!isOwn) {
            throw new IOException("it holds another archive, or transactions that this one lacks; move it away, or back up to a new directory");
        } else if (last.number() < source.segments().getFirst().number()) {
            setAside = target.setAside("until-" + last.number());
        }
    }

    private static String name(Archive archive) {
        return archive.parser(IntStream.iterate(archive.end().segment(), index -> index - 1).filter(index -> index == 0 || isReadable(archive, index))
                .findFirst().orElseThrow()).schema().name();
    }

    private static boolean isReadable(Archive archive, int index) {
        try {
            archive.text(index);
            return true;
        } catch (ArchiveException damaged) {
            return false;
        }
    }
}
