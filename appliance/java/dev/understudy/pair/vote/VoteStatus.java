package dev.understudy.pair.vote;

import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.VoterTrouble;
import java.util.List;
import java.util.Map;

/**
 * What a process knows of the vote, for people.
 *
 * @param state this process's part in it
 * @param leader the name of the voter that leads the others, or null when none is known
 * @param term how many times a leader was sought, as far as this process knows; 0 when it does not vote
 * @param voters all who vote
 * @param registers those of all databases, as far as this voter knows them; empty when this process does not vote
 * @param trouble null when there is none
 */
public record VoteStatus(State state, String leader, long term, List<Voter> voters, Map<String, Register> registers, VoterTrouble trouble) {
    /** A process's part in the vote. */
    public enum State {
        /** It does not vote, and asks those who do. */
        ASKING,
        /** Its directory is empty; it asks the others whether they have decided something already. */
        JOINING,
        /** It leads the voters. */
        LEADING,
        /** It votes, and knows who leads. */
        VOTING,
        /** It votes, and nobody leads: too few voters reach each other. */
        SEEKING,
        /** Its voter has given up, and is started anew. */
        FAILED
    }
}
