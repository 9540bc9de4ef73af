package dev.understudy.cluster.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.data.value.UuidAtom;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.RaftGroupId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What becomes of messages to a member that does not answer. */
@Timeout(60)
class MemberMessagesTest {
    @Test
    void whenTooMuchWaitsForAMemberThatIsGivenUp() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            String target = "127.0.0.1:" + silent.getLocalPort();
            MemberSettings settings = new MemberSettings(UuidAtom.ZERO, UuidAtom.of(1, 1), "tcp:" + target, Path.of("."), Path.of("."), false, false, 1_000,
                    null);
            try (RatisTransport transport = new RatisTransport(settings, null, null)) {
                transport.heard(target, settings.address());
                MemberMessages messages = new MemberMessages(RaftGroupId.randomId(), transport);
                messages.setThreshold(new BacklogThreshold(BacklogThreshold.MIN_MESSAGES, 0));
                List<CompletableFuture<byte[]>> answers = new ArrayList<>();
                while (answers.size() < BacklogThreshold.MIN_MESSAGES) {
                    answers.add(messages.ask(target, 1, new byte[1]));
                }
                messages.ask(target, 1, new byte[1]);
                assertEquals("send backlog limit exceeded for " + target, failureOf(answers.getLast()).getMessage());
                assertInstanceOf(SocketTimeoutException.class, failureOf(messages.ask(target, 1, new byte[1])), "was given up for what came before it");
                assertInstanceOf(SocketTimeoutException.class, failureOf(answers.getFirst()));
            }
        }
    }

    private static Throwable failureOf(CompletableFuture<byte[]> answer) {
        return answer.handle((bytes, thrown) -> thrown).join();
    }

    @Test
    void aFewMessagesMayAlwaysWait() {
        assertFalse(new BacklogThreshold(1_000, 10).isExceeded(BacklogThreshold.MIN_MESSAGES, 1_000));
        assertTrue(new BacklogThreshold(1_000, 10).isExceeded(BacklogThreshold.MIN_MESSAGES + 1, 11));
        assertTrue(new BacklogThreshold(100, 10).isExceeded(101, 0));
    }
}
