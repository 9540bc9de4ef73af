package dev.understudy.store.archive;

import java.time.Instant;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A file of a backup on a remote.
 *
 * @param isWhole false for a spare copy of the open segment whose upload was interrupted
 */
record RemoteFile(String name, long number, ArchiveFiles.Kind kind, long sizeBytes, Instant date, boolean isWhole) {
    private static final Pattern NAME = Pattern.compile("(\\d{10,18})(\\..+?)(?:-(\\d{1,18}))?");

    /** The name of a spare copy states its size, so a listing shows whether it is whole. */
    static String spareName(String name, long sizeBytes) {
        return name + "-" + sizeBytes;
    }

    /** Empty for a file that is not ours. */
    static Stream<RemoteFile> parse(String name, Rclone.Entry entry) {
        Matcher parts = NAME.matcher(name);
        return !parts.matches() ? Stream.empty() : Stream.of(ArchiveFiles.Kind.values())
                .filter(kind -> kind.ending.equals(parts.group(2)) && (parts.group(3) == null || kind == ArchiveFiles.Kind.OPEN))
                .map(kind -> new RemoteFile(name, Long.parseLong(parts.group(1)), kind, entry.sizeBytes(), entry.date(),
                        parts.group(3) == null || Long.parseLong(parts.group(3)) == entry.sizeBytes()));
    }

    boolean isOpen() {
        return kind == ArchiveFiles.Kind.OPEN;
    }
}
