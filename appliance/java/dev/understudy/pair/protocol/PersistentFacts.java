package dev.understudy.pair.protocol;

import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.ServerId;
import dev.understudy.store.record.Position;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * What a server remembers beside its log. It must be on disk before the next effect is carried out.
 *
 * @param seen the latest epoch that this server knows of
 * @param register the last value of the register that this server knows of
 * @param begun the last epoch of its own whose fork is on its disk
 * @param members everybody who was ever active or in sync, as far as this server knows
 * @param committed a position up to which everything is committed and on the disk of this server, perhaps not the newest; null when none is known
 * @param committedIn the latest epoch whose active server has said so of that position; what that one lacks later it has lost
 * @param lives how many times the server has started
 * @param demoted whether somebody ended the epoch of this server's own that it has seen last: then it does not go on with it by itself
 * @param hasLost whether the log lacks something that it once had, and has not caught up with an active server since
 * @param reached the remotes at which this server has found the one that it was told to follow last
 * @param ancestry who wrote which part of the log
 */
public record PersistentFacts(Epoch seen, Register register, Epoch begun, SortedSet<ServerId> members, Position committed, Epoch committedIn, int lives,
        boolean demoted, boolean hasLost, SortedSet<String> reached, Ancestry ancestry) {
    /** What a new server knows. */
    public static final PersistentFacts NONE = new PersistentFacts(Epoch.NONE, Register.NONE, Epoch.NONE, Collections.emptySortedSet(), null, Epoch.NONE, 0,
            false, false);

    /** The same of a server that has not found the one that it is to follow. */
    public PersistentFacts(Epoch seen, Register register, Epoch begun, SortedSet<ServerId> members, Position committed, Epoch committedIn, int lives,
            boolean demoted, boolean hasLost) {
        this(seen, register, begun, members, committed, committedIn, lives, demoted, hasLost, Collections.emptySortedSet(), Ancestry.NONE);
    }

    public PersistentFacts {
        members = Collections.unmodifiableSortedSet(new TreeSet<>(members));
        reached = Collections.unmodifiableSortedSet(new TreeSet<>(reached));
    }

    /** What is known of a server whose readers have been shown everything up to a position, and that never had to do with others. */
    public static PersistentFacts alone(Position shown) {
        return NONE.withCommitted(shown);
    }

    /** The same of a server that knows of an epoch. */
    public PersistentFacts withSeen(Epoch epoch) {
        return new PersistentFacts(epoch, register, begun, members, committed, committedIn, lives, demoted, hasLost, reached, ancestry);
    }

    /** The same with another position up to which everything is committed. */
    public PersistentFacts withCommitted(Position position) {
        return new PersistentFacts(seen, register, begun, members, position, committedIn, lives, demoted, hasLost, reached, ancestry);
    }

    /** The same with another position up to which everything is committed, as the active server of an epoch has said. */
    PersistentFacts withCommitted(Position position, Epoch in) {
        return new PersistentFacts(seen, register, begun, members, position, in, lives, demoted, hasLost, reached, ancestry);
    }

    /** Whether this is the same as what was known before, or only that more is committed. */
    public boolean isSameButForMoreCommitted(PersistentFacts before) {
        return committedIndex() >= before.committedIndex()
                && withCommitted(before.committed, before.committedIn).equals(before);
    }

    /** The same of a server that has found the one that it is to follow. */
    PersistentFacts withReached(SortedSet<String> remotes) {
        return new PersistentFacts(seen, register, begun, members, committed, committedIn, lives, demoted, hasLost, remotes, ancestry);
    }

    PersistentFacts withAncestry(Ancestry next) {
        return new PersistentFacts(seen, register, begun, members, committed, committedIn, lives, demoted, hasLost, reached, next);
    }

    PersistentFacts withMembers(SortedSet<ServerId> servers) {
        return new PersistentFacts(seen, register, begun, servers, committed, committedIn, lives, demoted, hasLost, reached, ancestry);
    }

    /** The same of a server that was demoted, or was not. */
    public PersistentFacts withDemotion(boolean isDemoted) {
        return new PersistentFacts(seen, register, begun, members, committed, committedIn, lives, isDemoted, hasLost, reached, ancestry);
    }

    /** The index up to which everything is committed, as far as is known. */
    public long committedIndex() {
        return committed == null ? 0 : committed.index();
    }

    /** The same of a log that lacks something that it once had, or does not any more. */
    public PersistentFacts withLoss(boolean isLost) {
        return new PersistentFacts(seen, register, begun, members, committed, committedIn, lives, demoted, isLost, reached, ancestry);
    }
}
