package dev.understudy.pair.host;

import dev.understudy.base.memory.MemoryBudget;
import dev.understudy.pair.peering.MessageLimits;
import dev.understudy.pair.protocol.RecordLog;
import dev.understudy.store.record.LogEntry;
import dev.understudy.store.record.LogRecord;
import dev.understudy.store.record.LogView;
import dev.understudy.store.record.Position;
import java.util.ArrayList;
import java.util.List;

/**
 * The log of a served copy as its participant sees it: what was in the file at the last step, and behind it what the participant had appended since and the
 * writer may not have written yet. Used by the participant's steps, one at a time.
 */
final class CopyLog implements RecordLog {
    private final MemoryBudget budget;
    private LogView written;
    private final List<LogRecord> appended = new ArrayList<>();

    CopyLog(LogView written, MemoryBudget budget) {
        this.budget = budget;
        this.written = written;
    }

    /** Takes over what was written meanwhile; what was appended and does not fit behind that will never be written. */
    void advance(LogView now) {
        written = now;
        if (appended.isEmpty()) {
            return;
        }
        long end = now.last().index();
        int known = Math.clamp(end - appended.getFirst().position().index() + 1, 0, appended.size());
        boolean fits = appended.getFirst().position().index() <= end + 1 && (known == 0 || now.holds(appended.get(known - 1).position()));
        appended.subList(0, fits ? known : appended.size()).clear();
    }

    /** Adds records that the writer is about to write. */
    void append(List<LogRecord> records) {
        appended.addAll(records);
    }

    /** Forgets what the writer could not write. */
    void forgetAppended() {
        appended.clear();
    }

    @Override
    public Position first() {
        return written.first();
    }

    @Override
    public Position last() {
        return appended.isEmpty() ? written.last() : appended.getLast().position();
    }

    @Override
    public Position at(long index) {
        long behind = index - written.last().index();
        return behind <= 0 ? written.at(index) : appended.get(Math.toIntExact(behind - 1)).position();
    }

    /** A backup and the replicas take a quarter of the budget together. Their connections are charged for it. */
    @Override
    public long windowBytes() {
        return budget.partBytes() / 2;
    }

    @Override
    public List<? extends LogEntry> read(long after, long upTo) {
        int limitBytes = MessageLimits.bytesWithin(windowBytes(), MessageLimits.MESSAGE_BYTES);
        long end = written.last().index();
        if (after < end) {
            List<LogRecord> records = written.read(after, Math.min(upTo, end), limitBytes);
            return records.size() <= MessageLimits.MESSAGE_RECORDS ? records : records.subList(0, MessageLimits.MESSAGE_RECORDS);
        }
        int from = Math.toIntExact(after - end);
        int count = 0;
        for (long bytes = 0; from + count < Math.min(appended.size(), upTo - end) && count < MessageLimits.MESSAGE_RECORDS; count++) {
            bytes += appended.get(from + count).size();
            if (count > 0 && bytes > limitBytes) {
                break;
            }
        }
        return List.copyOf(appended.subList(from, from + count));
    }
}
