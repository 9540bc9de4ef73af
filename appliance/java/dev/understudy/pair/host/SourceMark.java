package dev.understudy.pair.host;

import dev.understudy.data.engine.Provenance;
import dev.understudy.data.schema.ErrorTag;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.relay.replication.SourceCheck;
import dev.understudy.store.disk.SmallFile;
import dev.understudy.store.record.HistoryEntry;
import dev.understudy.store.storage.DatabaseFile;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * How far a recorder has come at its source. The file {@code DATABASE.source} holds it as one line of four words.
 *
 * @param position the id of the copy's own position; zero if the source may never have had the copy's contents
 * @param id the source's last transaction at that position; zero if it is unknown
 */
public record SourceMark(UuidAtom position, UuidAtom id, SourceCheck.Seen seen) {
    public static final String ENDING = ".source";

    private static final String NO_CLUSTER = "-";
    private static final String UUID = "(\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12})";
    private static final Pattern LINE = Pattern.compile(UUID + " " + UUID + " (\\S+) (\\d{1,18})\n");

    static SourceMark provisional(SourceCheck.Seen seen) {
        return new SourceMark(UuidAtom.ZERO, UuidAtom.ZERO, seen);
    }

    boolean isProvisional() {
        return position.equals(UuidAtom.ZERO);
    }

    /**
     * The mark at the end of a database file that was just opened. After a crash, its last record may be newer than the saved mark. If that record is no
     * transaction, it may be a conversion whose download did not end.
     *
     * @throws OvsdbException if the saved mark cannot be read
     */
    static SourceMark find(SmallFile saved, DatabaseFile file) {
        UuidAtom position = file.position().id();
        byte[] text = saved.read();
        if (text == null) {
            return new SourceMark(position, UuidAtom.ZERO, SourceCheck.Seen.NOTHING);
        }
        Matcher line = LINE.matcher(new String(text, StandardCharsets.UTF_8));
        if (!line.matches()) {
            throw new OvsdbException(ErrorTag.SYNTAX_ERROR, saved.path() + ": the file is damaged; remove it, and the recorder downloads the database again");
        }
        SourceCheck.Seen seen = new SourceCheck.Seen(line.group(3).equals(NO_CLUSTER) ? null : line.group(3), Long.parseLong(line.group(4)));
        if (position.equals(UuidAtom.parse(line.group(1)))) {
            return new SourceMark(position, UuidAtom.parse(line.group(2)), seen);
        }
        List<HistoryEntry> history = file.history();
        if (history.isEmpty()) {
            return provisional(seen);
        }
        Provenance.Source last = history.getLast().provenance().source();
        return last == null ? new SourceMark(position, UuidAtom.ZERO, seen)
                : new SourceMark(position, last.id(), new SourceCheck.Seen(seen.clusterId(), Math.max(seen.index(), last.index())));
    }

    byte[] text() {
        return (position + " " + id + " " + Objects.requireNonNullElse(seen.clusterId(), NO_CLUSTER) + " " + seen.index() + "\n")
                .getBytes(StandardCharsets.UTF_8);
    }
}
