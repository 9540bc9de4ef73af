package dev.understudy.pair.host;

import dev.understudy.serve.role.ClientService;
import dev.understudy.serve.role.Epoch;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The {@code index} in {@code _Server} of a pair's database (docs/decisions/pair-index.md). Clients refuse a server whose index is below one that they have
 * seen. It is the number of the last record shown, plus an offset that each active server chooses and its followers adopt. Thread-safe.
 */
final class StateIndex {
    /** Another server cannot raise the index beyond this, which leaves room to count on. */
    static final long INDEX_LIMIT = 1L << 62;
    /** How far a new active server skips ahead if its clock is behind the index: its predecessor may have shown records that it lacks. */
    static final long LEAP_RECORDS = 1_000_000;

    private final FactsFile facts;
    private final LongSupplier dateMs;
    /** Whether the database was in a pair that had no index, so that its clients may not expect one. */
    private final boolean wasPaired;
    private volatile long shownRecord;
    /** 0 until there is one. */
    private long offset;
    /** The offset does not apply to earlier records: they may belong to an earlier epoch. */
    private long firstRecord;
    private long highest;
    /** Null until the role is known. */
    private ClientService service;
    /** The last record in the file when the service changed. */
    private long writtenRecord;
    /** The epoch for which this process chose the offset; or null. */
    private Epoch chosenFor;

    StateIndex(FactsFile facts, LongSupplier dateMs) {
        this.facts = facts;
        this.dateMs = dateMs;
        this.offset = facts.indexOffset();
        this.firstRecord = facts.facts() == null ? 0 : facts.facts().committedIndex();
        this.wasPaired = facts.facts() != null;
    }

    long shownRecord() {
        return shownRecord;
    }

    void setShownRecord(long record) {
        shownRecord = record;
    }

    /** Call before clients can see the change. */
    synchronized void serve(ClientService next, long lastWrittenRecord) {
        if (service instanceof ClientService.Backup && next instanceof ClientService.Draining && offset > 0 && !hasLost()) {
            // The old leader's clients come as soon as this server says that it leads. Their monitors wait until it shows these records.
            highest = Math.max(highest, offset + lastWrittenRecord);
        }
        service = next;
        writtenRecord = lastWrittenRecord;
    }

    /** The index, which never decreases. A new, empty server shows 0, because the Python library accepts any server that shows none. */
    synchronized OptionalLong value() {
        if (service instanceof ClientService.Active(Epoch epoch) && !epoch.equals(chosenFor)) {
            choose(epoch);
        }
        if (offset == 0) {
            return wasPaired ? OptionalLong.empty() : OptionalLong.of(0);
        }
        highest = Math.max(highest, offset + (service instanceof ClientService.Backup && hasLost() ? 0 : shownRecord));
        return OptionalLong.of(highest);
    }

    /** Starts at the time in microseconds, as a new cluster does, so that either can replace the other. */
    private void choose(Epoch epoch) {
        long record = shownRecord;
        long reached = Math.max(highest, offset + record);
        long nowUs = TimeUnit.MILLISECONDS.toMicros(dateMs.getAsLong());
        setOffset((nowUs > reached ? nowUs : reached + LEAP_RECORDS) - record);
        firstRecord = writtenRecord;
        chosenFor = epoch;
    }

    private boolean hasLost() {
        return facts.facts() != null && facts.facts().hasLost();
    }

    /**
     * Takes the report of an authenticated follower. If it has shown a higher index, as after a split brain, the index here rises to match, or the
     * follower's clients would refuse this server for good.
     */
    synchronized void hear(long index, long record) {
        if (index > 0 && index <= INDEX_LIMIT && record >= 0) {
            setOffset(index - record);
        }
    }

    /** The offset for a follower that shows this server's records up to one; 0 if it has not come far enough, or there is none. */
    synchronized long offsetFor(long record) {
        value();
        return record >= firstRecord ? offset : 0;
    }

    /** Takes the source's answer to {@link #offsetFor}. */
    synchronized void adopt(long sourceOffset, long record) {
        if (sourceOffset > offset && sourceOffset <= INDEX_LIMIT) {
            setOffset(sourceOffset);
            firstRecord = record;
        }
    }

    private void setOffset(long next) {
        offset = Math.max(offset, next);
        facts.setIndexOffset(offset);
    }
}
