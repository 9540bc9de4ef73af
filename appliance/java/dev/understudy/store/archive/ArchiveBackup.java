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
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Brings a copy of an archive up to date while a server may write to the original. It never replaces a file by a damaged or a foreign one. */
public final class ArchiveBackup {
    /** The server may remove old files during an attempt. */
    private static final int ATTEMPTS_LIMIT = 3;
    /** The original may have lost its older files by accident, so a copy is kept at least this long. */
    private static final Duration KEPT_MIN = Duration.ofDays(7);

    private final ArchiveFiles target;
    private final List<String> faults = new ArrayList<>();
    private Path setAside;
    private long copiedBytes;

    /**
     * @param faults the damage that the backup has met
     * @param setAside where the earlier copy is now, if the original no longer reaches back to it; or null
     */
    public record Result(long copiedBytes, List<String> faults, Path setAside) {}

    private ArchiveBackup(Path directory) {
        target = new ArchiveFiles(directory);
    }

    /** @param prunes whether to remove old files that the original no longer has */
    public static Result run(Path from, Path to, boolean prunes) {
        Archive source = Archive.open(from);
        ArchiveBackup backup = new ArchiveBackup(to);
        try {
            Files.createDirectories(to, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            if (Files.isSameFile(from, to)) {
                throw new IOException("it is the archive itself; choose another directory");
            }
            try (FileChannel _ = backup.target.lock()) {
                backup.target.deleteUnfinished();
                for (int attempt = 1; !backup.copy(source) && attempt < ATTEMPTS_LIMIT; attempt++) {
                    source = Archive.open(from);
                }
                if (prunes && backup.faults.isEmpty()) {
                    backup.prune(source.segments().getFirst().number());
                }
            }
        } catch (IOException e) {
            throw new ArchiveException("cannot back up to " + to + ": " + IoErrors.reason(e), e);
        }
        return new Result(backup.copiedBytes, backup.faults, backup.setAside);
    }

    /** Returns whether the copy is complete. */
    private boolean copy(Archive source) throws IOException {
        faults.clear();
        // First, because the archive may release it to read other segments.
        OpenSegment.Stored open = source.openFile();
        if (!target.list().get(ArchiveFiles.Kind.CLOSED).isEmpty() || !target.list().get(ArchiveFiles.Kind.OPEN).isEmpty()) {
            requireContinuation(source, Archive.open(target.directory()));
        }
        int lastBase = source.bases(source.intactEnd().segment()).stream().findFirst().orElse(0);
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
        if (open != null) {
            target.create(open.segment().number(), ArchiveFiles.Kind.OPEN, out -> out.write(open.file(), 0, open.lengthBytes()));
            copiedBytes += open.lengthBytes();
        }
        for (long number : target.list().get(ArchiveFiles.Kind.OPEN)) {
            if (Files.exists(target.path(number, ArchiveFiles.Kind.CLOSED))) {
                Files.delete(target.path(number, ArchiveFiles.Kind.OPEN));
            }
        }
        return faults.isEmpty();
    }

    /** @param isCompared whether an existing copy is compared byte by byte, because the latest state depends on it */
    private void copy(Archive source, int index, ArchiveFiles.Kind kind, boolean isCompared) throws IOException {
        Segment segment = source.segments().get(index);
        Path file = source.files().path(segment.number(), kind);
        if (kind == ArchiveFiles.Kind.CLOSED) {
            source.requireIntact(index);
        } else if (source.snapshot(index) == null && segment.start() != Segment.Start.FAULT && (index == 0 || segment.start() != Segment.Start.CONTINUES)) {
            source.check(index).ifPresent(faults::add);
        }
        boolean exists = kind == ArchiveFiles.Kind.CLOSED ? !segment.isOpen() : source.snapshot(index) != null;
        Path copy = target.path(segment.number(), kind);
        if (!exists || Files.exists(copy) && Files.size(copy) == Files.size(file) && (!isCompared || Files.mismatch(file, copy) < 0)) {
            return;
        } else if (kind == ArchiveFiles.Kind.CLOSED) {
            source.text(index);
        } else {
            source.readSnapshot(index, new SnapshotFile.Visitor() { });
        }
        target.create(segment.number(), kind, out -> copiedBytes += Files.copy(file, out));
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
            throw new IOException("it holds another archive, or transactions that this one lacks; keep it, and back up to a new directory");
        } else if (last.number() < source.segments().getFirst().number()) {
            setAside = Files.createDirectories(target.directory().resolve("until-" + last.number()));
            for (Path file : filesBefore(Long.MAX_VALUE)) {
                Files.move(file, setAside.resolve(file.getFileName()));
            }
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

    private void prune(long firstOriginal) throws IOException {
        long firstKept = 0;
        for (long number : target.list().get(ArchiveFiles.Kind.SNAPSHOT).headSet(firstOriginal, true)) {
            if (Files.getLastModifiedTime(target.path(number, ArchiveFiles.Kind.SNAPSHOT)).toInstant().isBefore(Instant.now().minus(KEPT_MIN))) {
                firstKept = number;
            }
        }
        List<Path> old = filesBefore(firstKept);
        Collection<String> damage = old.isEmpty() ? List.of() : Archive.open(target.directory()).check().tailMap(firstKept).values();
        faults.addAll(damage);
        for (Path file : damage.isEmpty() ? old : List.<Path>of()) {
            Files.delete(file);
        }
    }

    /** Snapshots come first, as in {@link Retention}. */
    private List<Path> filesBefore(long number) throws IOException {
        Map<ArchiveFiles.Kind, NavigableSet<Long>> numbers = target.list();
        return Stream.of(ArchiveFiles.Kind.SNAPSHOT, ArchiveFiles.Kind.CLOSED, ArchiveFiles.Kind.OPEN)
                .flatMap(kind -> numbers.get(kind).headSet(number).stream().map(each -> target.path(each, kind))).toList();
    }
}
