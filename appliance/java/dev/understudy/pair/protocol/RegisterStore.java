package dev.understudy.pair.protocol;

import dev.understudy.serve.role.Register;
import java.util.function.Consumer;

/**
 * Where the {@link Register} of a database is kept. An answer comes once, on any thread, or never, when the register cannot be reached; it is the
 * register's value at some moment after the question, and for a proposal at some moment after that was accepted or refused.
 */
public interface RegisterStore {
    /** Asks for the value. */
    void read(Consumer<Register> answer);

    /** Asks that the value become {@code next}, if the present one's version is the one before. */
    void propose(Register next, Consumer<Register> answer);

    /** Tells somebody, on any thread, why the register cannot be reached, and null once it can be again; nobody where that need not be explained. */
    default void listen(Consumer<String> trouble) {
    }

    /**
     * Whether {@code next} is a note on {@code current}: the same version with a later held position. A note decides nothing, so a store that accepts one
     * may lose it again.
     */
    static boolean isNote(Register next, Register current) {
        return next.held() != null && next.equals(current.holding(next.held())) && (current.held() == null || next.held().index() > current.held().index());
    }
}
