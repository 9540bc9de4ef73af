package dev.understudy.pair.protocol;

import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.Register;
import dev.understudy.store.record.LogEntry;
import dev.understudy.store.record.Position;
import java.util.List;

/** What servers say to each other about a database. Between two servers messages arrive in order, or the connection ends. */
public sealed interface Message {
    /** The latest epoch that the sender knows of; who knows of a later one refuses the message and answers {@link Superseded}. */
    Epoch epoch();

    /**
     * A follower asks where the two logs part.
     *
     * @param question its number, so that a late answer is not taken for that to another question
     * @param probes positions of its log, ascending
     * @param replica whether it is only read from; a server that is not active answers replicas alone
     * @param told up to where the active server of this epoch has told it that everything is committed, or on disk: what that one lacks of it, it has
     *     lost; null when nothing is known
     * @param isPromoting whether the sender wants to become active. A standby asks the last active server to resign; that server asks a standby to confirm
     */
    record Follow(Epoch epoch, long question, List<Position> probes, boolean replica, Position told, boolean isPromoting) implements Message {
        public Follow(Epoch epoch, long question, List<Position> probes, boolean replica, Position told) {
            this(epoch, question, probes, replica, told, false);
        }

        Follow forPromotion(boolean asReplica) {
            return new Follow(epoch, question, probes, asReplica, told, true);
        }
    }

    /**
     * The answer.
     *
     * @param position the last of the probes that the source's log has too, or null when it has none
     * @param behind whether the source is not active and knows nothing after that position to be committed: what the follower has beyond may be right
     * @param branches the source's {@link Ancestry}
     */
    record Common(Epoch epoch, long question, Position position, boolean behind, List<Ancestry.Branch> branches) implements Message {}

    /**
     * A follower whose log ends at a position of the source's asks for what comes after.
     *
     * @param replica whether it is only read from, and so never counts as in sync
     */
    record Start(Epoch epoch, boolean replica, Position from) implements Message {}

    /** A follower that has nothing in common with the source asks for a copy of the database. */
    record Copy(Epoch epoch, boolean replica) implements Message {}

    /** The answer: the database as it was at a position. What it consists of is the business of whoever carries it. */
    record Contents(Epoch epoch, Position at, Object contents) implements Message {}

    /**
     * Records, as they are in the source's log.
     *
     * @param before the position before the first
     * @param committed an index up to which everything is committed
     */
    record Records(Epoch epoch, Position before, List<? extends LogEntry> entries, long committed) implements Message {}

    /** A follower has everything up to a position on disk. */
    record Held(Epoch epoch, Position upTo) implements Message {}

    /**
     * Everything up to an index is committed. Also says that the source lives, and is answered by {@link Held}.
     *
     * @param isSure whether that is so in this very epoch, and was all: a server that was cut off from it may have more, or something else, and an active
     *               server that has started again may have acknowledged more than it remembers
     */
    record Committed(Epoch epoch, long index, boolean isSure, Register register) implements Message {}

    /** The source does not send records to a follower that believes it does: it may begin again with {@link Follow}. */
    record AskAgain(Epoch epoch) implements Message {}

    /**
     * The active server hands over: the register already says so.
     *
     * @param register its value, with the receiver as active
     * @param end where the epoch before ended; the receiver has everything up to there
     */
    record HandOver(Epoch epoch, Register register, Position end) implements Message {}

    /**
     * The last active server acknowledges nothing more until the receiver asks to follow again. See {@link Resignations}.
     *
     * @param question the number of the receiver's latest {@link Follow}
     * @param end the last record that the sender may have acknowledged
     */
    record Resigned(Epoch epoch, long question, Register register, Position end) implements Message {}

    /** The answer to a message of an earlier epoch. */
    record Superseded(Epoch epoch) implements Message {}
}
