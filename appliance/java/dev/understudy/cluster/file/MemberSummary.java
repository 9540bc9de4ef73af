package dev.understudy.cluster.file;

import dev.understudy.data.json.JsonException;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.store.record.FileKind;
import dev.understudy.store.record.RecordFile;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.SortedMap;
import org.slf4j.LoggerFactory;

/**
 * What a clustered file says of its server. The log is not checked.
 *
 * @param hasLeft whether the server has left its cluster
 */
public record MemberSummary(Form form, MemberIdentity identity, boolean hasLeft) {
    /** Who wrote the file. */
    public enum Form {
        /** {@code join-cluster}: there is no database yet. */
        JOINING,
        /** {@code create-cluster}: no server has run on it. */
        NEW,
        /** Open vSwitch's server. */
        OPEN_VSWITCH,
        /** Understudy, in format version 1. */
        DIRECTORY,
        /** Understudy, though Open vSwitch's server may have added to it since. */
        OWN
    }

    /**
     * Reads a file. Of one in Understudy's form only the notes are parsed.
     *
     * @throws OvsdbException when the file is missing, or too damaged to name its server
     */
    public static MemberSummary read(Path path) {
        try (RecordFile file = RecordFile.open(path, EnumSet.of(FileKind.CLUSTERED))) {
            MemberSummary own = file.next() && file.beginsWith(EmbeddedSnapshot.PREFIX) ? ofNotes(file) : null;
            return own != null ? own : of(ClusterLog.read(file));
        }
    }

    private static MemberSummary of(ClusterLog log) {
        ClusterHeader header = log.header();
        return switch (header.origin()) {
            case ClusterHeader.Joining _ -> new MemberSummary(Form.JOINING, new MemberIdentity(header, MemberIdentity.ELECTION_TIMER_DEFAULT_MS), false);
            case ClusterHeader.Beside beside -> new MemberSummary(Form.DIRECTORY,
                    new MemberIdentity(header.with(new ClusterHeader.Member(beside.servers(), null)), beside.electionTimerMs()), beside.left());
            case ClusterHeader.Member member -> new MemberSummary(
                    log.ownTerm() >= 0 ? Form.OWN : log.hasRun() || member.servers().size() > 1 ? Form.OPEN_VSWITCH : Form.NEW, identity(log), log.hasLeft());
        };
    }

    /** What the whole log of a member says of it. */
    public static MemberIdentity identity(ClusterLog log) {
        SortedMap<UuidAtom, String> servers = log.last(Long.MAX_VALUE, ClusterLog.Line::servers);
        Long timerMs = log.last(Long.MAX_VALUE, line -> line.electionTimerMs() == 0 ? null : line.electionTimerMs());
        return new MemberIdentity(servers == null ? log.header() : log.header().with(new ClusterHeader.Member(servers, null)),
                timerMs == null ? MemberIdentity.ELECTION_TIMER_DEFAULT_MS : timerMs);
    }

    /** Null when there are none. */
    private static MemberSummary ofNotes(RecordFile file) {
        MemberIdentity identity = null;
        boolean hasLeft = false;
        try {
            while (file.next()) {
                if (file.beginsWith(MemberNotes.PREFIX) && ClusterReader.record(file.text()) instanceof ClusterRecord.Note note) {
                    JsonReader text = MemberNotes.contents(note, MemberNotes.IDENTITY);
                    identity = text == null ? identity : MemberIdentity.parse(text);
                    hasLeft |= note.text().equals(ClusterRecord.Note.LEFT);
                }
            }
        } catch (OvsdbException | JsonException damaged) {
            LoggerFactory.getLogger("raft").debug("{}", damaged.getMessage());
        }
        return identity == null ? null : new MemberSummary(Form.OWN, identity, hasLeft);
    }
}
