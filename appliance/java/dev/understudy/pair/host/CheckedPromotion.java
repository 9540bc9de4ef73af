package dev.understudy.pair.host;

import dev.understudy.pair.peering.Participation;
import dev.understudy.pair.peering.RequestOutcome;
import dev.understudy.pair.vote.VoterUpkeep;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.RoleStatus;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * A promotion that an operator forces, or requests of a server that takes itself for active. Both first make sure that the shared register answers.
 * Otherwise the command could report success while writes stay blocked, or fail and still take effect hours later.
 */
record CheckedPromotion(SharedRegisters registers, Participation participation, boolean force, Supplier<CompletableFuture<RequestOutcome>> promotion) {
    private static final int READ_LIMIT_MS = 1_000;
    private static final int WAIT_LIMIT_MS = 12_000;

    CompletableFuture<RequestOutcome> start() {
        return CompletableFuture.supplyAsync(this::run, task -> Thread.ofPlatform().daemon().name("promotion").start(task));
    }

    private RequestOutcome run() {
        long startNs = System.nanoTime();
        CompletableFuture<Register> answer = new CompletableFuture<>();
        Optional<VoterUpkeep> voters = registers.voters().filter(_ -> force);
        String detail = "";
        Register current;
        while ((current = read(answer)) == null) {
            if (System.nanoTime() - startNs > TimeUnit.MILLISECONDS.toNanos(WAIT_LIMIT_MS)) {
                return new RequestOutcome(false, "not promoted: the failover register does not answer"
                        + (detail.isEmpty() ? "; for details, run: understudy check" : detail));
            }
            try {
                detail = "";
                if (voters.isPresent() && voters.get().recover()) {
                    voters = Optional.empty();
                }
            } catch (IOException e) {
                detail = ", because " + e.getMessage();
            }
        }
        RoleStatus status = participation.roleStatus();
        if (status.isActive() && !current.epoch().active().equals(participation.self())) {
            if (!force) {
                return new RequestOutcome(false, "not promoted: the failover register does not name this server as active; for details, run: understudy check");
            }
            participation.demote().join();
        }
        return promotion.get().join();
    }

    /** Null if no question has been answered so far. */
    private Register read(CompletableFuture<Register> answer) {
        registers.store(participation.database()).read(answer::complete);
        return answer.copy().completeOnTimeout(null, READ_LIMIT_MS, TimeUnit.MILLISECONDS).join();
    }
}
