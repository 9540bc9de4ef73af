package dev.understudy.cluster.raft;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** One file of the log: its name, and where its entries are. The last one is open; the name of a closed one says with which entry it ends. */
final class LogSegment {
    private static final String OPEN = "log_inprogress_";
    private static final Pattern NAME = Pattern.compile(OPEN + "(\\d{1,18})|log_(\\d{1,18})-(\\d{1,18})");

    private final long first;
    private Path file;
    /** The offset of each entry, and that behind the last one. */
    private int[] offsets = {LogFormat.HEADER_BYTES};
    private int count;

    private LogSegment(Path file, long first) {
        this.file = file;
        this.first = first;
    }

    /** An open one without entries, which is not there yet. */
    static LogSegment beginningWith(Path directory, long index) {
        return new LogSegment(directory.resolve(OPEN + index), index);
    }

    /** Those in a directory, which may be missing, in their order. Their entries are not known yet. */
    static List<LogSegment> in(Path directory) throws IOException {
        return MemberFiles.list(directory).stream().map(LogSegment::of).filter(Objects::nonNull).sorted(Comparator.comparingLong(LogSegment::first)).toList();
    }

    private static LogSegment of(Path file) {
        Matcher name = NAME.matcher(file.getFileName().toString());
        return name.matches() ? new LogSegment(file, Long.parseLong(name.group(name.group(1) == null ? 2 : 1))) : null;
    }

    Path file() {
        return file;
    }

    long first() {
        return first;
    }

    /** The index behind its last entry. */
    long next() {
        return first + count;
    }

    /** Where an entry begins, or the next one would. */
    int offset(long index) {
        return offsets[(int) (index - first)];
    }

    int end() {
        return offsets[count];
    }

    /** It has one more entry, which ends at an offset. */
    void add(int end) {
        if (++count == offsets.length) {
            offsets = Arrays.copyOf(offsets, 2 * count);
        }
        offsets[count] = end;
    }

    /** It has no entries from an index on. */
    void cut(long index) {
        count = (int) (index - first);
    }

    boolean isOpen() {
        return file.equals(name(true));
    }

    /** Whether it is closed, and ends where its name says. */
    boolean isClosed() {
        return file.equals(name(false));
    }

    void rename(boolean isOpen) throws IOException {
        file = Files.move(file, name(isOpen), StandardCopyOption.ATOMIC_MOVE);
    }

    private Path name(boolean isOpen) {
        return file.resolveSibling(isOpen ? OPEN + first : "log_" + first + "-" + (next() - 1));
    }
}
