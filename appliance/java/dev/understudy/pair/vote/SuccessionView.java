package dev.understudy.pair.vote;

import dev.understudy.pair.protocol.Candidate;
import dev.understudy.serve.role.Register;
import java.util.List;
import java.util.Set;

/**
 * What a server sees of a database and of those who hold copies, when it thinks about whether its own copy is to be promoted.
 *
 * @param own this server's copy
 * @param state what its part is
 * @param register the last value of the register that it knows of
 * @param active what is to be seen of the server that the register names as active
 * @param missing the members that cannot reach that server, of this one and those that it hears
 * @param others the other servers that are there and may become active, without the one that the register names as active
 * @param isComplete whether every member of the group is there and has said what it holds
 */
public record SuccessionView(Candidate own, State state, Register register, Active active, Set<String> missing, List<Candidate> others,
        boolean isComplete) {
    public SuccessionView {
        others = List.copyOf(others);
    }

    /** What part a server has. */
    public enum State {
        /** A backup whose copy is in order. */
        READY,
        /** A replica, a broken copy, one that is being replaced: not to be promoted. */
        UNFIT,
        /** On the way from backup to active. */
        PROMOTING,
        /** The active server. */
        ACTIVE
    }

    /** What is to be seen of the active server. */
    public enum Active {
        /** It is there, and says that it is active or about to be. */
        PRESENT,
        /** It is there, and says that it is not active. */
        RESIGNED,
        /** It is there, and reports that it cannot do its work, as with a stalled disk. The disk here is healthy. */
        UNFIT,
        /** Nothing is heard of it. */
        SILENT,
        /** Its connections were closed, and its process does not accept another: it has ended. */
        GONE
    }
}
