package dev.understudy.data.monitor;

import dev.understudy.base.memory.Account;
import dev.understudy.base.memory.Use;
import dev.understudy.data.engine.Changes;
import dev.understudy.data.engine.Footprint;
import dev.understudy.data.engine.Provenance;
import dev.understudy.data.monitor.HistoryStore.Step;
import dev.understudy.data.value.UuidAtom;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Extends a {@link History} into the past through a {@link HistoryStore}. When a client resumes from there, the transactions are rebuilt in memory as a chain
 * of commits. Clients share that chain, and it is released soon after the last of them. Thread-safe.
 */
public final class OlderHistory {
    /** The store stays unused until the history has grown this much: a quiet database needs none. */
    private static final int START_TRANSACTIONS = 1_000;
    private static final long START_BYTES = 16L << 20;
    /** How many commits may stay in memory for a store that is slow, or for a rebuilt chain, if the budget allows. Then they are given up. */
    private static final long PINNED_LIMIT_BYTES = History.SIZE_LIMIT_BYTES;
    /** A rebuilt transaction takes at least this, so there is no use in knowing more ancestors than would fit. */
    private static final int STEP_MIN_BYTES = 160;
    /** The least that is rebuilt at a time. */
    private static final int REBUILT_MIN_TRANSACTIONS = 20_000;
    private static final long IDLE_MS = 10_000;

    private final History history;
    private final HistoryStore store;
    private final Account account;
    private final IdleClock idle = new IdleClock();
    /** Up to where the store has been given the history, and up to where it has written that. Null at first, and after it has fallen too far behind. */
    private volatile Commit taken;
    private volatile Commit written;
    private volatile Rebuilt rebuilt;
    /** The {@link History#forgottenSequence} for which the store has been emptied. */
    private volatile long deletedSequence = -1;
    /** The last commit that stands for a copy, and so for transactions that this server has missed. The first commit counts as one. */
    private volatile long copySequence;
    /** Up to this commit, the store has the transactions of another server instead of those in the history. */
    private volatile long importedSequence = -1;

    /**
     * The way from a client's transaction to the history in memory.
     *
     * @param known the client's transaction
     * @param end the last commit of the chain that {@code known} is in
     * @param anchor the commit of the history that stands for the same state as {@code end}
     */
    record Past(Commit known, Commit end, Commit anchor) {}

    /** @param commits oldest first; the last stands for the anchor's state */
    private record Rebuilt(Commit anchor, long[] ancestors, List<Commit> commits, boolean isComplete) {}

    OlderHistory(History history, HistoryStore store, Account account) {
        this.account = account;
        this.history = history;
        this.store = store;
    }

    /** Call on the writer after each commit. Returns how many commits wait for {@link #write}. */
    public long committed() {
        Commit head = history.head();
        if (head.provenance() == null) {
            copySequence = head.sequence();
        }
        Commit last = written;
        Rebuilt chain = rebuilt;
        long limitBytes = Math.min(PINNED_LIMIT_BYTES, account.budget().partBytes());
        long unwrittenBytes = last == null ? 0 : history.forgottenBytes(last);
        long anchoredBytes = chain == null ? 0 : history.forgottenBytes(chain.anchor());
        if (unwrittenBytes > limitBytes) {
            written = null;
            taken = null;
        }
        if (anchoredBytes > limitBytes) {
            drop();
        }
        account.set(Use.HISTORY, Math.min(limitBytes, Math.max(unwrittenBytes, anchoredBytes)));
        last = taken;
        return head.sequence() - (last == null ? 0 : last.sequence());
    }

    /** Gives the store what it lacks. One caller at a time; waits for the disk. */
    public void write() {
        if (deletedSequence != history.forgottenSequence()) {
            deleteForgotten();
        }
        if (history.head().sequence() >= START_TRANSACTIONS || history.head().totalBytes() >= START_BYTES || store.isInUse()) {
            append();
        }
    }

    private void append() {
        store.append(take());
        written = taken;
        account.set(Use.HISTORY, 0);
    }

    /** Changes whenever a copy replaces the contents. */
    public long copySequence() {
        return copySequence;
    }

    /** Brings the store up to date, and returns whether it has transactions before an id. On the thread of {@link #write}. */
    public boolean prepareExport(UuidAtom id) {
        write();
        Commit known = history.find(id);
        if (known != null && known != history.oldest()) {
            append();
        }
        return store.ancestors(id, 1).length > 0;
    }

    /**
     * Completes the store with the transactions before the last copy. On the thread of {@link #write}.
     *
     * @param importer appends another server's transactions up to an id to the store, and returns whether it could
     */
    public void importMissing(Predicate<UuidAtom> importer) {
        long copy = copySequence;
        // After wrong contents, no client may resume from an earlier id.
        if (copy <= importedSequence || history.forgottenSequence() >= 0) {
            return;
        }
        write();
        if (importer.test(firstFrom(copy).lastPersistentId())) {
            imported(copy);
        }
    }

    /** The store is read backwards, so this server's own commits must be written again, behind the imported ones. */
    private synchronized void imported(long sequence) {
        Commit first = Stream.of(firstFrom(sequence), taken).filter(Objects::nonNull).min(Comparator.comparingLong(Commit::sequence)).orElseThrow();
        written = first;
        taken = first;
        importedSequence = sequence;
        drop();
    }

    private Commit firstFrom(long sequence) {
        Commit commit = history.oldest();
        while (commit.sequence() < sequence) {
            commit = commit.next();
        }
        return commit;
    }

    private synchronized void deleteForgotten() {
        deletedSequence = history.forgottenSequence();
        store.delete();
        drop();
    }

    /** The result refers to no commit, so a store that hangs does not keep the chain in memory. */
    private List<Step> take() {
        Commit from = taken;
        from = from == null ? firstFrom(importedSequence) : from;
        written = from;
        List<Step> steps = new ArrayList<>();
        // The store encodes a transaction in one piece.
        long limitBytes = Math.min(History.SIZE_LIMIT_BYTES, account.budget().partMinBytes());
        for (Commit head = history.head(); from != head; from = from.next()) {
            Commit commit = from.next();
            Changes changes = commit.isPersistent() && from.sequence() > deletedSequence ? commit.changes() : null;
            if (changes != null && commit.retainedBytes() - from.retainedBytes() <= limitBytes && Footprint.ofRemovedValues(changes) <= limitBytes) {
                steps.add(new Step(from.lastPersistentId(), commit.id(), changes));
            }
        }
        taken = from;
        return steps;
    }

    /** Finds a transaction that the history in memory has forgotten; null if it cannot. May take seconds. */
    synchronized Past find(UuidAtom id, HistorySnapshot moment) {
        if (deletedSequence != history.forgottenSequence()) {
            return null;
        }
        idle.touch();
        Rebuilt chain = rebuilt;
        if (chain == null || chain.anchor().sequence() > moment.commit().sequence()) {
            Commit anchor = Stream.of(firstFrom(importedSequence), written, moment.commit()).filter(Objects::nonNull)
                    .min(Comparator.comparingLong(Commit::sequence)).orElseThrow();
            chain = new Rebuilt(anchor, store.ancestors(anchor.lastPersistentId(), account.budget().spareBytes() / STEP_MIN_BYTES), List.of(), false);
            keep(chain);
        }
        int depth = 1;
        while (depth <= chain.ancestors().length && chain.ancestors()[depth - 1] != id.high()) {
            depth++;
        }
        if (depth > chain.ancestors().length) {
            return findAfter(chain.anchor(), id, moment);
        } else if (depth >= chain.commits().size() && !chain.isComplete()) {
            chain = new Rebuilt(chain.anchor(), chain.ancestors(), List.of(), false);
            keep(chain);
            chain = rebuild(chain, Math.max(2 * depth, REBUILT_MIN_TRANSACTIONS), moment);
            keep(chain);
            idle.touch();
        }
        Commit known = depth < chain.commits().size() ? chain.commits().get(chain.commits().size() - 1 - depth) : null;
        return known != null && isAt(known, id) ? new Past(known, chain.commits().getLast(), chain.anchor()) : null;
    }

    /** The commits after the anchor are still linked, though the history may have forgotten their ids. */
    private Past findAfter(Commit anchor, UuidAtom id, HistorySnapshot moment) {
        long end = Math.min(history.oldest().sequence(), moment.commit().sequence());
        for (Commit commit = anchor; commit != null && commit.sequence() <= end; commit = commit.next()) {
            if (commit.sequence() > deletedSequence && isAt(commit, id)) {
                return new Past(commit, commit, commit);
            }
        }
        return null;
    }

    private static boolean isAt(Commit commit, UuidAtom id) {
        return HistoryStore.isSame(commit.lastPersistentId(), id);
    }

    private Rebuilt rebuild(Rebuilt chain, int count, HistorySnapshot moment) {
        List<Changes> since = new ArrayList<>();
        for (Commit commit = chain.anchor(); commit != moment.commit(); commit = commit.next()) {
            since.add(commit.next().changes());
        }
        List<Step> steps = store.read(chain.anchor().lastPersistentId(), count, account.budget().spareBytes(), since, moment.snapshot());
        List<Commit> commits = new ArrayList<>();
        commits.add(Commit.base(steps.isEmpty() ? chain.anchor().lastPersistentId() : steps.getLast().parent()));
        for (Step step : steps.reversed()) {
            Commit commit = commits.getLast().following(step.id(), ChangeDigest.of(step.changes()), true, false, false, Provenance.NONE);
            commits.getLast().link(commit);
            commits.add(commit);
        }
        return new Rebuilt(chain.anchor(), chain.ancestors(), commits, steps.size() < count);
    }

    void releaseIdle(long nowMs) {
        if (idle.isIdle(nowMs, IDLE_MS)) {
            drop();
        }
    }

    private void keep(Rebuilt chain) {
        rebuilt = chain;
        account.set(Use.CACHES, (long) chain.ancestors().length * Long.BYTES + (chain.commits().isEmpty() ? 0 : chain.commits().getLast().retainedBytes()));
    }

    /** Releases the rebuilt transactions. */
    void drop() {
        rebuilt = null;
        account.set(Use.CACHES, 0);
    }
}
