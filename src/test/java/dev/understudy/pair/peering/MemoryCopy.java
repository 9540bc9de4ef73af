package dev.understudy.pair.peering;

import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.engine.Predecessor;
import dev.understudy.data.monitor.HistorySnapshot;
import dev.understudy.data.schema.ErrorTag;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.pair.protocol.CopyEvents;
import dev.understudy.pair.protocol.LocalCopy;
import dev.understudy.pair.protocol.PersistentFacts;
import dev.understudy.pair.protocol.RecordLog;
import dev.understudy.serve.role.ClientService;
import dev.understudy.serve.role.Epoch;
import dev.understudy.store.record.HashChain;
import dev.understudy.store.record.LogEntry;
import dev.understudy.store.record.LogRecord;
import dev.understudy.store.record.Position;
import dev.understudy.store.storage.Spool;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;

/** A copy whose log is in memory, and whose disk is a thread. */
final class MemoryCopy implements LocalCopy {
    private final Executor disk;
    private final List<LogRecord> records = new ArrayList<>();
    private Position first;
    private Database database;
    private CopyEvents events;
    private List<LogRecord> seen = List.of();
    private Position seenFirst;
    volatile PersistentFacts saved = PersistentFacts.NONE;
    volatile ClientService service;
    volatile long released;
    volatile int installed;
    volatile int discarded;
    /** Whether nothing can be saved. */
    volatile boolean isFull;
    volatile boolean isUnreadable;
    /** Of the last snapshot that was held. */
    volatile boolean isHeld;
    volatile Runnable hurry;

    MemoryCopy(Position start, Database database, Executor disk) {
        this.first = start;
        this.seenFirst = start;
        this.database = database;
        this.disk = disk;
    }

    void tell(CopyEvents listener) {
        events = listener;
    }

    synchronized Position last() {
        return records.isEmpty() ? first : records.getLast().position();
    }

    synchronized Database database() {
        return database;
    }

    synchronized List<String> texts() {
        return records.stream().map(record -> new String(record.text(), StandardCharsets.UTF_8)).toList();
    }

    /** Adds a record, as the active server's writer does. */
    void write(String text) {
        Position last = add(text);
        events.written(last);
        sync(last);
    }

    synchronized Position add(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        records.add(new HashChain(last()).next(bytes, 0, bytes.length));
        return last();
    }

    /** Forgets the oldest records, as a compaction does. */
    synchronized void compact() {
        first = last();
        records.clear();
    }

    private void sync(Position upTo) {
        disk.execute(() -> events.durable(upTo));
    }

    @Override
    public RecordLog log() {
        return new RecordLog() {
            @Override
            public Position first() {
                return seenFirst;
            }

            @Override
            public Position last() {
                return seen.isEmpty() ? seenFirst : seen.getLast().position();
            }

            @Override
            public Position at(long index) {
                return index == seenFirst.index() ? seenFirst : seen.get((int) (index - seenFirst.index() - 1)).position();
            }

            @Override
            public List<? extends LogEntry> read(long after, long upTo) {
                if (isUnreadable) {
                    throw new OvsdbException(ErrorTag.IO_ERROR, "read error");
                }
                int from = (int) (after - seenFirst.index());
                return seen.subList(from, (int) Math.min(upTo - seenFirst.index(), from + 100));
            }
        };
    }

    @Override
    public synchronized void advanceLog() {
        seen = List.copyOf(records);
        seenFirst = first;
    }

    @Override
    public synchronized void append(List<? extends LogEntry> entries) {
        entries.forEach(entry -> records.add((LogRecord) entry));
        sync(last());
    }

    @Override
    public void appendFork(Epoch epoch, Position parent, String reason) {
        sync(add("{\"_comment\":\"fork " + epoch + "\"}"));
    }

    @Override
    public synchronized void cut(Position end, boolean losesWrites) {
        while (!records.isEmpty() && records.getLast().position().index() > end.index()) {
            records.removeLast();
            discarded++;
        }
        disk.execute(() -> events.cut(end));
    }

    @Override
    public synchronized void install(Position at, Contents contents, boolean losesWrites) {
        first = at;
        records.clear();
        database = contents.load(Predecessor.NONE);
        installed++;
        disk.execute(() -> events.installed(at));
    }

    @Override
    public Runnable hold(DatabaseSnapshot snapshot, Runnable hurrying) {
        isHeld = true;
        hurry = hurrying;
        return () -> isHeld = false;
    }

    @Override
    public Spool newSpool() {
        return new Spool(Path.of(System.getProperty("java.io.tmpdir"), "copy-" + ProcessHandle.current().pid()));
    }

    @Override
    public void withReleased(BiConsumer<Position, HistorySnapshot> reader) {
        Position at;
        HistorySnapshot moment;
        synchronized (this) {
            at = released == first.index() ? first : records.get((int) (released - first.index() - 1)).position();
            moment = new HistorySnapshot(database.snapshot(), null);
        }
        reader.accept(at, moment);
    }

    @Override
    public void release(long index) {
        released = index;
    }

    @Override
    public void serve(ClientService next) {
        service = next;
        if (next instanceof ClientService.Draining) {
            disk.execute(() -> events.drained(last()));
        }
    }

    @Override
    public void settle(Runnable then) {
        disk.execute(then);
    }

    @Override
    public boolean hasRecovered() {
        return false;
    }

    @Override
    public void save(PersistentFacts facts) {
        if (isFull) {
            throw new OvsdbException(ErrorTag.IO_ERROR, "no space, as this test wants");
        }
        saved = facts;
    }

    @Override
    public String stall() {
        return null;
    }

    @Override
    public void heardOf(Epoch epoch) {
        // Memory never stalls.
    }
}
