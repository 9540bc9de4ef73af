package dev.understudy.cluster.raft;

import dev.understudy.data.value.UuidAtom;
import dev.understudy.store.record.Position;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * The transactions that this member has executed as the leader and that are not committed yet, on their way into the log. Few entries are on their way at a
 * time; whatever is executed meanwhile goes into the next one together, so that entries grow with the load and each costs the same. Used by one thread.
 */
public final class Proposals {
    /** How many entries are on their way before transactions wait for each other. */
    private static final int UNDERWAY_LIMIT_ENTRIES = 2;

    private final Supplier<Member> member;
    private final Runnable tryLater;
    /** The positions after the entries that are on their way, oldest first. */
    private final ArrayDeque<Position> underway = new ArrayDeque<>();
    /** The last of those, until the log has taken it; else null. */
    private byte[] unsent;
    /** The records for the next entry. */
    private final List<byte[]> records = new ArrayList<>();
    private List<Entry.Reply> replies = new ArrayList<>();
    private long term;
    private UuidAtom before;
    private Position after;

    /**
     * @param member may give null for a moment
     * @param tryLater has {@link #send} called again soon
     */
    public Proposals(Supplier<Member> member, Runnable tryLater) {
        this.member = member;
        this.tryLater = tryLater;
    }

    /** This member leads in a term, and what it executes comes after a position. */
    public void begin(long newTerm, UuidAtom position) {
        clear();
        term = newTerm;
        before = position;
    }

    /** Forgets everything: it will never be committed. */
    public void clear() {
        underway.clear();
        unsent = null;
        records.clear();
        replies = new ArrayList<>();
    }

    /**
     * Adds transactions.
     *
     * @param text their records
     * @param position the position after them
     * @param toOthers what is to be said of them to clients of other members
     */
    public void add(byte[] text, Position position, List<Entry.Reply> toOthers) {
        if (text.length > 0) {
            records.add(text);
        }
        replies.addAll(toOthers);
        after = position;
        send();
    }

    /** Hands over what the log takes. */
    public void send() {
        while (true) {
            Member log = member.get();
            if (unsent != null && (log == null || log.propose(term, unsent) == Member.NOT_TAKEN)) {
                tryLater.run();
                return;
            }
            unsent = null;
            if (records.isEmpty() || underway.size() >= UNDERWAY_LIMIT_ENTRIES) {
                return;
            }
            byte[] text = joinRecords();
            unsent = new Entry.Transactions(term, before, after.id(), replies, text, 0, text.length).encode();
            underway.add(after);
            before = after.id();
            records.clear();
            replies = new ArrayList<>();
        }
    }

    private byte[] joinRecords() {
        if (records.size() == 1) {
            return records.getFirst();
        }
        ByteBuffer all = ByteBuffer.allocate(records.stream().mapToInt(text -> text.length).sum());
        records.forEach(all::put);
        return all.array();
    }

    /** An entry is committed that leads to a position with an id. If it is the oldest of these, that is settled, and its position returned; else null. */
    public Position settle(UuidAtom id) {
        return underway.isEmpty() || !underway.getFirst().id().equals(id) ? null : underway.removeFirst();
    }

    /** Whether nothing is on its way. */
    public boolean isEmpty() {
        return underway.isEmpty() && records.isEmpty();
    }
}
