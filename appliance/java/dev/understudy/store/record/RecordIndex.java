package dev.understudy.store.record;

import dev.understudy.store.disk.LogFile;
import java.util.Arrays;

/**
 * Where the records of a file lie and which positions they lead to, from the last snapshot on; 24 bytes for each. The database's writer adds to it; anybody
 * may ask for the {@link #view} of what was written last.
 */
public final class RecordIndex {
    /** When there are more, the oldest are forgotten: whoever needs those gets a copy of the database. */
    static final int RECORDS_LIMIT = 1 << 21;

    static final int CHUNK_RECORDS = 1 << 10;
    /** Of each record: both halves of its id, and where it ends. */
    static final int RECORD_WORDS = 3;

    /** Chunks that views may share are not changed, but for what lies behind all views. */
    private long[][] chunks = new long[1][];
    /** The index of the record at the beginning of the first chunk. */
    private long base;
    /** The position before the oldest record. */
    private Position first;
    private long firstEnd;
    /** What is to be added to the places in the chunks, since a compaction moves all records. */
    private long shift;
    /** How often records were removed or moved: what was read under an earlier number may be something else. */
    private int generation;
    private volatile LogView view;

    /**
     * An index without records.
     *
     * @param first the position before the next record
     * @param end where in the file that will begin
     */
    RecordIndex(Position first, long end) {
        begin(first, end);
    }

    /** The position before the oldest record. */
    Position first() {
        return first;
    }

    /** What was in the file when it was written last. Any thread. */
    public LogView view() {
        return view;
    }

    /** Forgets everything; the next record follows a position. */
    void begin(Position position, long end) {
        chunks = new long[1][];
        base = position.index() + 1;
        first = position;
        firstEnd = end;
        shift = 0;
        generation++;
    }

    /** Adds a record, which nobody sees before {@link #publish}; takes the place of one that was added with the same index and not published. */
    void add(Position position, long end) {
        long slot = position.index() - base;
        int chunk = (int) (slot / CHUNK_RECORDS);
        if (chunk == chunks.length) {
            chunks = Arrays.copyOf(chunks, 2 * chunk);
        }
        if (chunks[chunk] == null) {
            chunks[chunk] = new long[CHUNK_RECORDS * RECORD_WORDS];
        }
        int word = (int) (slot % CHUNK_RECORDS) * RECORD_WORDS;
        chunks[chunk][word] = position.id().high();
        chunks[chunk][word + 1] = position.id().low();
        chunks[chunk][word + 2] = end - shift;
    }

    /** Shows everything up to a position, which is in a file. */
    void publish(Position last, LogFile file) {
        view = new LogView(this, generation, file, chunks, base, first, firstEnd, shift, last);
    }

    /** Forgets the oldest records if there are too many, but none after an index. */
    void trim(long last, long neededAfter) {
        int count = (int) Math.min((last - base - RECORDS_LIMIT) / CHUNK_RECORDS, (neededAfter - base) / CHUNK_RECORDS);
        if (count > 0) {
            startAt(view.at(base + (long) count * CHUNK_RECORDS - 1));
        }
    }

    /** Forgets the records up to a position, at which one ends. */
    private void startAt(Position position) {
        if (position.index() == first.index()) {
            return;
        }
        firstEnd = view.end(position.index()) - shift;
        first = position;
        int count = (int) ((position.index() + 1 - base) / CHUNK_RECORDS);
        long[][] rest = Arrays.copyOfRange(chunks, count, chunks.length);
        chunks = rest.length == 0 ? new long[1][] : rest;
        base += (long) count * CHUNK_RECORDS;
    }

    /** Forgets the records after a position. What was shown of them is not overwritten. */
    void cut(Position end) {
        long slots = end.index() + 1 - base;
        int chunk = (int) (slots / CHUNK_RECORDS);
        chunks = Arrays.copyOf(chunks, chunk + 1);
        chunks[chunk] = slots % CHUNK_RECORDS == 0 || chunks[chunk] == null ? null : chunks[chunk].clone();
        generation++;
    }

    /** Remembers what it was when a view was published. */
    void restore(LogView published) {
        chunks = published.chunks();
        generation++;
    }

    /** All records after a position moved to another place, which another file may have; the others are no more. */
    void move(Position start, long toOffset) {
        startAt(start);
        shift = toOffset - firstEnd;
        generation++;
    }
}
