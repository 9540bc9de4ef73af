package dev.understudy.pair.vote;

import dev.understudy.serve.role.Register;
import java.util.List;

/** What is asked of the registers. It takes its place in the log whether it changes something or not, so that its answer has a moment. */
sealed interface RegisterCommand {
    /** What are the registers of these databases? */
    record Ask(List<String> databases) implements RegisterCommand {
        public Ask {
            databases = List.copyOf(databases);
        }
    }

    /** Let a register take this value, if the present one's version is the one before. */
    record Propose(String database, Register next) implements RegisterCommand {}
}
