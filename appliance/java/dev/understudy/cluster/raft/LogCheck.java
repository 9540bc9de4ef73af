package dev.understudy.cluster.raft;

import dev.understudy.cluster.file.MemberLogFile;
import dev.understudy.store.disk.DamagedFileException;
import dev.understudy.store.disk.LocalDisk;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the files of a member's log when nobody writes them, and looks whether everything is there that was synced. Of what was not synced yet when the power
 * was cut, which is at the end of the open segment, the disk may have any part, so that whole entries may follow a damaged one. This member has acknowledged
 * none of them.
 */
final class LogCheck {
    private static final Logger LOG = LoggerFactory.getLogger("raft");

    private final LogOutline outline;
    private final long synced;
    private final boolean mends;

    /**
     * @param outline is given each entry
     * @param synced up to which entry the log was synced at least
     * @param mends whether to cut off what a power cut has left in pieces; else that only counts as cut
     */
    LogCheck(LogOutline outline, long synced, boolean mends) {
        this.outline = outline;
        this.synced = synced;
        this.mends = mends;
    }

    /**
     * Returns the segments, in their order.
     *
     * @param directory where the log is; may be missing
     * @param snapshot the last entry for which a snapshot stands
     * @throws IOException when something is damaged or missing
     */
    List<LogSegment> read(Path directory, TermIndex snapshot) throws IOException {
        List<LogSegment> segments = LogSegment.in(directory);
        long next = 0;
        for (LogSegment segment : segments) {
            read(segment);
            if (next == 0 ? segment.first() > snapshot.getIndex() + 1 : segment.first() != next) {
                throw new DamagedFileException(segment.file(), "earlier log entries are missing, starting at index " + Math.max(next, snapshot.getIndex() + 1));
            }
            next = segment.next();
        }
        long last = Math.max(next - 1, snapshot.getIndex());
        if (last < synced) {
            throw new DamagedFileException(segments.isEmpty() ? directory : segments.getLast().file(),
                    "ends with entry " + last + ", but this server had already synced entry " + synced);
        }
        return segments;
    }

    private void read(LogSegment segment) throws IOException {
        byte[] text = Files.readAllBytes(segment.file());
        int end = LogFormat.readAll(text, segment.first(), found -> {
            segment.add(found.end());
            outline.add(found.entry());
        });
        int written = text.length;
        while (written > end && text[written - 1] == 0) {
            written--;
        }
        boolean isTorn = written > end;
        // When a segment is closed, all of it was synced; before it has entries, its header was.
        if (segment.isOpen() ? isTorn && (end == 0 || segment.next() <= synced || isFollowedLate(text, end, written, segment.next())) : !segment.isClosed()) {
            throw new DamagedFileException(segment.file(), "damaged at offset " + end + ", in data that had already been synced to disk");
        } else if (mends && isTorn) {
            try (FileChannel channel = LocalDisk.channel(segment.file(), StandardOpenOption.WRITE)) {
                channel.truncate(end);
                channel.force(true);
            }
            LOG.warn("{}: write torn at offset {} (crash or power failure); dropped {} bytes that were never acknowledged"
                    + "; no action is needed", segment.file(), end, written - end);
        }
    }

    /** Whether an entry follows a damaged one that comes too late for both to be unsynced. */
    private static boolean isFollowedLate(byte[] text, int from, int to, long damaged) {
        for (int offset = from; offset < to; offset++) {
            LogFormat.Found found = LogFormat.read(text, offset);
            if (found != null && found.entry().getIndex() >= damaged + MemberLogFile.UNSYNCED_LIMIT_ENTRIES) {
                return true;
            }
        }
        return false;
    }
}
