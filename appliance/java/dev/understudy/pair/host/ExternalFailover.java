package dev.understudy.pair.host;

import dev.understudy.net.group.GroupView;
import dev.understudy.pair.peering.Participation;
import dev.understudy.pair.peering.RequestOutcome;
import dev.understudy.pair.protocol.Candidate;
import dev.understudy.pair.protocol.InitialRole;
import dev.understudy.pair.protocol.RegisterStore;
import dev.understudy.pair.protocol.Timeouts;
import dev.understudy.pair.register.ProgramRegisters;
import dev.understudy.serve.configuration.FailoverMode;
import dev.understudy.serve.configuration.FailoverSettings;
import dev.understudy.serve.role.CommitPolicy;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.RoleStatus;
import dev.understudy.serve.role.ServerId;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Who is active, where software outside appoints a server ({@link FailoverMode#EXTERNAL}) and a program keeps the registers: refuses an appointment by
 * which something may be lost that another server has. Any thread may call.
 */
final class ExternalFailover implements SharedRegisters {
    /** How long the register may take to answer, or to accept its first value. */
    private static final int ANSWER_LIMIT_SECONDS = 10;

    private final ProgramRegisters registers;
    private final GroupView group;

    ExternalFailover(FailoverSettings settings, GroupView group) {
        this.registers = ProgramRegisters.of(settings.registerProgram(), settings.serverName());
        this.group = group;
    }

    @Override
    public void takePart() {
        // The program is there whenever it is asked.
    }

    @Override
    public InitialRole beginning() {
        return InitialRole.EXTERNAL;
    }

    @Override
    public Timeouts timing() {
        return Timeouts.DEFAULT.withLease(ProgramRegisters.LEASE_MS).withLook(ProgramRegisters.LOOK_MS).withNotes(registers.acceptsNotes());
    }

    @Override
    public RegisterStore store(String database) {
        return registers.store(database);
    }

    @Override
    public void probe() throws IOException {
        registers.check();
    }

    @Override
    public void watch(Participation participation, Supplier<CompletableFuture<Boolean>> canTakeOver) {
        // Whoever appoints watches.
    }

    @Override
    public void forget(String database) {
        registers.forget(database);
    }

    @Override
    public CompletableFuture<RequestOutcome> promote(Participation participation, boolean force, String reason) {
        RoleStatus roleStatus = participation.roleStatus();
        if (force || roleStatus == null || roleStatus.isActive()) {
            return participation.promote(force, reason);
        }
        ReportedCopies told = new ReportedCopies(group, participation.database());
        if (roleStatus.register().version() == 0) {
            return begin(participation, roleStatus, PromotionRanking.obstacleToFirst(ReportedCopies.own(participation.self(), roleStatus), told), reason);
        }
        Candidate better = roleStatus.policy() instanceof CommitPolicy.Async ? better(participation.self(), roleStatus, told) : null;
        if (better != null) {
            return refused(better.id() + " has more records: " + better.durable() + ", while this server has " + roleStatus.durable()
                    + "; promote " + better.id() + " instead");
        }
        return participation.promote(false, reason).thenCompose(outcome -> outcome.done() ? CompletableFuture.completedFuture(outcome)
                : beginAnew(participation, told, reason, outcome));
    }

    /** A promotion was refused: perhaps because the register remembers nothing. */
    private CompletableFuture<RequestOutcome> beginAnew(Participation participation, ReportedCopies told, String reason, RequestOutcome refusal) {
        CompletableFuture<Register> answer = new CompletableFuture<>();
        store(participation.database()).read(answer::complete);
        return answer.completeOnTimeout(null, ANSWER_LIMIT_SECONDS, TimeUnit.SECONDS).thenCompose(current -> {
            RoleStatus roleStatus = participation.roleStatus();
            return current == null || current.version() > 0 || roleStatus == null ? CompletableFuture.completedFuture(refusal)
                    : begin(participation, roleStatus, PromotionRanking.obstacleToNewRegister(participation.self(), roleStatus, told), reason);
        });
    }

    private static CompletableFuture<RequestOutcome> refused(String why) {
        return CompletableFuture.completedFuture(new RequestOutcome(false, "not promoted: " + why));
    }

    /** A server that may be promoted as well and has something that this one lacks, or null. Only with {@code async} something acknowledged can be among it. */
    private static Candidate better(ServerId self, RoleStatus roleStatus, ReportedCopies told) {
        List<Candidate> others = told.backupsWithout(self);
        return others.stream().filter(other -> roleStatus.register().inSync().contains(other.id()) && other.lineage().equals(roleStatus.last().lineage())
                && other.durable() > roleStatus.durable()).min(Candidate.order(roleStatus.last().lineage())).orElse(null);
    }

    /**
     * Gives the register its first value. It takes only one: of two servers that begin, one loses.
     *
     * @param obstacle why this server cannot begin, or null
     */
    private CompletableFuture<RequestOutcome> begin(Participation participation, RoleStatus roleStatus, String obstacle, String reason) {
        if (obstacle != null) {
            return refused(obstacle);
        }
        ServerId self = participation.self();
        Register first = new Register(1, roleStatus.epoch().next(self), new TreeSet<>(Set.of(self)), roleStatus.register().held());
        CompletableFuture<Register> answer = new CompletableFuture<>();
        store(participation.database()).propose(first, answer::complete);
        return answer.completeOnTimeout(null, ANSWER_LIMIT_SECONDS, TimeUnit.SECONDS).thenCompose(current -> {
            if (current == null) {
                return refused("the failover register does not answer; for details, run: understudy check");
            }
            return current.equals(first) ? participation.promote(false, reason) : refused(current.epoch().active() + " was promoted first");
        });
    }

    @Override
    public void close() {
        registers.close();
    }
}
