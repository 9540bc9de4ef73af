package dev.understudy.store.archive;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;

/** The names of an archive's files, and how they are created. The number is that of a segment; a snapshot holds the database before that segment. */
final class ArchiveFiles {
    private static final Pattern NAME = Pattern.compile("(\\d{10,18})(\\..+)");
    /** Deflate's higher levels take twice the time for a few percent. */
    private static final int COMPRESSION_LEVEL = 3;
    static final String UNFINISHED = ".tmp";
    static final int BUFFER_BYTES = 64 << 10;

    private final Path directory;

    enum Kind {
        CLOSED(".segment"), OPEN(".open"), SNAPSHOT(".snapshot.gz");

        final String ending;

        Kind(String ending) {
            this.ending = ending;
        }
    }

    interface Contents {
        void write(OutputStream out) throws IOException;
    }

    ArchiveFiles(Path directory) {
        this.directory = directory;
    }

    Path directory() {
        return directory;
    }

    Path path(long number, Kind kind) {
        return directory.resolve(name(number, kind));
    }

    static String name(long number, Kind kind) {
        return String.format(Locale.ROOT, "%010d%s", number, kind.ending);
    }

    /** The numbers of the files of each kind. */
    Map<Kind, NavigableSet<Long>> list() throws IOException {
        Map<Kind, NavigableSet<Long>> numbers = new EnumMap<>(Kind.class);
        Stream.of(Kind.values()).forEach(kind -> numbers.put(kind, new TreeSet<>()));
        try (Stream<Path> files = Files.list(directory)) {
            files.map(file -> NAME.matcher(file.getFileName().toString())).filter(Matcher::matches).forEach(name -> Stream.of(Kind.values())
                    .filter(kind -> kind.ending.equals(name.group(2))).forEach(kind -> numbers.get(kind).add(Long.valueOf(name.group(1)))));
        }
        return numbers;
    }

    void create(long number, Kind kind, Contents contents) throws IOException {
        create(path(number, kind), contents);
    }

    /** Creates a file durably: it is there whole, or not at all. Only those who may read the directory may read it. */
    void create(Path file, Contents contents) throws IOException {
        Path unfinished = file.resolveSibling(file.getFileName() + UNFINISHED);
        boolean isShared = Files.getPosixFilePermissions(directory).contains(PosixFilePermission.GROUP_READ);
        try (FileChannel channel = FileChannel.open(unfinished, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(isShared ? "rw-r-----" : "rw-------")))) {
            contents.write(Channels.newOutputStream(channel));
            channel.force(true);
            Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(unfinished);
        }
        try (FileChannel channel = FileChannel.open(directory)) {
            channel.force(true);
        }
    }

    /** Keeps other writers out until the result is closed. */
    FileChannel lock() throws IOException {
        FileChannel lock = FileChannel.open(directory.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
            if (lock.tryLock() == null) {
                throw new IOException("another server or backup writes to this directory; give each its own directory");
            }
            return lock;
        } catch (IOException | RuntimeException e) {
            lock.close();
            throw e;
        }
    }

    /** Removes what a crash has left of files that were being created. */
    void deleteUnfinished() throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "[0-9]*" + UNFINISHED)) {
            for (Path file : files) {
                Files.delete(file);
            }
        }
    }

    /** Closing the result leaves the stream below it open. */
    static GZIPOutputStream compress(OutputStream out) throws IOException {
        return new GZIPOutputStream(out, BUFFER_BYTES) {
            {
                def.setLevel(COMPRESSION_LEVEL);
            }

            @Override
            public void close() throws IOException {
                try {
                    finish();
                } finally {
                    def.end();
                }
            }
        };
    }
}
