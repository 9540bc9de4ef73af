package dev.understudy.cluster.file;

import dev.understudy.data.value.UuidAtom;

/**
 * An entry of a member's log, with the state of the database after it. Raft identifies an entry by term and index alone. That fails for a member that ran on an
 * old copy of its file, or whose entries Open vSwitch has renumbered.
 *
 * @param transactions the index of the database's position
 * @param id the id of that position
 */
public record LogMark(long term, long index, long transactions, UuidAtom id) {

    /**
     * Whether this entry of another member cannot belong to the same history as the local log.
     *
     * @param own the local entry with the nearest index
     * @param agreedIndex up to this index, the local log must contain the entry
     */
    public boolean contradicts(LogMark own, long agreedIndex) {
        if (index == own.index) {
            return !equals(own) && (term == own.term || index <= agreedIndex);
        }
        boolean isOutOfOrder = term == own.term && Long.signum(index - own.index) * Long.signum(transactions - own.transactions) < 0;
        return isOutOfOrder || index <= agreedIndex && (index > own.index || term > own.term);
    }
}
