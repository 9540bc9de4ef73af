package dev.understudy.cluster.host;

import dev.understudy.cluster.file.ClusterFile;
import dev.understudy.cluster.raft.Entry;
import dev.understudy.cluster.raft.Member;
import dev.understudy.cluster.raft.MemberSupervisor;
import dev.understudy.data.schema.OvsdbException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The election timer of a cluster: how it is changed, saved in this server's file, and put to use. Thread-safe. */
final class ElectionTimer {
    /** How long a command waits for a change. */
    private static final int CHANGE_LIMIT_MS = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger("raft");

    private final ClusterFile file;
    private final MemberSupervisor supervisor;
    private final Executor background;
    private volatile Change change;

    /** A timer that this server has proposed, and that is not in use yet. */
    private record Change(long timerMs, CompletableFuture<Void> end) {}

    /** @param background where the file is saved */
    ElectionTimer(ClusterFile file, MemberSupervisor supervisor, Executor background) {
        this.file = file;
        this.supervisor = supervisor;
        this.background = background;
    }

    long ms() {
        return file.electionTimerMs();
    }

    /** The timer that the cluster is about to agree on, in ms; 0 when there is none. */
    long nextMs() {
        Change now = change;
        return now == null ? 0 : now.timerMs;
    }

    /** Proposes another timer, and waits a little for it. */
    void propose(long timerMs) {
        Change proposed = new Change(timerMs, new CompletableFuture<>());
        change = proposed;
        Member member = supervisor.member();
        long term = member == null ? CommitProgress.NO_TERM : member.term();
        if (member == null || member.propose(term, new Entry.ElectionTimer(term, timerMs).encode()) == Member.NOT_TAKEN) {
            endChange();
        }
        proposed.end.copy().completeOnTimeout(null, CHANGE_LIMIT_MS, TimeUnit.MILLISECONDS).join();
    }

    /** The proposed change is in use, or never will be because another term has begun. */
    void endChange() {
        Change ended = change;
        change = null;
        if (ended != null) {
            ended.end.complete(null);
        }
    }

    /** Takes the timer from the leader's answer to a greeting, if that has one. The result completes when the timer is in use. */
    CompletableFuture<Void> learn(byte[] answer) {
        long timerMs = answer.length > 1 ? Long.parseLong(new String(answer, StandardCharsets.US_ASCII)) : ms();
        return timerMs == ms() ? CompletableFuture.completedFuture(null) : set(timerMs);
    }

    /** Uses another timer from now on, and after a restart. If it cannot be saved, the next greeting of the leader brings it again. */
    CompletableFuture<Void> set(long timerMs) {
        return CompletableFuture.runAsync(() -> {
            try {
                file.saveElectionTimer(timerMs);
            } catch (OvsdbException e) {
                LOG.warn("{}: cannot save the new election timer, so this server keeps the old value: {}; check the disk and its free space",
                        file.header().name(), e.getMessage());
            }
            apply();
            endChange();
        }, background);
    }

    /** Has the member go by the saved timer. Call on the background thread. */
    void apply() {
        Member member = supervisor.member();
        if (member != null) {
            member.setElectionTimer(ms());
        }
    }
}
