package dev.understudy.store.archive;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A backup in a directory, which the caller has locked. */
final class DirectoryTarget implements BackupTarget {
    private final ArchiveFiles files;
    private long copiedBytes;

    DirectoryTarget(ArchiveFiles files) {
        this.files = files;
    }

    @Override
    public Archive begin() throws IOException {
        files.deleteUnfinished();
        Map<ArchiveFiles.Kind, NavigableSet<Long>> numbers = files.list();
        return numbers.get(ArchiveFiles.Kind.CLOSED).isEmpty() && numbers.get(ArchiveFiles.Kind.OPEN).isEmpty() ? null : Archive.open(files.directory());
    }

    @Override
    public BackupPlace setAside(String name) throws IOException {
        Path aside = Files.createDirectories(files.directory().resolve(name));
        for (Path file : filesBefore(Long.MAX_VALUE)) {
            Files.move(file, aside.resolve(file.getFileName()));
        }
        return new BackupPlace(aside.toString());
    }

    @Override
    public boolean has(Path file, boolean isVital) throws IOException {
        Path copy = files.directory().resolve(file.getFileName());
        return Files.exists(copy) && Files.size(copy) == Files.size(file) && (!isVital || Files.mismatch(file, copy) < 0);
    }

    @Override
    public void add(Path file) throws IOException {
        files.create(files.directory().resolve(file.getFileName()), out -> copiedBytes += Files.copy(file, out));
    }

    @Override
    public void commit(OpenSegment.Stored open) throws IOException {
        if (open != null) {
            files.create(open.segment().number(), ArchiveFiles.Kind.OPEN, out -> out.write(open.file(), 0, open.lengthBytes()));
            copiedBytes += open.lengthBytes();
        }
        for (long number : files.list().get(ArchiveFiles.Kind.OPEN)) {
            if (Files.exists(files.path(number, ArchiveFiles.Kind.CLOSED))) {
                Files.delete(files.path(number, ArchiveFiles.Kind.OPEN));
            }
        }
    }

    @Override
    public long copiedBytes() {
        return copiedBytes;
    }

    @Override
    public NavigableMap<Long, Instant> snapshots() throws IOException {
        NavigableMap<Long, Instant> dates = new TreeMap<>();
        for (long number : files.list().get(ArchiveFiles.Kind.SNAPSHOT)) {
            dates.put(number, Files.getLastModifiedTime(files.path(number, ArchiveFiles.Kind.SNAPSHOT)).toInstant());
        }
        return dates;
    }

    @Override
    public Collection<String> prune(long firstKept, Archive source) throws IOException {
        List<Path> old = filesBefore(firstKept);
        Collection<String> damage = old.isEmpty() ? List.of() : Archive.open(files.directory()).check().tailMap(firstKept).values();
        for (Path file : damage.isEmpty() ? old : List.<Path>of()) {
            Files.delete(file);
        }
        return damage;
    }

    /** Snapshots come first, as in {@link Retention}. */
    private List<Path> filesBefore(long number) throws IOException {
        Map<ArchiveFiles.Kind, NavigableSet<Long>> numbers = files.list();
        return Stream.of(ArchiveFiles.Kind.SNAPSHOT, ArchiveFiles.Kind.CLOSED, ArchiveFiles.Kind.OPEN)
                .flatMap(kind -> numbers.get(kind).headSet(number).stream().map(each -> files.path(each, kind))).toList();
    }
}
