package dev.understudy.raft;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.harness.pair.Waiting;
import dev.understudy.value.UuidAtom;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How a member ends. */
class MemberTest {
    private static final int LIMIT_SECONDS = 30;

    @TempDir
    Path directory;

    /** Fails at the first entry, once the member waits for that to be applied. */
    private static final class FailingListener extends QuietListener {
        final CompletableFuture<Long> term = new CompletableFuture<>();
        final CompletableFuture<Void> applying = new CompletableFuture<>();

        @Override
        public boolean begin(Path file) throws IOException {
            Files.writeString(file, "contents");
            return true;
        }

        @Override
        public void restored(Path file, long entryTerm, long index) {}

        @Override
        public void leads(long newTerm) {
            term.complete(newTerm);
        }

        @Override
        public void committed(long entryTerm, long index, byte[] entry) {
            applying.complete(null);
            Waiting.until("the close waits", () -> Thread.getAllStackTraces().values().stream().anyMatch(FailingListener::waitsForEntries));
            throw new IllegalStateException("does not fit");
        }

        private static boolean waitsForEntries(StackTraceElement[] stack) {
            return Arrays.stream(stack).map(StackTraceElement::getMethodName).toList().containsAll(List.of("stopAndJoin", "join"));
        }

        @Override
        public void failed(String reason) {}
    }

    @Test
    void aCloseEndsThoughAnEntryFailsMeanwhile() throws Exception {
        FailingListener listener = new FailingListener();
        Member member = new Member(new MemberSettings(UuidAtom.of(1, 1), UuidAtom.of(2, 2), "unix:socket", directory, directory.resolve("log"), false, true,
                60_000, null), listener, 0);
        long term = listener.term.get(LIMIT_SECONDS, TimeUnit.SECONDS);
        assertTrue(member.propose(Member.pieces(new Entry.ElectionTimer(term, 2_000)).getFirst()));
        listener.applying.get(LIMIT_SECONDS, TimeUnit.SECONDS);
        CompletableFuture.runAsync(member::close).get(LIMIT_SECONDS, TimeUnit.SECONDS);
    }
}
