package dev.understudy.cluster.host;

import dev.understudy.base.memory.MemoryBudget;
import dev.understudy.cluster.raft.FailureTest;
import dev.understudy.cluster.raft.Member;
import dev.understudy.cluster.raft.MemberStatus;
import dev.understudy.cluster.raft.MemberSupervisor;
import dev.understudy.serve.forward.IncomingTransactions;
import dev.understudy.serve.forward.OutgoingTransactions;
import dev.understudy.serve.forward.SharedLocks;
import dev.understudy.serve.transact.ServedDatabase;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Connects forwarding to a cluster's log. The answer to a transaction that changed something is in the log. If it is not there when the next term begins,
 * it never will be, so the transaction can be sent again.
 *
 * @param servesAsLeader thread-safe, unlike {@link CommitProgress#leads}
 * @param status returns null when this server is no member
 */
record ClusterForwarding(ClusterIdentity self, ClusterWriter writer, CommitProgress progress, MemberSupervisor supervisor, SharedLocks locks,
        LeaderPosition position, BooleanSupplier servesAsLeader, Supplier<MemberStatus> status)
        implements SharedLocks.Decider, OutgoingTransactions.Route, IncomingTransactions.Leadership {
    @Override
    public String id() {
        return self.id();
    }

    @Override
    public String origin() {
        return self.origin();
    }

    @Override
    public CompletableFuture<byte[]> ask(String server, byte[] message) {
        Member member = supervisor.member();
        return member == null ? CompletableFuture.failedFuture(new IOException("this server is not running as a cluster member")) : member.ask(server, message);
    }

    @Override
    public void run(Runnable action) {
        writer.run(action);
    }

    @Override
    public void later(Runnable action) {
        writer.later(action);
    }

    @Override
    public long nowMs() {
        return writer.nowMs();
    }

    @Override
    public MemoryBudget budget() {
        return writer.budget();
    }

    @Override
    public ServedDatabase served() {
        return writer.served();
    }

    @Override
    public String otherLeader() {
        String leader = supervisor.leader();
        return id().equals(leader) ? null : leader;
    }

    /** A former leader first waits for the outcome of the transactions that it has executed itself. */
    @Override
    public String leader() {
        return progress.leads() || writer.transactor().gate().isEmpty() ? otherLeader() : null;
    }

    @Override
    public boolean leads() {
        return servesAsLeader.getAsBoolean();
    }

    @Override
    public long term() {
        return progress.term();
    }

    @Override
    public boolean isCurrent() {
        Member member = supervisor.member();
        return member != null && member.term() == term();
    }

    /** Waits for the members that are reachable, or have confirmed an entry of this term. */
    @Override
    public boolean lacksReport(Predicate<String> hasReported) {
        MemberStatus now = status.get();
        return now == null || now.members().stream()
                .anyMatch(member -> (member.isConnected() || member.matchIndex() >= 0) && !member.id().equals(id()) && !hasReported.test(member.id()));
    }

    @Override
    public CompletableFuture<Void> catchUp() {
        return position.reach(0);
    }

    @Override
    public void whenAt(long index, Runnable action) {
        progress.whenAt(index, action);
    }

    @Override
    public void sending() {
        FailureTest.CRASH_BEFORE_SENDING_EXECUTE_COMMAND_REQUEST.strike();
    }

    @Override
    public long leading() {
        return progress.leading();
    }

    @Override
    public long shown() {
        return progress.committed().index();
    }

    @Override
    public boolean logsAnswers() {
        return true;
    }

    @Override
    public boolean awaitsAnswer(String server, long term) {
        Member member = supervisor.member();
        return member != null && progress.leads() && term == progress.leading() && !member.hasRemoved(server, 0);
    }

    @Override
    public SharedLocks.Verdict judge(String origin, long number, String lock) {
        return locks.judge(this, origin, number, lock);
    }

    @Override
    public void hurry(String server) {
        Optional.ofNullable(supervisor.member()).ifPresent(member -> member.hurry(server));
    }

    @Override
    public String label(String member) {
        return Member.shortName(member);
    }
}
