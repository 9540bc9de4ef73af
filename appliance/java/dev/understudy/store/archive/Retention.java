package dev.understudy.store.archive;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** Keeps account of the closed files of an archive, and removes the oldest. It never removes the last snapshot or a segment after it. Thread-safe. */
final class Retention {
    /** A large mistake must not evict itself, so the archive may exceed its size by this factor to keep this much time. */
    private static final long RECENT_MS = TimeUnit.HOURS.toMillis(1);
    private static final int RECENT_SIZE_FACTOR = 2;
    private static final int SHORT_WINDOW_PERCENT = 10;
    private static final long AHEAD_LIMIT_MS = TimeUnit.MINUTES.toMillis(1);

    private final ArchiveFiles files;
    private final ArchiveLimits limits;
    private final NavigableMap<Long, Size> segments = new TreeMap<>();
    private final NavigableMap<Long, Size> snapshots = new TreeMap<>();
    private final NavigableMap<Long, Segment> summaries = new TreeMap<>();
    /** The latest date in each segment. */
    private final NavigableMap<Long, Long> endsMs = new TreeMap<>();
    private boolean wasFull;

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

    /** Takes a new segment, or a later summary of one. */
    synchronized void note(Segment segment) {
        summaries.putIfAbsent(segment.number(), segment);
        endsMs.put(segment.number(), segment.endMs());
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

    synchronized boolean needsSnapshot(long uptimeMs, long damagedNumber) {
        Segment last = snapshots.isEmpty() ? null : summaries.get(snapshots.lastKey());
        return last == null || last.number() <= damagedNumber
                || limits.needsSnapshot(snapshots.get(last.number()), sum(segments.tailMap(last.number())), uptimeMs - last.uptimeMs());
    }

    synchronized Window window(long lastMs, long nowMs, long uptimeMs) {
        Segment first = summaries.firstEntry().getValue();
        endsMs.headMap(first.number()).clear();
        long sizeBytes = sizeBytes();
        boolean isShort = Math.max(nowMs - first.startMs(), uptimeMs - first.uptimeMs()) < limits.ageMs() / 100 * SHORT_WINDOW_PERCENT;
        boolean isFull = wasFull || first.start() != Segment.Start.FIRST && sizeBytes > limits.sizeBytes() / 2;
        long gaps = summaries.values().stream().skip(1).filter(each -> each.start() == Segment.Start.GAP).count();
        return new Window(Math.min(first.number(), snapshots.isEmpty() ? 0 : snapshots.firstKey()), first.startMs(), lastMs, gaps, sizeBytes,
                Collections.max(endsMs.values()) > nowMs + AHEAD_LIMIT_MS, isFull && isShort || sizeBytes > limits.sizeBytes() && !needsSnapshot(uptimeMs, 0));
    }

    private long sizeBytes() {
        return sum(segments).fileBytes() + sum(snapshots).fileBytes();
    }

    void removeOld(long nowMs, long uptimeMs) throws IOException {
        forgetRemoved();
        for (List<Path> old = takeOld(nowMs, uptimeMs); !old.isEmpty(); old = takeOld(nowMs, uptimeMs)) {
            for (Path file : old) {
                Files.deleteIfExists(file);
            }
        }
    }

    /** An operator may remove the oldest files. */
    private synchronized void forgetRemoved() {
        while (!segments.isEmpty() && Files.notExists(files.path(segments.firstKey(), ArchiveFiles.Kind.CLOSED))
                && Files.notExists(files.path(segments.firstKey(), ArchiveFiles.Kind.SNAPSHOT))) {
            summaries.remove(segments.firstKey());
            snapshots.remove(segments.pollFirstEntry().getKey());
        }
    }

    /** Whether the files before a snapshot are to go. The date alone never makes them old, because a clock can jump. */
    private boolean isExpendableBefore(long kept, long nowMs, long uptimeMs) {
        Segment next = Objects.requireNonNullElse(summaries.ceilingEntry(kept), summaries.lastEntry()).getValue();
        long ageMs = uptimeMs - next.uptimeMs();
        boolean isProtected = ageMs < RECENT_MS && (next.tally() != null || nowMs - next.startMs() < RECENT_MS)
                && (kept == snapshots.lastKey() || sizeBytes() <= RECENT_SIZE_FACTOR * limits.sizeBytes());
        boolean isEvicted = sizeBytes() > limits.sizeBytes() && !isProtected;
        wasFull |= isEvicted;
        return isEvicted || Math.min(ageMs, nowMs - next.startMs()) >= limits.ageMs();
    }

    /** The first snapshot and the segments up to the second, if they are to go. */
    private synchronized List<Path> takeOld(long nowMs, long uptimeMs) {
        Long kept = snapshots.isEmpty() || summaries.isEmpty() ? null : snapshots.higherKey(snapshots.firstKey());
        if (kept == null || !isExpendableBefore(kept, nowMs, uptimeMs)) {
            return List.of();
        }
        List<Path> old = new ArrayList<>(List.of(files.path(snapshots.pollFirstEntry().getKey(), ArchiveFiles.Kind.SNAPSHOT)));
        segments.headMap(kept).keySet().forEach(number -> old.add(files.path(number, ArchiveFiles.Kind.CLOSED)));
        segments.headMap(kept).clear();
        summaries.headMap(kept).clear();
        return old;
    }
}
