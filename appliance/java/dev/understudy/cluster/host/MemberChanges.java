package dev.understudy.cluster.host;

import dev.understudy.cluster.raft.FailureTest;
import dev.understudy.cluster.raft.MemberSet;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Carries out changes of members while this server leads, one at a time, by the rules of {@link MemberChange}. Thread-safe. */
final class MemberChanges {
    /** How long the members have to show that they can commit. Less than a member waits for the leader's answer. */
    static final int CONFIRM_LIMIT_MS = 2_500;
    private static final Logger LOG = LoggerFactory.getLogger("raft");

    /** What the leader can do. A method throws an {@link IOException} when this server does not lead any more. */
    interface Leader {
        String self();

        MemberSet members() throws IOException;

        /** Appends an entry, and returns who has it on disk once they are enough, or the time is up. */
        Set<String> confirm(Predicate<Set<String>> isEnough) throws IOException;

        /** Whether a member answers at an address right now. */
        boolean reaches(String server, String address) throws IOException;

        /** Returns when the change is committed. */
        void change(MemberSet next) throws IOException;

        /** Hands the lead over in the background, and then asks the next leader for this server's removal. */
        void leave();

        /** Why a server that joins makes no progress; or null. */
        String obstacle(String server);
    }

    private final String database;
    private final Leader leader;
    private final Executor threads;
    /** Those that are not finished. A server that joins asks again and again, through every member. */
    private final Set<MemberChange> open = ConcurrentHashMap.newKeySet();
    /** Ratis refuses a change of members while another is under way, and nobody repeats a kick: so they take turns. */
    private final Lock turn = new ReentrantLock(true);

    /** @param threads runs tasks that block */
    MemberChanges(String database, Leader leader, Executor threads) {
        this.database = database;
        this.leader = leader;
        this.threads = threads;
    }

    /**
     * Begins a change, and answers as {@link ClusterMessage#JOIN} says. A move gets {@link ClusterMessage#YES} only when it has had its turn and the address
     * is committed, so that no earlier move can overtake it.
     */
    CompletableFuture<byte[]> take(MemberChange change) {
        CompletableFuture<byte[]> answer = new CompletableFuture<>();
        boolean isMove = change.message() == ClusterMessage.MOVE;
        if (isMove) {
            answer.completeOnTimeout(ClusterMessage.NO, CONFIRM_LIMIT_MS, TimeUnit.MILLISECONDS);
        }
        threads.execute(() -> {
            try {
                String refusal = open.contains(change) ? leader.obstacle(change.server()) : refusal(change);
                boolean isNew = refusal == null && open.add(change);
                if (refusal != null || !isMove) {
                    answer.complete(refusal == null ? ClusterMessage.YES : refusal.getBytes(StandardCharsets.UTF_8));
                }
                boolean isRecorded = isNew && carryOutInTurn(change);
                answer.complete(isRecorded ? ClusterMessage.YES : ClusterMessage.NO);
            } catch (IOException | IllegalStateException e) {
                String action = switch (change.message()) {
                    case JOIN -> "add the member";
                    case REMOVE -> "remove the member";
                    case LISTEN -> "take the vote from the member";
                    default -> "record the new member address";
                };
                // Once the request has been accepted, only the log can report that it came to nothing.
                LOG.atLevel(answer.complete(ClusterMessage.NO) ? Level.DEBUG : Level.INFO)
                        .log("{}: the request to {} {} failed: {}; repeat it unless \"understudy status\" soon shows the change",
                                database, action, change.address(), e.getMessage());
            }
        });
        return answer;
    }

    /** Whether a change of some kind has been accepted and is not finished. */
    boolean isBusy(Predicate<MemberChange> kind) {
        return open.stream().anyMatch(kind);
    }

    /** Returns true for a move whose address is committed afterwards. */
    private boolean carryOutInTurn(MemberChange change) throws IOException {
        turn.lock();
        try {
            // The changes before it may have left fewer members. One without effect needs no second test entry, which a slow disk would answer too late.
            MemberSet present = leader.members();
            String refusal = change.applyTo(present).equals(present) ? null : refusal(change);
            MemberSet next = change.applyTo(leader.members());
            if (refusal != null) {
                LOG.warn("{}: refused to change the cluster membership: {}; to list the members, run: understudy status", database, refusal);
            } else if (!next.voters().containsKey(leader.self())) {
                leader.leave();
            } else {
                if (change.message() == ClusterMessage.JOIN) {
                    FailureTest.TRANSFER_LEADERSHIP_AFTER_STARTING_TO_ADD.strike();
                }
                leader.change(next);
            }
            return refusal == null && change.message() == ClusterMessage.MOVE && leader.members().isAt(change.server(), change.address());
        } finally {
            open.remove(change);
            turn.unlock();
        }
    }

    private String refusal(MemberChange change) throws IOException {
        MemberSet present = leader.members();
        MemberSet next = change.applyTo(present);
        boolean isMove = change.message() == ClusterMessage.MOVE && next.isAt(change.server(), change.address());
        // A move to the listed address changes nothing, but only a leader with a majority may confirm it.
        if (next.equals(present) && !isMove) {
            return null;
        } else if (change.message() != ClusterMessage.REMOVE && !next.voters().containsKey(leader.self())) {
            return change.address() + " is the leader; first run: understudy switchover " + database;
        }
        Set<String> confirmed = new HashSet<>(leader.confirm(holders -> next.voters().isEmpty() || change.canCommit(present, holders)));
        if (isMove && confirmed.contains(change.server()) && !leader.reaches(change.server(), change.address())) {
            // It has stored the entry at another address, as after a move back.
            confirmed.remove(change.server());
        }
        String refusal = change.refusal(present, confirmed);
        // An earlier change may have ended meanwhile. A member that it removed confirms nothing, and no longer counts.
        return refusal == null || leader.members().equals(present) ? refusal : refusal(change);
    }
}
