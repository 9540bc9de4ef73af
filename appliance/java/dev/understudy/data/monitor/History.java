package dev.understudy.data.monitor;

import dev.understudy.data.engine.Changes;
import dev.understudy.data.engine.Provenance;
import dev.understudy.data.value.UuidAtom;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * The committed transactions of one database, as a chain from old to new. The writer appends; every thread may walk the chain and look up ids,
 * without a lock. Commits beyond the limits are forgotten: no id leads to them any more, and they stay in memory only as long as a
 * monitor has its place there.
 */
public final class History {
    /** How many transactions are remembered unless told otherwise. */
    public static final int TRANSACTIONS_LIMIT = 10_000;
    /** How much memory remembered transactions may take unless told otherwise, in bytes. */
    public static final long SIZE_LIMIT_BYTES = 64L << 20;

    private final int transactionsLimit;
    private final long sizeLimitBytes;
    private final LongSupplier atomsLimit;
    private final boolean tagsIds;
    /** By the {@link EphemeralTag#invariant} of an id, the first commit that has it. */
    private final Map<UuidAtom, Commit> byId = new ConcurrentHashMap<>();
    /** The oldest commit from which one can continue. Its own changes are no longer of use. Set by the writer only. */
    private volatile Commit oldest;
    private volatile Commit head;
    private volatile long forgottenSequence = -1;
    private LongSupplier retainedLimitBytes = () -> Long.MAX_VALUE;
    /** The {@link Commit#retainedBytes} of the commit before the oldest. */
    private volatile long releasedBytes;

    /** @param baseId the id of the last transaction before those that will be appended, or the zero UUID when there is none */
    public History(UuidAtom baseId) {
        this(baseId, TRANSACTIONS_LIMIT, SIZE_LIMIT_BYTES);
    }

    /**
     * A history that the peer would keep of a cluster's database: of no more atoms than that has, since the whole database is the shorter answer then.
     *
     * @param databaseAtoms how many atoms the database has; asked by the writer
     */
    public History(UuidAtom baseId, LongSupplier databaseAtoms) {
        this(baseId, TRANSACTIONS_LIMIT, SIZE_LIMIT_BYTES, databaseAtoms, true);
    }

    /**
     * @param transactionsLimit how many transactions are remembered, at least one
     * @param sizeLimitBytes how much memory they may take; the last one is kept whatever its size
     */
    public History(UuidAtom baseId, int transactionsLimit, long sizeLimitBytes) {
        this(baseId, transactionsLimit, sizeLimitBytes, () -> Long.MAX_VALUE, true);
    }

    /** A history whose ids are given out as they are, because they come from the source. */
    public static History ofRelay(UuidAtom baseId) {
        return new History(baseId, TRANSACTIONS_LIMIT, SIZE_LIMIT_BYTES, () -> Long.MAX_VALUE, false);
    }

    private History(UuidAtom baseId, int transactionsLimit, long sizeLimitBytes, LongSupplier atomsLimit, boolean tagsIds) {
        this.tagsIds = tagsIds;
        this.transactionsLimit = transactionsLimit;
        this.sizeLimitBytes = sizeLimitBytes;
        this.atomsLimit = atomsLimit;
        this.oldest = Commit.base(baseId);
        this.head = oldest;
        byId.put(EphemeralTag.invariant(baseId), oldest);
    }

    /**
     * Appends a transaction that was just committed. Called by the writer.
     *
     * @param persistent whether it changed more than ephemeral columns, so that its id is found in the file too
     */
    public Commit append(UuidAtom id, Changes changes, boolean persistent, Provenance provenance) {
        return append(head.following(id, ChangeDigest.of(changes), persistent, true, tagsIds, provenance));
    }

    /**
     * Appends what turned the contents into those of another server. Called by the writer.
     *
     * @param digest what changed, gone through already
     * @param persistent whether it changed more than ephemeral columns
     * @param exact whether no client can know the id with other contents of ephemeral columns
     * @param provenance of a rollback or a net change; null if the changes stand for missed transactions, and are not to be archived
     */
    public Commit append(UuidAtom id, ChangeDigest digest, boolean persistent, boolean exact, Provenance provenance) {
        return append(head.following(id, digest, persistent, exact, tagsIds, provenance));
    }

    /** Forgets all commits up to the head: nobody can continue from an id of theirs, though monitors that have their place there can. Called by the writer. */
    public void forget() {
        forgottenSequence = head.sequence();
        byId.clear();
        oldest = head;
        releasedBytes = head.retainedBytes();
    }

    /** The last commit that {@link #forget} has made useless, or -1. */
    long forgottenSequence() {
        return forgottenSequence;
    }

    /** Appends a transaction that was read from the file, so that what it did to ephemeral columns is not known. Called by the writer. */
    public Commit replay(UuidAtom id, Changes changes, Provenance provenance) {
        return append(head.following(id, ChangeDigest.of(changes), true, false, tagsIds, provenance));
    }

    private Commit append(Commit commit) {
        if (commit.isPersistent()) {
            byId.put(EphemeralTag.invariant(commit.id()), commit);
        }
        if (!commit.isPersistent() || commit.exactId() != commit.id()) {
            byId.putIfAbsent(EphemeralTag.invariant(commit.exactId()), commit);
        }
        head.link(commit);
        head = commit;
        trim();
        return commit;
    }

    /** Limits the memory that the remembered transactions take beside the database. Call it before the writer starts. */
    void limitRetained(LongSupplier limitBytes) {
        retainedLimitBytes = limitBytes;
        trim();
    }

    private void trim() {
        while (size() > transactionsLimit || size() > 1 && (sizeBytes() > sizeLimitBytes || atomCount() > atomsLimit.getAsLong()
                || head.retainedBytes() - releasedBytes > retainedLimitBytes.getAsLong())) {
            forgetOldest();
        }
    }

    /** The memory that the remembered transactions take beside the database. */
    public long retainedBytes() {
        long from = releasedBytes;
        return head.retainedBytes() - from;
    }

    long releasedBytes() {
        return releasedBytes;
    }

    /** The memory that a reference to a commit keeps in use beyond the remembered transactions. */
    long forgottenBytes(Commit place) {
        return forgottenBytes(place.retainedBytes());
    }

    /** The same for the commit with these {@link Commit#retainedBytes}. */
    long forgottenBytes(long retainedBytes) {
        return Math.max(0, releasedBytes - retainedBytes);
    }

    private void forgetOldest() {
        Commit gone = oldest;
        Commit next = gone.next();
        UuidAtom key = EphemeralTag.invariant(gone.lastPersistentId());
        if (next.isPersistent()) {
            byId.remove(key, gone);
        } else {
            byId.replace(key, gone, next);
        }
        if (gone.exactId() != gone.lastPersistentId()) {
            UuidAtom exactKey = EphemeralTag.invariant(gone.exactId());
            if (!next.isPersistent() && exactKey.equals(EphemeralTag.invariant(next.exactId()))) {
                byId.replace(exactKey, gone, next);
            } else {
                byId.remove(exactKey, gone);
            }
        }
        oldest = next;
        releasedBytes = gone.retainedBytes();
    }

    Commit oldest() {
        return oldest;
    }

    /** The last commit. */
    public Commit head() {
        return head;
    }

    /**
     * The commit with an id, or else one that differs from it only in ephemeral columns. Null when it was forgotten or never was. The zero UUID is never found.
     */
    public Commit find(UuidAtom id) {
        Commit first = id.equals(UuidAtom.ZERO) ? null : byId.get(EphemeralTag.invariant(id));
        if (first == null || id.equals(first.lastPersistentId())) {
            return first;
        }
        for (Commit commit = first; commit != null && (commit == first || !commit.isPersistent()); commit = commit.next()) {
            if (commit.exactId().equals(id)) {
                return commit;
            }
        }
        return first;
    }

    /** How many transactions are remembered. */
    public int size() {
        return (int) (head.sequence() - oldest.sequence());
    }

    /** How many atoms came or went by the remembered transactions. */
    public long atomCount() {
        return head.totalAtoms() - oldest.totalAtoms();
    }

    /** An estimate of the memory that the remembered transactions take, in bytes. */
    public long sizeBytes() {
        return head.totalBytes() - oldest.totalBytes();
    }
}
