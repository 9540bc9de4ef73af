package dev.understudy.cluster.raft;

import dev.understudy.net.rpc.Call;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.UnknownFieldSet;
import org.apache.ratis.util.function.CheckedSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a member that may run on an old copy of its storage from deciding an election. Such a member is <em>unproven</em>: it may have forgotten a vote, or
 * entries that only one other member still has. Its vote, also for itself, counts only if all voters agree to the candidate. Then none has a longer log, and
 * none leads in that term.
 * The member is proven again once a {@linkplain LeaderCheck current} leader has refilled its log, or it leads itself.
 *
 * <p>A vote is marked as unproven by a protobuf field that Ratis skips, and the candidate applies the rule. Thread-safe.
 */
final class UnprovenVotes {
    private static final int FIELD = 2_001;
    private static final UnknownFieldSet MARK = UnknownFieldSet.newBuilder().addField(FIELD, UnknownFieldSet.Field.newBuilder().addVarint(1).build()).build();
    private static final int FIRST_CHECK_LIMIT_MS = 300;
    private static final int CHECK_PAUSE_MS = 200;
    private static final Logger LOG = LoggerFactory.getLogger("raft");

    private final Member member;
    private final AtomicBoolean isChecking = new AtomicBoolean();
    private final AtomicBoolean hasChecked = new AtomicBoolean();
    private final MemberStorage storage;
    private final Obstacles obstacles = new Obstacles();
    /** Each voter's answer to the last request, once it is in. Guarded by this object. */
    private final Map<String, Answer> answers = new HashMap<>();

    private enum Verdict { AGREES, REFUSES, SILENT }

    private record Answer(long term, boolean isPreVote, Verdict verdict) {}

    UnprovenVotes(Member member, MemberStorage storage) {
        this.member = member;
        this.storage = storage;
    }

    /** This member's answer to a candidate, marked if need be. */
    RequestVoteReplyProto qualify(RequestVoteReplyProto reply) {
        return storage.isProven() || !reply.getServerReply().getSuccess() ? reply : reply.toBuilder().setUnknownFields(MARK).build();
    }

    /** The answer of a voter without a log. It grants no vote, and has no objection. */
    static RequestVoteReplyProto abstention(RequestVoteRequestProto request) {
        return RequestVoteReplyProto.newBuilder().setServerReply(MemberResponder.success(request.getServerRequest()).setSuccess(false))
                .setUnknownFields(MARK).build();
    }

    /** This member has accepted a leader's request. An entry of the leader's term follows all that earlier leaders have committed. */
    void accepted(AppendEntriesRequestProto request) {
        if (!storage.isProven()) {
            TermIndex last = member.lastEntry();
            if (last != null && last.getTerm() == request.getLeaderTerm() && last.getIndex() >= request.getLeaderCommit()
                    && member.log().getFlushIndex() >= last.getIndex()) {
                check(request.getLeaderTerm());
            }
        }
    }

    /** The leader's answer waits briefly for the first check, so that a member that has caught up is usually proven too. */
    private void check(long term) {
        if (!isChecking.compareAndSet(false, true)) {
            return;
        }
        CompletableFuture<Void> done = new CompletableFuture<>();
        member.transport().threads().execute(() -> {
            try {
                if (new LeaderCheck(member).isCurrent(term)) {
                    storage.saveProven();
                } else {
                    obstacles.failed(member.settings().self(), suspicion(member.settings().self())
                            + ", and too few voters confirm its leader; check that all are running and reachable" + advice());
                    done.complete(null);
                    Thread.sleep(CHECK_PAUSE_MS);
                }
            } catch (IOException | InterruptedException closing) {
                LOG.debug("stopped checking the leader: {}", closing.toString());
            } finally {
                done.complete(null);
                isChecking.set(false);
            }
        });
        if (!hasChecked.getAndSet(true)) {
            done.completeOnTimeout(null, FIRST_CHECK_LIMIT_MS, TimeUnit.MILLISECONDS).join();
        }
    }

    private static String suspicion(String server) {
        return "server " + Member.shortName(server) + " may be running on an old copy of its files";
    }

    private String advice() {
        return member.settings().file() == null ? "; start a voter whose files are lost with an empty vote directory"
                : "; if the suspected file is that server's latest, run there: understudy appctl -t INSTANCE cluster/trust-file "
                        + member.settings().file().header().name();
    }

    /** This member has committed an entry as the leader. */
    void leads() {
        if (!storage.isProven()) {
            storage.saveProven();
        }
    }

    /** Sends a request of this candidate, and returns the answer as Ratis is to count it. May wait for the other voters' answers. */
    RequestVoteReplyProto ask(RequestVoteRequestProto request, CheckedSupplier<RequestVoteReplyProto, IOException> call) throws IOException {
        String voter = request.getServerRequest().getReplyId().toStringUtf8();
        synchronized (this) {
            answers.remove(voter);
        }
        Verdict verdict = Verdict.SILENT;
        RequestVoteReplyProto reply;
        try {
            reply = call.get();
            verdict = reply.getServerReply().getSuccess() || isMarked(reply) ? Verdict.AGREES : Verdict.REFUSES;
        } finally {
            answered(voter, new Answer(request.getCandidateTerm(), request.getPreVote(), verdict));
        }
        if (!reply.getServerReply().getSuccess() || storage.isProven() && !isMarked(reply) || isUnanimous(request, voter)) {
            return reply;
        }
        return reply.toBuilder().setServerReply(reply.getServerReply().toBuilder().setSuccess(false)).build();
    }

    private static boolean isMarked(RequestVoteReplyProto reply) {
        return reply.getUnknownFields().hasField(FIELD);
    }

    private synchronized void answered(String voter, Answer answer) {
        answers.put(voter, answer);
        notifyAll();
    }

    private boolean isUnanimous(RequestVoteRequestProto request, String granting) throws IOException {
        String self = member.settings().self();
        for (RaftPeer voter : member.division().getRaftConf().getAllPeers(RaftPeerRole.FOLLOWER)) {
            String id = Member.id(voter.getId());
            Verdict verdict = id.equals(self) ? Verdict.AGREES : await(id, request);
            if (verdict == Verdict.SILENT) {
                obstacles.failed(self, suspicion(storage.isProven() ? granting : self)
                        + ", so an election needs all voters, but " + Member.shortName(id) + " casts no vote; check that it runs and is reachable" + advice());
            }
            if (verdict != Verdict.AGREES) {
                return false;
            }
        }
        return true;
    }

    /** Ratis asks all voters at once, and interrupts the wait when the election is over. */
    private synchronized Verdict await(String voter, RequestVoteRequestProto request) {
        long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(Call.VOTE.silenceLimitMs());
        try {
            while (true) {
                Answer answer = answers.get(voter);
                long leftNs = endNs - System.nanoTime();
                if (answer != null && answer.term == request.getCandidateTerm() && answer.isPreVote == request.getPreVote()) {
                    return answer.verdict;
                } else if (leftNs <= 0) {
                    return Verdict.SILENT;
                }
                TimeUnit.NANOSECONDS.timedWait(this, leftNs);
            }
        } catch (InterruptedException over) {
            Thread.currentThread().interrupt();
            return Verdict.SILENT;
        }
    }

    /** Why this member's elections fail, or why it stays unproven; or null. */
    String obstacle() {
        return member.leader() == null || !storage.isProven() ? obstacles.all() : null;
    }
}
