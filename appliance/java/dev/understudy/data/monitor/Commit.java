package dev.understudy.data.monitor;

import dev.understudy.data.engine.Changes;
import dev.understudy.data.engine.Provenance;
import dev.understudy.data.engine.Row;
import dev.understudy.data.engine.TableChanges;
import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.value.UuidAtom;
import java.util.Arrays;
import java.util.List;

/** One committed transaction in a {@link History}, and the way to the next. All but that way and an index is immutable; any thread may read it. */
public final class Commit {
    /** What a commit takes that changes nothing, in bytes. */
    private static final int COMMIT_BYTES = 320;

    private final UuidAtom id;
    private final UuidAtom lastPersistentId;
    private final long sequence;
    private final boolean live;
    private final Touched[] touched;
    private final long retainedBytes;
    private final long growthBytes;
    private final long totalAtoms;
    private final EphemeralTag tag;
    /** Null if it stands for transactions that this server has missed. */
    private final Provenance provenance;
    private volatile Commit next;
    private volatile ChangeSegment segment;

    /**
     * What happened to a table.
     *
     * @param membership whether rows came or went
     * @param columns the columns that changed in rows that stayed, as {@link #bit bits}
     */
    record Touched(TableChanges changes, boolean membership, long columns) {}

    private Commit(UuidAtom id, UuidAtom lastPersistentId, long sequence, boolean live, Touched[] touched, long retainedBytes, long growthBytes,
            long totalAtoms, EphemeralTag tag, Provenance provenance) {
        this.id = id;
        this.lastPersistentId = lastPersistentId;
        this.sequence = sequence;
        this.live = live;
        this.touched = touched;
        this.retainedBytes = retainedBytes;
        this.growthBytes = growthBytes;
        this.totalAtoms = totalAtoms;
        this.tag = tag;
        this.provenance = provenance;
    }

    /** The commit before the first one of a history. */
    static Commit base(UuidAtom id) {
        return new Commit(id, id, 0, false, new Touched[0], 0, 0, 0, null, Provenance.NONE);
    }

    /**
     * The commit after this one, not linked to it yet.
     *
     * @param tagsIds false if the ids come from another server, which has tagged them
     */
    Commit following(UuidAtom nextId, ChangeDigest digest, boolean persistent, boolean isLive, boolean tagsIds, Provenance origin) {
        return new Commit(nextId, persistent ? nextId : lastPersistentId, sequence + 1, isLive, digest.touched(),
                retainedBytes + digest.retainedBytes() + COMMIT_BYTES + (origin == null ? 0 : origin.comment().length()),
                growthBytes + digest.growthBytes(), totalAtoms + digest.atomCount(), tagsIds ? EphemeralTag.after(tag, digest.tag()) : null, origin);
    }

    /** One bit for a column; some columns of a table with more than 63 share one, so a bit says "perhaps" and its absence "no". */
    static long bit(int columnIndex) {
        return 1L << (columnIndex & 63);
    }

    /** The transaction's id. */
    public UuidAtom id() {
        return id;
    }

    /** The id of the last transaction, up to this, that changed more than ephemeral columns. */
    public UuidAtom lastPersistentId() {
        return lastPersistentId;
    }

    /** The id for clients that monitor ephemeral columns. */
    UuidAtom exactId() {
        return tag == null ? id : tag.apply(lastPersistentId);
    }

    boolean isPersistent() {
        return id.equals(lastPersistentId);
    }

    Provenance provenance() {
        return provenance;
    }

    Changes changes() {
        TableChanges[] tables = new TableChanges[touched.length];
        Arrays.setAll(tables, i -> touched[i].changes());
        return new Changes(List.of(tables));
    }

    /** The segment of the commits that follow, which must all be there. Two threads may both build it. */
    ChangeSegment segment(int transactions) {
        ChangeSegment known = segment;
        if (known == null) {
            known = new ChangeSegment(this, transactions);
            segment = known;
        }
        return known;
    }

    /** Grows by one from commit to commit. */
    public long sequence() {
        return sequence;
    }

    /** Whether ephemeral columns are now as this transaction left them, if nothing changed them since; false when it was read from a file. */
    boolean isLive() {
        return live;
    }

    Touched[] touched() {
        return touched;
    }

    /** The size of all that the commits up to this have removed and added. */
    public long totalBytes() {
        return 2 * retainedBytes + growthBytes - sequence * COMMIT_BYTES;
    }

    /** The sum of {@link ChangeDigest#retainedBytes} up to this commit. */
    long retainedBytes() {
        return retainedBytes;
    }

    /** The sum of {@link ChangeDigest#growthBytes} up to this commit. */
    public long growthBytes() {
        return growthBytes;
    }

    /** How many atoms came or went by all commits up to this. */
    long totalAtoms() {
        return totalAtoms;
    }

    /** The commit after this, or null when this is the last. */
    Commit next() {
        return next;
    }

    void link(Commit following) {
        next = following;
    }

    /** Whether two versions of a row differ in a column, for which the same object means no. */
    static boolean differ(ColumnSchema column, Row before, Row after) {
        return switch (column.index()) {
            case ColumnSchema.UUID_INDEX -> false;
            case ColumnSchema.VERSION_INDEX -> before.versionHigh() != after.versionHigh() || before.versionLow() != after.versionLow();
            default -> after.differsIn(column.index(), before);
        };
    }
}
