package dev.understudy.store.record;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import dev.understudy.data.value.UuidAtom;

/**
 * How far a database has come: after which record of which history it is. Two positions with equal ids have the same history behind them.
 *
 * @param lineage the history that this belongs to: the id of its first transaction, or of its schema when there is none yet
 * @param index how many records came after the schema's, those that compactions have removed included
 * @param id the hash of all records up to here; what clients know as the transaction id of "monitor_cond_since"
 */
public record Position(@JsonSetter(nulls = Nulls.FAIL) UuidAtom lineage, @JsonSetter(nulls = Nulls.FAIL) long index,
        @JsonSetter(nulls = Nulls.FAIL) UuidAtom id) {
    /** The index and the id, for people. */
    public String text() {
        return index + "/" + id;
    }
}
