package dev.understudy.cluster.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.data.value.UuidAtom;
import dev.understudy.store.record.Pace;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.server.DivisionInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How a member gets its database, and how it ends. */
class MemberTest {
    private static final int LIMIT_SECONDS = 30;
    private static final int DATABASE_BYTES = 5 << 20;

    @TempDir
    Path directory;

    /** Begins a cluster with a database of many parts, or gets that from one. */
    private static class LoadingListener extends QuietListener {
        final CompletableFuture<Long> term = new CompletableFuture<>();
        final CompletableFuture<Long> restoredBytes = new CompletableFuture<>();
        final CompletableFuture<String> failure = new CompletableFuture<>();
        final AtomicInteger toldMembers = new AtomicInteger();
        private final boolean founds;

        LoadingListener(boolean founds) {
            this.founds = founds;
        }

        @Override
        public boolean begin(Path file) throws IOException {
            if (founds) {
                Files.write(file, new byte[DATABASE_BYTES]);
            }
            return founds;
        }

        @Override
        public void restored(Path file, long entryTerm, long index) {
            restoredBytes.complete(file.toFile().length());
        }

        @Override
        public void leads(long newTerm) {
            term.complete(newTerm);
        }

        @Override
        public void committed(long entryTerm, long index, byte[] entry) {}

        @Override
        public void membersChanged(SortedMap<String, String> members) {
            toldMembers.incrementAndGet();
        }

        @Override
        public void failed(String reason) {
            failure.complete(reason);
        }
    }

    /** Fails at the first entry, once the member waits for that to be applied. */
    private static final class FailingListener extends LoadingListener {
        final CompletableFuture<Void> applying = new CompletableFuture<>();

        FailingListener() {
            super(true);
        }

        @Override
        public void committed(long entryTerm, long index, byte[] entry) {
            applying.complete(null);
            Waiting.until("the close waits", () -> isAnyThreadIn("stopAndJoin", "join"));
            throw new IllegalStateException("does not fit");
        }
    }

    private static boolean isAnyThreadIn(String... methods) {
        return Thread.getAllStackTraces().values().stream()
                .anyMatch(stack -> Arrays.stream(stack).map(StackTraceElement::getMethodName).toList().containsAll(List.of(methods)));
    }

    private Member start(int number, LoadingListener listener) throws IOException {
        return new Member(new MemberSettings(UuidAtom.of(1, 1), UuidAtom.of(2, number), "unix:socket" + number, directory, directory.resolve("log" + number),
                false, listener.founds, 60_000, null), listener, Member.NOTHING_TOLD);
    }

    private static void add(Member leader, Member joiner) throws IOException {
        leader.change(leader.members().with(joiner.settings().self(), joiner.settings().address(), true));
    }

    @Test
    void aLeaderThatStepsDownWhileItsStatusIsReadStillListsTheMembers() throws Exception {
        LoadingListener first = new LoadingListener(true);
        try (Member leader = start(1, first); Member joiner = start(2, new LoadingListener(false))) {
            first.term.get(LIMIT_SECONDS, TimeUnit.SECONDS);
            add(leader, joiner);
            DivisionInfo leading = leader.division().getInfo();
            DivisionInfo following = joiner.division().getInfo();
            DivisionInfo steppingDown = (DivisionInfo) Proxy.newProxyInstance(DivisionInfo.class.getClassLoader(), new Class<?>[] {DivisionInfo.class},
                    (proxy, method, arguments) -> method.invoke(method.getName().endsWith("Indices") ? following : leading, arguments));

            List<MemberStatus.Peer> peers = MemberStatus.peers(leader, leader.division(), steppingDown);

            assertEquals(2, peers.size());
            MemberStatus.Peer other = peers.stream().filter(peer -> peer.id().equals(joiner.settings().self())).findAny().orElseThrow();
            assertEquals(-1, other.nextIndex());
            assertEquals(-1, other.matchIndex());
        }
    }

    @Test
    void aNewMemberDoesNotSaveTheMembersForEachPartOfItsDatabase() throws Exception {
        LoadingListener first = new LoadingListener(true);
        LoadingListener second = new LoadingListener(false);
        try (Member founder = start(1, first); Member joiner = start(2, second)) {
            first.term.get(LIMIT_SECONDS, TimeUnit.SECONDS);
            add(founder, joiner);
            assertEquals(DATABASE_BYTES, second.restoredBytes.get(LIMIT_SECONDS, TimeUnit.SECONDS));
            Waiting.until("it knows that it is a member", () -> joiner.members().voters().containsKey(joiner.settings().self()));
            // The two ends of the snapshot, and the three entries of the log that name members.
            assertTrue(second.toldMembers.get() <= 5, "told " + second.toldMembers + " times");
        }
    }

    @Test
    void aNewMemberIsNotSentASnapshotThatIsBeingReplaced() throws Exception {
        LoadingListener first = new LoadingListener(true);
        LoadingListener second = new LoadingListener(false);
        try (Member founder = start(1, first); Member joiner = start(2, second)) {
            long term = first.term.get(LIMIT_SECONDS, TimeUnit.SECONDS);
            FutureTask<Void> adding = new FutureTask<>(() -> {
                add(founder, joiner);
                return null;
            });
            founder.compact(term, founder.log().getLastCommittedIndex(), Pace.full(), file -> {
                Thread.startVirtualThread(adding);
                Waiting.until("the leader waits, or has sent", () -> second.restoredBytes.isDone() || isAnyThreadIn("awaitCompaction"));
                Files.write(file, new byte[DATABASE_BYTES + 1]);
            });
            adding.get(LIMIT_SECONDS, TimeUnit.SECONDS);
            assertEquals(DATABASE_BYTES + 1, second.restoredBytes.get(LIMIT_SECONDS, TimeUnit.SECONDS));
        }
    }

    @Test
    void aLeaderStopsBeforeItStoresAnEntryOfATermThatItHasNotWon() throws Exception {
        LoadingListener first = new LoadingListener(true);
        try (Member founder = start(1, first); Member joiner = start(2, new LoadingListener(false))) {
            long term = first.term.get(LIMIT_SECONDS, TimeUnit.SECONDS);
            add(founder, joiner);
            long index = founder.log().getNextIndex();
            CompletableFuture<Long> nextAtFailure = first.failure.thenApply(reason -> founder.log().getNextIndex());
            founder.log().appendEntry(EntryCodec.whole(term + 1, index, Entry.barrier().encode()));
            assertTrue(first.failure.getNow("").contains("without having won"));
            assertEquals(index, nextAtFailure.get(), "other threads could sync or send the entry");
            assertFalse(founder.log().sync(index));
        }
    }

    @Test
    void transfersToADeadMemberDoNotStayPending() throws Exception {
        LoadingListener first = new LoadingListener(true);
        try (Member founder = start(1, first); Member other = start(2, new LoadingListener(false)); Member dead = start(3, new LoadingListener(false))) {
            first.term.get(LIMIT_SECONDS, TimeUnit.SECONDS);
            add(founder, other);
            add(founder, dead);
            Waiting.until("all have the log", () -> founder.asLeader().holders(founder.committedIndex()).size() == 2);
            dead.disconnect();
            // The fault needs the call to fail before Ratis looks at it.
            for (int attempt = 0; attempt < 100; attempt++) {
                assertThrows(IOException.class, () -> founder.transfer(dead.settings().self(), 1));
            }
            founder.change(founder.members().without(dead.settings().self()));
        }
    }

    @Test
    void aCloseEndsThoughAnEntryFailsMeanwhile() throws Exception {
        FailingListener listener = new FailingListener();
        Member member = start(1, listener);
        long term = listener.term.get(LIMIT_SECONDS, TimeUnit.SECONDS);
        assertNotEquals(Member.NOT_TAKEN, member.propose(term, new Entry.ElectionTimer(term, 2_000).encode()));
        listener.applying.get(LIMIT_SECONDS, TimeUnit.SECONDS);
        CompletableFuture.runAsync(member::close).get(LIMIT_SECONDS, TimeUnit.SECONDS);
    }
}
