package dev.understudy.pair.host;

import dev.understudy.net.group.Group;
import dev.understudy.pair.peering.Participation;
import dev.understudy.pair.peering.RequestOutcome;
import dev.understudy.pair.protocol.InitialRole;
import dev.understudy.pair.protocol.RegisterStore;
import dev.understudy.pair.protocol.Timeouts;
import dev.understudy.pair.vote.VoterUpkeep;
import dev.understudy.serve.configuration.AdministrationException;
import dev.understudy.serve.configuration.FailoverMode;
import dev.understudy.serve.configuration.FailoverSettings;
import dev.understudy.serve.role.VoterTrouble;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The registers that several servers ask, where there is such a thing, and what this server does because of them. Any thread may call;
 * nothing waits unless it says so.
 */
interface SharedRegisters extends AutoCloseable {
    /**
     * The registers that the settings name; null where each server keeps its own.
     *
     * @throws AdministrationException when this server cannot vote with such voters
     */
    static SharedRegisters of(FailoverSettings settings, boolean repairsItself, Group group) {
        if (settings.mode() == FailoverMode.VOTE) {
            return VotedFailover.open(settings, repairsItself, group);
        }
        return settings.registerProgram() == null ? null : new ExternalFailover(settings, group);
    }

    /**
     * Begins to answer questions, and returns when they can be; whoever asks earlier is answered then.
     *
     * @throws AdministrationException when they never can
     */
    void takePart();

    /** What a server is when it starts. */
    InitialRole beginning();

    /** How long an active server serves without having heard from the register, and how often that is asked. */
    Timeouts timing();

    /** The register of a database. */
    RegisterStore store(String database);

    /** Why this server's own vote cannot be counted on; null when it can, or it has none. */
    default VoterTrouble trouble() {
        return null;
    }

    /**
     * This server takes part in a database from now on.
     *
     * @param canTakeOver probes whether its disk is healthy enough to replace an active server whose disk is not
     */
    void watch(Participation participation, Supplier<CompletableFuture<Boolean>> canTakeOver);

    /** Checks that this server could change the registers now. Blocks. */
    void probe() throws IOException;

    /** Empty unless voters keep the registers. */
    default Optional<VoterUpkeep> voters() {
        return Optional.empty();
    }

    /** A database is not served any more. */
    void forget(String database);

    /** As {@link dev.understudy.pair.peering.PairAdministration#promote}. */
    CompletableFuture<RequestOutcome> promote(Participation participation, boolean force, String reason);

    @Override
    void close();
}
