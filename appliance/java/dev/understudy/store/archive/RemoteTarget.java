package dev.understudy.store.archive;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * A backup on a remote of rclone, with the same files as an archive. Closed files are uploaded straight from the archive.
 *
 * <p>Some storage shows half-written files, so nothing here relies on an atomic upload. The backup ends with its latest open segment. That is uploaded last,
 * and later files do not count until then. A spare copy of it exists while it is being written.
 */
public final class RemoteTarget implements BackupTarget {
    /** Exists until the first backup is complete. It tells that backup's files from those of a backup that has lost its open segment. */
    private static final String INCOMPLETE = "incomplete";

    private final Rclone rclone;
    private final BackupPlace place;
    private final List<Path> added = new ArrayList<>();
    private Map<String, RemoteFile> files;
    private boolean isMarkedIncomplete;
    /** The last segment that counts, and its downloaded copy. Null if there is no backup. */
    private RemoteFile end;
    private Path endCopy;
    private long copiedBytes;

    RemoteTarget(Rclone rclone, BackupPlace place) {
        this.rclone = rclone;
        this.place = place;
    }

    /** Downloads a backup into rclone's scratch directory, and returns where it is. */
    public static Path download(Rclone rclone, BackupPlace place) {
        try {
            RemoteTarget remote = new RemoteTarget(rclone, place);
            remote.list();
            if (remote.end == null) {
                throw new IOException(remote.isMarkedIncomplete ? "its first backup has not finished"
                        : "there is no backup there; below --backup-to, each one is in SERVER/DATABASE");
            }
            return remote.fetch(remote.names(remote::counts));
        } catch (IOException e) {
            throw new ArchiveException("cannot read " + place + ": " + e.getMessage(), e);
        }
    }

    private void list() throws IOException {
        Map<String, Rclone.Entry> entries = rclone.list(place);
        isMarkedIncomplete = entries.containsKey(INCOMPLETE);
        files = entries.entrySet().stream().flatMap(entry -> RemoteFile.parse(entry.getKey(), entry.getValue()))
                .collect(Collectors.toMap(RemoteFile::name, file -> file));
        end = files.values().stream().filter(file -> file.isOpen() ? file.isWhole() : file.kind() == ArchiveFiles.Kind.CLOSED && !isMarkedIncomplete)
                .max(Comparator.comparing(RemoteFile::isOpen).thenComparing(RemoteFile::number).thenComparing(RemoteFile::sizeBytes)
                        .thenComparing(RemoteFile::name)).orElse(null);
    }

    /** Whether a file is part of the backup, and not left by an interrupted attempt. */
    private boolean counts(RemoteFile file) {
        return end != null && (file.equals(end) || switch (file.kind()) {
            case SNAPSHOT -> file.number() <= end.number();
            case CLOSED -> file.number() < end.number();
            case OPEN -> isOnlyCopy(file, end.number());
        });
    }

    /** Whether an earlier open segment is all that remains of its transactions, because the archive's closed file was damaged or missing. */
    private boolean isOnlyCopy(RemoteFile open, long lastNumber) {
        String closed = ArchiveFiles.name(open.number(), ArchiveFiles.Kind.CLOSED);
        return open.isWhole() && open.number() < lastNumber && !files.containsKey(closed) && added.stream().noneMatch(file -> file.endsWith(closed));
    }

    private List<String> names(Predicate<RemoteFile> wanted) {
        return files.values().stream().filter(wanted).map(RemoteFile::name).toList();
    }

    /** Returns a new directory with these files. The end is fetched first, because a running backup soon removes it. */
    private Path fetch(List<String> names) throws IOException {
        Path directory = rclone.newDirectory();
        endCopy = new ArchiveFiles(directory).path(end.number(), end.kind());
        rclone.run(List.of("copyto", place.resolve(end.name()).text(), endCopy.toString()));
        rclone.each(names.stream().filter(name -> !name.equals(end.name())).toList(), "copy", place.text(), directory.toString());
        return directory;
    }

    @Override
    public Archive begin() throws IOException {
        added.clear();
        list();
        return end == null ? null : Archive.open(fetch(List.of()));
    }

    /** Nothing is removed before all is copied. The end goes last, so an interrupted attempt is repeated. */
    @Override
    public BackupPlace setAside(String name) throws IOException {
        BackupPlace aside = place.resolve(name);
        rclone.each(names(this::counts), "copy", "--immutable", place.text(), aside.text());
        rclone.each(names(file -> !file.equals(end)), "delete", place.text());
        rclone.each(List.of(end.name()), "delete", place.text());
        list();
        return aside;
    }

    /** A download for each comparison would cost too much, so sizes have to do until {@link #prune}. */
    @Override
    public boolean has(Path file, boolean isVital) throws IOException {
        RemoteFile copy = files.get(file.getFileName().toString());
        return copy != null && counts(copy) && copy.sizeBytes() == Files.size(file);
    }

    /** Only now is the archive's file known to be intact. Before, the advice could cost the last good copy. */
    @Override
    public void add(Path file) {
        RemoteFile copy = files.get(file.getFileName().toString());
        if (copy != null && counts(copy)) {
            throw new ArchiveException(place.resolve(copy.name()) + " differs from the archive's file; if it is damaged, remove it and back up again");
        }
        added.add(file.toAbsolutePath());
    }

    @Override
    public void commit(OpenSegment.Stored open) throws IOException {
        if (end == null && !isMarkedIncomplete) {
            upload(Files.writeString(rclone.newDirectory().resolve(INCOMPLETE), "The first backup has not finished.\n"), INCOMPLETE);
            isMarkedIncomplete = true;
        }
        uploadAdded();
        if (open == null) {
            return;
        }
        byte[] bytes = Arrays.copyOf(open.file(), open.lengthBytes());
        Path file = Files.write(new ArchiveFiles(rclone.newDirectory()).path(open.segment().number(), ArchiveFiles.Kind.OPEN), bytes);
        String name = file.getFileName().toString();
        List<String> obsolete = new ArrayList<>(names(each -> each.isOpen() && !each.name().equals(name) && !isOnlyCopy(each, open.segment().number())));
        boolean isUnchanged = end != null && Files.mismatch(file, endCopy) < 0;
        if (!isUnchanged) {
            obsolete.add(RemoteFile.spareName(name, bytes.length));
            upload(file, obsolete.getLast());
        }
        if (!isUnchanged || !end.name().equals(name)) {
            upload(file, name);
            copiedBytes += bytes.length;
        }
        if (isMarkedIncomplete) {
            obsolete.add(INCOMPLETE);
        }
        rclone.each(obsolete, "delete", place.text());
    }

    private void upload(Path file, String name) throws IOException {
        rclone.run(List.of("copyto", "--ignore-times", file.toString(), place.resolve(name).text()));
    }

    private void uploadAdded() throws IOException {
        if (added.isEmpty()) {
            return;
        }
        List<String> later = new ArrayList<>();
        for (Path file : added) {
            String name = file.getFileName().toString();
            if (RemoteFile.parse(name, new Rclone.Entry(0, Instant.MAX)).anyMatch(this::counts)) {
                // It counts as soon as it has its name.
                upload(file, name + ArchiveFiles.UNFINISHED);
                rclone.run(List.of("moveto", place.resolve(name + ArchiveFiles.UNFINISHED).text(), place.resolve(name).text()));
            } else {
                later.add(name);
            }
        }
        rclone.each(later, "copy", added.getFirst().getParent().toString(), place.text());
        Map<String, Rclone.Entry> arrived = rclone.list(place);
        for (Path file : added) {
            Rclone.Entry entry = arrived.get(file.getFileName().toString());
            if (entry == null) {
                throw new IOException(file.getFileName() + " was not uploaded, perhaps because the server has just removed it; retry");
            }
            copiedBytes += entry.sizeBytes();
        }
    }

    @Override
    public long copiedBytes() {
        return copiedBytes;
    }

    @Override
    public NavigableMap<Long, Instant> snapshots() throws IOException {
        list();
        NavigableMap<Long, Instant> dates = new TreeMap<>();
        files.values().stream().filter(file -> file.kind() == ArchiveFiles.Kind.SNAPSHOT && counts(file))
                .forEach(file -> dates.put(file.number(), file.date()));
        return dates;
    }

    /** First compares what the latest state depends on, byte by byte. */
    @Override
    public Collection<String> prune(long firstKept, Archive source) throws IOException {
        if (names(file -> file.number() < firstKept).isEmpty()) {
            return List.of();
        }
        long base = source.segments().get(ArchiveBackup.lastBase(source)).number();
        try {
            rclone.each(names(file -> file.number() >= base && !file.isOpen() && counts(file)), "check", "--download",
                    source.files().directory().toAbsolutePath().toString(), place.text());
        } catch (IOException e) {
            return List.of("the latest files of " + place + " do not match the archive: " + e.getMessage());
        }
        // Snapshots come first, as in Retention.
        rclone.each(names(file -> file.number() < firstKept && file.kind() == ArchiveFiles.Kind.SNAPSHOT), "delete", place.text());
        rclone.each(names(file -> file.number() < firstKept && file.kind() != ArchiveFiles.Kind.SNAPSHOT), "delete", place.text());
        return List.of();
    }
}
