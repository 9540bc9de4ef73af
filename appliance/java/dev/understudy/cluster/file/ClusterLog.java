package dev.understudy.cluster.file;

import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.store.record.RecordFile;
import dev.understudy.store.record.RecordOutline;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.Function;

/** A summary of a clustered file as Open vSwitch's server would read it: which entries count, what is committed, and the vote. It holds no data. */
public final class ClusterLog {
    private final List<Line> lines = new ArrayList<>();
    private ClusterHeader header;
    private Vote vote = Vote.NONE;
    private long commitIndex;
    private long ownTerm = -1;
    private boolean hasRun;
    private boolean hasLeft;
    private OvsdbException failure;
    private boolean isTorn;

    /**
     * The snapshot, or an entry that no later one has replaced.
     *
     * @param number that of its record; 0 for the snapshot
     * @param id the id of its data; null when it has none
     * @param data where that data is; null when it has none, or invalid data
     * @param servers null when it names none
     * @param electionTimerMs 0 when it names none
     */
    public record Line(long number, long term, long index, UuidAtom id, ClusterData.Spans data, SortedMap<UuidAtom, String> servers, long electionTimerMs) {}

    private record Parsed(ClusterRecord record, RecordOutline text) {}

    private ClusterLog() {}

    /**
     * Reads a file as far as it is intact.
     *
     * @throws OvsdbException when its header cannot be read
     */
    public static ClusterLog read(RecordFile file) {
        ClusterLog log = new ClusterLog();
        file.rewind();
        file.next();
        log.readHeader(file);
        try {
            for (long number = 1; file.next(); number++) {
                Parsed parsed = file.parse(ClusterReader::seekTransaction, text -> new Parsed(ClusterReader.record(text.reader()), text));
                log.add(number, parsed.record, parsed.text);
            }
        } catch (OvsdbException e) {
            log.failure = e;
            log.isTorn = file.countAfterDamage(record -> true) == 0;
        }
        return log;
    }

    private void readHeader(RecordFile file) {
        boolean isOwn = file.beginsWith(EmbeddedSnapshot.PREFIX);
        RecordOutline text = ClusterReader.outline(file);
        header = ClusterReader.header(text.reader());
        if (header.origin() instanceof ClusterHeader.Member(var servers, ClusterHeader.Snapshot snapshot) && snapshot != null) {
            lines.add(new Line(0, snapshot.term(), snapshot.index(), snapshot.data().id(), snapshot.data().spans(text), servers, snapshot.electionTimerMs()));
            header = header.with(new ClusterHeader.Member(servers, null));
            vote = new Vote(snapshot.term(), null);
            commitIndex = snapshot.index();
            ownTerm = isOwn ? snapshot.term() : ownTerm;
        }
    }

    private void add(long number, ClusterRecord record, RecordOutline text) {
        vote = vote.after(record);
        hasRun |= !(record instanceof ClusterRecord.Entry entry) || entry.data() != null || entry.electionTimerMs() == 0;
        if (record instanceof ClusterRecord.Entry entry) {
            while (!lines.isEmpty() && Long.compareUnsigned(lines.getLast().index, entry.index()) >= 0) {
                lines.removeLast();
            }
            ClusterData data = entry.data();
            lines.add(new Line(number, entry.term(), entry.index(), data == null ? null : data.id(), data == null ? null : data.spans(text), entry.servers(),
                    entry.electionTimerMs()));
            ownTerm = EntryMark.parse(entry.comment()) == null ? ownTerm : entry.term();
        } else if (record instanceof ClusterRecord.CommitIndex commit) {
            commitIndex = Math.max(commitIndex, commit.index());
        } else if (record instanceof ClusterRecord.Note note) {
            hasLeft |= note.text().equals(ClusterRecord.Note.LEFT);
        }
    }

    /** The header, without its snapshot. */
    public ClusterHeader header() {
        return header;
    }

    public List<Line> lines() {
        return lines;
    }

    /** The last value that the lines up to an index name; null when they name none. */
    public <T> T last(long upToIndex, Function<Line, T> value) {
        return lines.reversed().stream().filter(line -> line.index <= upToIndex).map(value).filter(Objects::nonNull).findFirst().orElse(null);
    }

    public Vote vote() {
        return vote;
    }

    /** Up to where the server knew the log to be committed. */
    public long commitIndex() {
        return commitIndex;
    }

    /** The last term of which Understudy wrote something into the log; -1 when it wrote nothing. */
    public long ownTerm() {
        return ownTerm;
    }

    /** Whether the file has more than {@code create-cluster} writes. */
    boolean hasRun() {
        return hasRun;
    }

    public boolean hasLeft() {
        return hasLeft;
    }

    /** Why the file could not be read to its end; or null. */
    public OvsdbException failure() {
        return failure;
    }

    /** Whether nothing intact follows the {@link #failure}, as after a power cut, or in a copy of a file that is being written. */
    public boolean isTorn() {
        return isTorn;
    }
}
