package dev.understudy.store.archive;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Keeps account of the closed files of an archive, and removes the oldest. It never removes the last snapshot or a segment after it. Thread-safe. */
final class Retention {
    private final ArchiveFiles files;
    private final ArchiveLimits limits;
    private final NavigableMap<Long, Size> segments = new TreeMap<>();
    private final NavigableMap<Long, Size> snapshots = new TreeMap<>();
    /** When each segment starts, in ms since 1970. */
    private final NavigableMap<Long, Long> startsMs = new TreeMap<>();

    /** @param textBytes before compression */
    record Size(long fileBytes, long textBytes) {
        Size plus(Size other) {
            return new Size(fileBytes + other.fileBytes, textBytes + other.textBytes);
        }
    }

    Retention(ArchiveFiles files, ArchiveLimits limits) {
        this.files = files;
        this.limits = limits;
    }

    synchronized void started(Segment segment) {
        startsMs.put(segment.number(), segment.startMs());
    }

    void addSegment(long number, long textBytes) throws IOException {
        Size size = new Size(Files.size(files.path(number, ArchiveFiles.Kind.CLOSED)), textBytes);
        synchronized (this) {
            segments.put(number, size);
        }
    }

    void addSnapshot(long number) throws IOException {
        Path file = files.path(number, ArchiveFiles.Kind.SNAPSHOT);
        Size size = new Size(Files.size(file), SnapshotFile.textBytes(file));
        synchronized (this) {
            snapshots.put(number, size);
        }
    }

    private static Size sum(Map<Long, Size> sizes) {
        return sizes.values().stream().reduce(new Size(0, 0), Size::plus);
    }

    synchronized boolean needsSnapshot(long nowMs) {
        Long last = snapshots.isEmpty() ? null : snapshots.lastKey();
        return last == null || limits.needsSnapshot(snapshots.get(last), sum(segments.tailMap(last)), nowMs - startsMs.getOrDefault(last, 0L));
    }

    synchronized long sizeBytes() {
        return sum(segments).fileBytes() + sum(snapshots).fileBytes();
    }

    void removeOld(long nowMs) throws IOException {
        for (List<Path> old = takeOld(nowMs); !old.isEmpty(); old = takeOld(nowMs)) {
            for (Path file : old) {
                Files.deleteIfExists(file);
            }
        }
    }

    /** The first snapshot and the segments up to the second, if they are to go. */
    private synchronized List<Path> takeOld(long nowMs) {
        Long kept = snapshots.isEmpty() ? null : snapshots.higherKey(snapshots.firstKey());
        if (kept == null || sizeBytes() <= limits.sizeBytes() && nowMs - startsMs.getOrDefault(kept, nowMs) < limits.ageMs()) {
            return List.of();
        }
        List<Path> old = new ArrayList<>(List.of(files.path(snapshots.pollFirstEntry().getKey(), ArchiveFiles.Kind.SNAPSHOT)));
        segments.headMap(kept).keySet().forEach(number -> old.add(files.path(number, ArchiveFiles.Kind.CLOSED)));
        segments.headMap(kept).clear();
        startsMs.headMap(kept).clear();
        return old;
    }
}
