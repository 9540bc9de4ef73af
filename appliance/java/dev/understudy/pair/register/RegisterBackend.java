package dev.understudy.pair.register;

import dev.understudy.serve.role.Register;
import java.io.IOException;
import java.util.Map;

/** Where the registers are stored. One thread asks at a time. */
public interface RegisterBackend extends AutoCloseable {
    /** A register's current value, or the reason why it is unknown. Exactly one is null. */
    record Answer(Register value, String fault) {}

    /**
     * Applies the proposals that follow the current values, and answers for each database.
     *
     * @param proposals by database; {@link Register#NONE} only reads
     * @throws IOException if there is no answer at all
     */
    Map<String, Answer> ask(Map<String, Register> proposals) throws IOException;

    /** Checks that this server could take over. Returns false if reading the registers is the only way to tell. Thread-safe. */
    default boolean check() throws IOException, InterruptedException {
        return false;
    }

    /** As {@link ProgramRegisters#acceptsNotes}. */
    default boolean acceptsNotes() {
        return false;
    }

    /** Aborts the request in progress. Thread-safe. */
    @Override
    void close();
}
