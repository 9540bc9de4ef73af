package dev.understudy.store.record;

import dev.understudy.data.schema.ErrorTag;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.store.disk.IoErrors;
import dev.understudy.store.disk.LogFile;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.List;

/** The records of a file as it was at one moment. Positions do not change; the records themselves can be read as long as the file has them. Any thread. */
public final class LogView {
    private final RecordIndex index;
    private final int generation;
    private final LogFile file;
    private final long[][] chunks;
    private final long base;
    private final Position first;
    private final long firstEnd;
    private final long shift;
    private final Position last;

    LogView(RecordIndex index, int generation, LogFile file, long[][] chunks, long base, Position first, long firstEnd, long shift, Position last) {
        this.index = index;
        this.generation = generation;
        this.file = file;
        this.chunks = chunks;
        this.base = base;
        this.first = first;
        this.firstEnd = firstEnd;
        this.shift = shift;
        this.last = last;
    }

    /** The position before the oldest record. */
    public Position first() {
        return first;
    }

    /** The position after the newest record. */
    public Position last() {
        return last;
    }

    /**
     * The position with an index.
     *
     * @throws IndexOutOfBoundsException when it is before {@link #first} or after {@link #last}
     */
    public Position at(long wanted) {
        if (wanted == first.index()) {
            return first;
        } else if (wanted == last.index()) {
            return last;
        }
        check(wanted);
        return new Position(last.lineage(), wanted, UuidAtom.of(word(wanted, 0), word(wanted, 1)));
    }

    long[][] chunks() {
        return chunks;
    }

    /** Whether a position is one of these. */
    public boolean holds(Position position) {
        long wanted = position.index();
        return wanted >= first.index() && wanted <= last.index() && at(wanted).equals(position);
    }

    /** Where in the file the record that leads to an index ends. */
    public long end(long wanted) {
        if (wanted == first.index()) {
            return firstEnd + shift;
        }
        check(wanted);
        return word(wanted, 2) + shift;
    }

    private void check(long wanted) {
        if (wanted < first.index() || wanted > last.index()) {
            throw new IndexOutOfBoundsException("record index " + wanted + " is not between " + first.index() + " and " + last.index());
        }
    }

    private long word(long wanted, int number) {
        long slot = wanted - base;
        return chunks[(int) (slot / RecordIndex.CHUNK_RECORDS)][(int) (slot % RecordIndex.CHUNK_RECORDS) * RecordIndex.RECORD_WORDS + number];
    }

    /**
     * Reads the records after an index and up to another.
     *
     * @param limitBytes how long they may be together; the first is read however long it is
     * @return some of them, at least one if there is any; none when the file does not have them any more, because it was written anew or cut
     * @throws OvsdbException "I/O error" when they cannot be read
     */
    public List<LogRecord> read(long after, long upTo, int limitBytes) {
        if (after >= upTo) {
            return List.of();
        }
        check(after);
        check(upTo);
        long from = end(after);
        long to = lastWithin(after, upTo, from + limitBytes);
        try {
            byte[] bytes = file.read(from, Math.toIntExact(end(to) - from));
            LogView now = index.view();
            if (now.generation == generation || now.file == file && now.holds(at(to))) {
                return split(bytes, after, to);
            }
        } catch (ClosedChannelException e) {
            // It was written anew just now; the new one may have the same records.
        } catch (IOException e) {
            if (index.view().generation == generation) {
                throw IoErrors.of(file.path() + ": read error", e);
            }
        }
        LogView now = index.view();
        return now != this && after >= now.first.index() && now.holds(at(to)) ? now.read(after, to, limitBytes) : List.of();
    }

    /** The last record that ends before a place, but at least the one after an index. */
    private long lastWithin(long after, long upTo, long place) {
        long good = after + 1;
        long bad = upTo + 1;
        while (bad - good > 1) {
            long middle = good + (bad - good) / 2;
            if (end(middle) <= place) {
                good = middle;
            } else {
                bad = middle;
            }
        }
        return good;
    }

    private List<LogRecord> split(byte[] bytes, long after, long to) {
        List<LogRecord> records = new ArrayList<>((int) (to - after));
        long start = end(after);
        int from = 0;
        for (long i = after + 1; i <= to; i++) {
            int end = (int) (this.end(i) - start);
            while (from < end && bytes[from] != '\n') {
                from++;
            }
            if (from >= end - 1) {
                throw new OvsdbException(ErrorTag.IO_ERROR, file.path() + ": record " + i + " is damaged");
            }
            records.add(new LogRecord(at(i), bytes, from + 1, end - 1));
            from = end;
        }
        return records;
    }
}
