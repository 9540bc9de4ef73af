package dev.understudy.pair.protocol;

import dev.understudy.data.value.UuidAtom;
import dev.understudy.serve.role.ServerId;
import java.util.Comparator;

/**
 * A server that might become active.
 *
 * @param lineage which history its log belongs to
 * @param durable up to which index it has everything on disk
 * @param priority which of several equal ones people prefer: a higher number is better
 */
public record Candidate(ServerId id, UuidAtom lineage, long durable, int priority) {
    /** Who is better before anybody was active: there is no lineage to be of. */
    public static final Comparator<Candidate> FIRST = Comparator.comparingLong(Candidate::durable).reversed()
            .thenComparing(Comparator.comparingInt(Candidate::priority).reversed())
            .thenComparing(Candidate::id);

    /**
     * Who is better, best first: who is of the lineage, who has more of it on disk, whom people prefer, whose name comes first. Who may be promoted at all is
     * another question, which the register answers.
     */
    public static Comparator<Candidate> order(UuidAtom lineage) {
        return Comparator.<Candidate, Boolean>comparing(one -> !one.lineage.equals(lineage)).thenComparing(FIRST);
    }

    /** Whether this copy and another one have contents that have nothing to do with each other: records after the schema. */
    public boolean isRivalOf(Candidate other) {
        return !lineage.equals(other.lineage) && durable > 0 && other.durable > 0;
    }
}
