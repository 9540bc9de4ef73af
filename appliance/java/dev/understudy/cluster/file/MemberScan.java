package dev.understudy.cluster.file;

import dev.understudy.data.json.JsonException;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.schema.ErrorTag;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.store.disk.DamagedFileException;
import dev.understudy.store.record.FileKind;
import dev.understudy.store.record.Position;
import dev.understudy.store.record.RecordFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;

/** Reads a member's file at a start, checks every hash, and finds the entries that count. Changes nothing. */
final class MemberScan {
    final List<StoredEntry> entries = new ArrayList<>();
    EmbeddedSnapshot snapshot;
    Vote vote;
    /** The highest index of a record that is known to be committed. */
    long commitIndex;
    /** Where the records that count end. */
    long end;
    /** Whether the file has transactions that do not count, and that Open vSwitch's tool would copy all the same. */
    boolean hasReplacedData;
    /** Whether Open vSwitch's server has added entries. The scan stops there. */
    boolean isContinued;
    /** Why the file could not be read to its end; or null. */
    String tear;
    /** How many entries, votes and notes are intact behind the {@link #tear}. */
    int followers;

    private final Path path;
    /** The entry whose data records are being read; or null. */
    private StoredEntry begun;
    private int missingRecords;

    /** @throws DamagedFileException when the snapshot is damaged */
    MemberScan(Path path) throws IOException {
        this.path = path;
        try (RecordFile file = RecordFile.open(path, EnumSet.of(FileKind.CLUSTERED))) {
            file.next();
            file.verify();
            long headerBytes = file.end();
            JsonReader note = file.next() ? MemberNotes.contents(ClusterReader.record(file.text()), MemberNotes.SNAPSHOT) : null;
            if (note == null) {
                throw new DamagedFileException(path, "is damaged: the metadata record after its snapshot is missing");
            }
            snapshot = EmbeddedSnapshot.parse(note, path);
            if (!snapshot.layout().isWithin(headerBytes)) {
                throw new DamagedFileException(path, "is damaged: the metadata record after its snapshot does not describe that snapshot");
            }
            vote = new Vote(snapshot.term(), null);
            end = file.end();
            readLog(file);
        } catch (OvsdbException | JsonException e) {
            throw new DamagedFileException(path, reason(e, path));
        }
    }

    /** The text of an error without the name of the file. */
    static String reason(RuntimeException failure, Path path) {
        String message = failure.getMessage();
        int name = message.indexOf(path + ": ");
        return "is damaged: " + (name < 0 ? message : message.substring(name + (path + ": ").length()));
    }

    private void readLog(RecordFile file) {
        try {
            while (!isContinued && file.next()) {
                if (begun != null && file.beginsWith(EntryRecords.DATA_PREFIX)) {
                    addData(file);
                } else {
                    add(file, ClusterReader.record(file.text()));
                }
            }
        } catch (OvsdbException e) {
            tear = reason(e, path);
            followers = file.countAfterDamage(record -> !record.beginsWith(EntryRecords.DATA_PREFIX) && !record.beginsWith(MemberLogFile.COMMIT_PREFIX));
        }
    }

    private void addData(RecordFile file) {
        UuidAtom id = EntryRecords.id(file.bytes());
        Position after = new Position(begun.after().lineage(), begun.after().index() + 1, id);
        begun = new StoredEntry(begun.term(), begun.offset(), begun.markBytes(), (int) (file.end() - begun.offset()), after, null);
        if (--missingRecords == 0) {
            finish();
        }
    }

    private void finish() {
        entries.add(begun);
        end = begun.offset() + begun.lengthBytes();
        begun = null;
    }

    private void add(RecordFile file, ClusterRecord record) {
        hasReplacedData |= begun != null && begun.hasData();
        begun = null;
        vote = vote.after(record);
        commitIndex = record instanceof ClusterRecord.CommitIndex commit ? Math.max(commitIndex, commit.index()) : commitIndex;
        if (!(record instanceof ClusterRecord.Entry entry)) {
            end = file.end();
            return;
        }
        EntryMark mark = EntryMark.parse(entry.comment());
        if (mark == null) {
            isContinued = true;
            return;
        }
        while (!entries.isEmpty() && nextRecordIndex() > entry.index()) {
            hasReplacedData |= entries.removeLast().hasData();
        }
        if (nextRecordIndex() != entry.index()) {
            throw new OvsdbException(ErrorTag.OVSDB_ERROR, path + ": the record at offset " + file.offset() + " is out of sequence");
        }
        Position after = entry.data() == null ? position() : new Position(position().lineage(), position().index(), entry.data().id());
        int length = (int) (file.end() - file.offset());
        begun = new StoredEntry(entry.term(), file.offset(), length, length, after,
                mark.form() == EntryMark.Form.MEMBERS ? EntryMark.decode(mark.text()) : null);
        missingRecords = mark.dataRecords();
        if (missingRecords == 0) {
            finish();
        }
    }

    private Position position() {
        return entries.isEmpty() ? snapshot.layout().position() : entries.getLast().after();
    }

    private long nextRecordIndex() {
        return lastIndex() + 1 + position().index();
    }

    long lastIndex() {
        return snapshot.index() + entries.size();
    }
}
