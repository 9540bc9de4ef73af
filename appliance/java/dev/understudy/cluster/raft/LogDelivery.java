package dev.understudy.cluster.raft;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.AwaitForSignal;

/**
 * Tells a {@link LogListener} what is committed, once and in order. Ratis has a thread for that, the updater. But a few short entries are told by the thread
 * that has learnt of their commit, so that a write waits for no other thread. The updater passes them later.
 */
final class LogDelivery {
    /** So much is told at most by a thread that has other work. */
    private static final int HERE_LIMIT_ENTRIES = 4;
    private static final int HERE_LIMIT_BYTES = 8 << 10;

    /** How soon the updater passes the first such entry after a quiet time. */
    private static final int IDLE_WAIT_MS = 1_000;

    private final MemberLog log;
    private final LogListener listener;
    /** The last entry that the listener was told of before this member's start. */
    private final long told;
    private final Predicate<LogEntryProto> leadsFrom;
    private final Semaphore signals = new Semaphore(0);
    /** How many threads are between {@link #promise} and {@link #deliver}. */
    private final AtomicInteger promises = new AtomicInteger();
    /** Guards what follows. */
    private final ReentrantLock lock = new ReentrantLock();
    private final EntryChunks chunks = new EntryChunks();
    private final LogKind kind;
    private volatile long delivered = RaftLog.INVALID_LOG_INDEX;
    private long term;
    /** Whether nothing more is told. The updater still passes the entries, or Ratis would wait for it for ever when it closes. */
    private volatile boolean isEnded;

    /** @param leadsFrom given the first entry of a term; says whether this member leads from there on */
    LogDelivery(LogKind kind, MemberLog log, LogListener listener, long told, Predicate<LogEntryProto> leadsFrom) {
        this.kind = kind;
        this.log = log;
        this.listener = listener;
        this.told = told;
        this.leadsFrom = leadsFrom;
    }

    /** The index of the last entry that was told. */
    long delivered() {
        return delivered;
    }

    /** What the updater waits for, in the place of Ratis' own signal. That is lost when it comes just before the wait. */
    AwaitForSignal signal() {
        return new AwaitForSignal("commits") {
            private long lastDelivered;

            @Override
            public boolean await(long time, TimeUnit unit) throws InterruptedException {
                boolean isIdle = lastDelivered == delivered;
                lastDelivered = delivered;
                return signals.drainPermits() > 0 || signals.tryAcquire(isIdle ? IDLE_WAIT_MS : unit.toMillis(time), TimeUnit.MILLISECONDS);
            }

            @Override
            public void signal() {
                if (promises.get() == 0) {
                    wakeUpdater();
                }
            }
        };
    }

    void wakeUpdater() {
        signals.release();
    }

    /** The calling thread may be about to commit entries, and will call {@link #deliver} afterwards. */
    void promise() {
        promises.incrementAndGet();
    }

    /** Tells what is committed, or has the updater do it. No lock of Ratis may be held. */
    void deliver() {
        promises.decrementAndGet();
        long committed = log.getLastCommittedIndex();
        if (committed > delivered && committed - delivered <= HERE_LIMIT_ENTRIES && lock.tryLock()) {
            try {
                deliverShortOnes(committed);
            } catch (RuntimeException e) {
                fail(e);
            } finally {
                lock.unlock();
            }
        }
        if (committed > delivered) {
            wakeUpdater();
        }
    }

    private void deliverShortOnes(long committed) {
        while (delivered < committed && !isEnded && listener.isIdle()) {
            LogEntryProto entry = log.recent(delivered + 1);
            if (entry == null || log.changesMembers(entry) || entry.getSerializedSize() > HERE_LIMIT_BYTES || chunks.hasBegun()) {
                return;
            }
            tell(entry);
        }
    }

    private void tell(LogEntryProto entry) {
        log.checkReleasable(entry, term);
        if (entry.hasStateMachineLogEntry()) {
            ByteString data = entry.getStateMachineLogEntry().getLogData();
            byte[] whole = kind == LogKind.DATABASE ? chunks.add(entry.getTerm(), data) : data.toByteArray();
            if (whole != null && entry.getIndex() > told) {
                listener.committed(entry.getTerm(), entry.getIndex(), whole);
            }
        } else if (entry.getTerm() > term) {
            beginTerm(entry);
        }
        delivered = entry.getIndex();
    }

    /** Each term begins with an entry without data. */
    private void beginTerm(LogEntryProto first) {
        term = first.getTerm();
        chunks.drop();
        if (first.getIndex() > told) {
            listener.termBegan(term, first.getIndex());
        }
        if (leadsFrom.test(first)) {
            listener.leads(term);
            // Another thread may have told the end of that before its beginning.
            if (!leadsFrom.test(first)) {
                listener.leadsNoMore();
            }
        }
    }

    /** The updater has come to an entry. */
    void pass(long index) {
        lock.lock();
        try {
            // None when a snapshot has just replaced it, which is told next.
            LogEntryProto entry = !isEnded && index == delivered + 1 ? log.entry(index) : null;
            if (entry != null) {
                tell(entry);
            }
        } catch (IOException | RuntimeException e) {
            fail(e);
        } finally {
            lock.unlock();
        }
    }

    /** A snapshot stands for the log up to an entry. */
    void restore(Path file, TermIndex last) throws IOException {
        lock.lock();
        try {
            if (!isEnded && last.getIndex() > delivered) {
                chunks.drop();
                if (last.getIndex() > told) {
                    listener.restored(file, last.getTerm(), last.getIndex());
                }
                delivered = last.getIndex();
                // Else a later change of members would be taken for the beginning of the snapshot's term.
                term = last.equals(SnapshotStore.BEGINNING) ? term : last.getTerm();
            }
        } finally {
            lock.unlock();
        }
    }

    private void fail(Exception cause) {
        end();
        listener.failed(Member.rootMessage(cause));
    }

    /** Tells nothing after the entry that is being told. Does not block. */
    void end() {
        isEnded = true;
    }

    /** Returns when the listener is told nothing any more. */
    void close() {
        lock.lock();
        try {
            end();
        } finally {
            lock.unlock();
        }
    }
}
