package dev.understudy.cluster.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.JavaUtils;
import org.jetbrains.lincheck.Lincheck;
import org.jetbrains.lincheck.LincheckAssertionError;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Where this package's threads meet Ratis' threads, under Lincheck's scheduler, which tries the interleavings one by one. Ratis' side of each race is a
 * stand-in that takes the locks that Ratis takes.
 */
@Tag("release")
class RacesTest {
    private static final int INTERLEAVINGS = 300;
    /** Lincheck switches threads only at objects that it has seen escape, and it does not look into lambdas. */
    @SuppressWarnings("UnusedVariable")
    private static volatile Object escaped;
    private static final AppendEntriesRequestProto REQUEST = AppendEntriesRequestProto.newBuilder().setLeaderTerm(1).build();
    private static final AppendEntriesReplyProto APPENDED = AppendEntriesReplyProto.newBuilder().setMatchIndex(1).build();
    private static final List<ByteString> PIECES = List.of(ByteString.copyFromUtf8("F"), ByteString.copyFromUtf8("L"));

    /** One member's role, term and log. Its monitor is that of {@link #division}. */
    private static final class Ratis {
        private final RaftLog log = answering(RaftLog.class);
        private final DivisionInfo info = answering(DivisionInfo.class);
        private final RaftServer.Division division = answering(RaftServer.Division.class);
        /** For each entry: the term in which it was appended as the leader; 0 when this member did not lead. */
        private final List<Long> appendedIn = new ArrayList<>();
        private volatile long term = 1;
        private volatile long flushed;
        private volatile boolean leads = true;

        private <T> T answering(Class<T> type) {
            return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> switch (method.getName()) {
                case "equals" -> self == arguments[0];
                case "hashCode" -> 0;
                case "toString" -> type.getSimpleName();
                case "getInfo" -> info;
                case "getRaftLog" -> log;
                case "getCurrentTerm" -> term;
                case "getFlushIndex" -> flushed;
                case "isLeader", "isLeaderReady" -> leads;
                case "getNextIndex" -> appendedIn.size() + 1L;
                case "appendEntry" -> CompletableFuture.completedFuture(appendedIn.add(leads ? term : 0));
                default -> throw new UnsupportedOperationException(method.getName());
            }));
        }

        /** Raises the term, and returns whether a candidate with an empty log gets the vote. */
        boolean vote() {
            synchronized (division) {
                boolean isGranted = flushed == 0;
                term = 2;
                return isGranted;
            }
        }

        void enter(long nextTerm, boolean asLeader) {
            synchronized (division) {
                leads = asLeader;
                term = nextTerm;
            }
        }
    }

    /** @param state what the threads have in common */
    private static void race(List<Object> state, Runnable one, Runnable other) {
        for (Object part : state) {
            escaped = part;
        }
        Thread thread = new Thread(one);
        thread.start();
        other.run();
        try {
            thread.join();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void raceConfirmationWithVote(Predicate<Ratis> confirms) {
        Lincheck.runConcurrentTest(INTERLEAVINGS, () -> {
            Ratis member = new Ratis();
            AtomicBoolean isGranted = new AtomicBoolean();
            AtomicBoolean isConfirmed = new AtomicBoolean();
            race(List.of(member), () -> isGranted.set(member.vote()), () -> {
                member.flushed = 1;
                isConfirmed.set(confirms.test(member));
            });
            assertFalse(isGranted.get() && isConfirmed.get(), "the old leader counts an entry that the new one lacks");
        });
    }

    @Test
    void aConfirmationNeverCrossesAVote() {
        raceConfirmationWithVote(member -> {
            try {
                return APPENDED.equals(MemberResponder.confirmed(member.division, REQUEST, APPENDED));
            } catch (IllegalStateException refused) {
                return false;
            }
        });
    }

    @Test
    void theSchedulerFindsACheckOfTheTermWithoutTheLock() {
        String report = assertThrows(LincheckAssertionError.class, () -> raceConfirmationWithVote(member -> member.term == 1)).getMessage();
        assertTrue(report.contains("the old leader counts an entry"), report);
    }

    @Test
    void anEntryIsAppendedWholeInItsTermOrNotAtAll() {
        Lincheck.runConcurrentTest(INTERLEAVINGS, () -> {
            Ratis member = new Ratis();
            Proposer proposer = new Proposer(member.division, member.log);
            AtomicLong index = new AtomicLong();
            race(List.of(member), () -> {
                member.enter(2, false);
                member.enter(3, true);
            }, () -> index.set(proposer.propose(1, PIECES)));
            assertEquals(index.get() == Member.NOT_TAKEN ? List.of() : List.of(1L, 1L), member.appendedIn);
        });
    }

    @Test
    void aCompactionNeverHidesALaterSnapshotFromTheLeader() {
        SingleFileSnapshotInfo compacted = snapshot(5);
        SingleFileSnapshotInfo received = snapshot(9);
        Lincheck.runConcurrentTest(INTERLEAVINGS, () -> {
            LatestSnapshot latest = new LatestSnapshot();
            AtomicReference<SingleFileSnapshotInfo> onDisk = new AtomicReference<>();
            race(List.of(latest, onDisk), () -> JavaUtils.runAsUnchecked(() -> latest.publish(compacted.getIndex(), () -> {
                onDisk.set(compacted);
                return compacted;
            })), () -> JavaUtils.runAsUnchecked(() -> latest.replace(() -> onDisk.getAndSet(received), onDisk::get)));
            assertSame(received, latest.get());
            assertSame(received, onDisk.get());
        });
    }

    private static SingleFileSnapshotInfo snapshot(long index) {
        return new SingleFileSnapshotInfo(new FileInfo(Path.of("snapshot.1_" + index), null), TermIndex.valueOf(1, index));
    }
}
