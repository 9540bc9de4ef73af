package dev.understudy.serve.forward;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.base.memory.MemoryBudget;
import dev.understudy.base.memory.Reservation;
import dev.understudy.base.memory.Use;
import dev.understudy.data.json.JsonReader;
import dev.understudy.net.wire.JsonRpcMessage;
import dev.understudy.serve.access.Principal;
import dev.understudy.serve.transact.MessageId;
import dev.understudy.serve.transact.PendingTransaction;
import dev.understudy.serve.transact.ServedDatabase;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A follower and a leader with budgets of their own, on one thread. The test delivers each message and each answer. */
class ForwardingMemoryTest {
    private static final int BUDGET_BYTES = 20 << 20;
    /** Two of these fill the window. */
    private static final int LONG_BYTES = 1 << 20;

    private final Server follower = new Server();
    private final Server leader = new Server();
    private final OutgoingTransactions outgoing = new OutgoingTransactions(follower, follower);
    private final IncomingTransactions incoming = new IncomingTransactions(leader, leader);
    private final Client client = new Client();

    private record Message(byte[] text, CompletableFuture<byte[]> answer) {
        JsonReader value() {
            JsonReader reader = new JsonReader(text);
            reader.beginObject();
            reader.nextMember();
            return reader;
        }
    }

    private void forward(int lengthBytes) {
        byte[] text = ("{\"id\":1,\"method\":\"transact\",\"params\":[\"db\",\"" + "x".repeat(lengthBytes) + "\"]}").getBytes(StandardCharsets.UTF_8);
        JsonRpcMessage request = JsonRpcMessage.parse(text);
        outgoing.forward(new PendingTransaction(client, null, request, new MessageId(text, request.idFrom(), request.idTo()), 0));
    }

    /** Lets both servers do all that they can, except execute. */
    private void deliver() {
        for (int round = 0; round < 20; round++) {
            follower.runTasks();
            leader.runTasks();
            for (Message message; (message = follower.sent.poll()) != null; ) {
                message.answer.complete(ForwardMessage.verdict(incoming.take(message.value())));
            }
            for (Message message; (message = leader.sent.poll()) != null; ) {
                outgoing.answered(message.value());
                message.answer.complete(ForwardMessage.YES);
            }
        }
    }

    private void answerNext(int lengthBytes) {
        PendingTransaction transaction = leader.open.remove();
        byte[] text = ("\"" + "y".repeat(lengthBytes) + "\"").getBytes(StandardCharsets.UTF_8);
        transaction.client().answer(transaction, text, 0, text.length);
    }

    @Test
    void longRequestsWaitUntilTheLeaderHasAnsweredOthers() {
        for (int i = 0; i < 12; i++) {
            forward(LONG_BYTES);
        }
        assertTrue(follower.budget.bytes(Use.WORK) > LONG_BYTES);
        for (int left = 12; left > 0; left--) {
            deliver();
            assertEquals(Math.min(2, left), leader.open.size());
            answerNext(1);
        }
        deliver();
        assertEquals(12, client.answers.size());
        assertEquals(0, follower.budget.usedBytes() + leader.budget.usedBytes());
    }

    @Test
    void aRequestWithoutRoomIsRefusedAndShortOnesPass() {
        try (Reservation _ = follower.budget.reserve("a plan", follower.budget.workRoomBytes())) {
            forward(LONG_BYTES);
            forward(10);
            deliver();
        }
        assertEquals(1, client.answers.size());
        assertTrue(client.answers.getFirst().contains("forwarding the transaction needs at least"), client.answers::toString);
        assertEquals(1, leader.open.size());
    }

    @Test
    void aRequestThatTheLeaderMayHaveIsNeverRefused() {
        forward(LONG_BYTES);
        Message message = follower.sent.remove();
        incoming.take(message.value());
        message.answer.completeExceptionally(new IllegalStateException("the answer is lost"));
        try (Reservation _ = follower.budget.reserve("a plan", follower.budget.workRoomBytes())) {
            deliver();
        }
        assertEquals(List.of(), client.answers);
        assertEquals(1, leader.open.size());
    }

    @Test
    void aLeaderWithoutRoomRefusesALongRequest() {
        leader.budget.open().add(Use.HISTORY, BUDGET_BYTES - LONG_BYTES / 2);
        forward(LONG_BYTES);
        deliver();
        assertEquals(0, leader.open.size());
        assertTrue(client.answers.getFirst().contains("too little memory"), client.answers::toString);
    }

    @Test
    void undeliveredAnswersLeaveLessRoomForOthers() {
        forward(10);
        forward(10);
        deliver();
        PendingTransaction second = leader.open.getLast();
        long limitBytes = second.client().answerLimitBytes(second);
        answerNext((int) limitBytes);
        leader.runTasks();
        assertTrue(second.client().answerLimitBytes(second) < limitBytes);
        deliver();
        assertEquals(limitBytes, second.client().answerLimitBytes(second));
    }

    private static final class Client implements PendingTransaction.Client {
        final List<String> answers = new ArrayList<>();

        @Override
        public boolean holdsLock(String lock) {
            return false;
        }

        @Override
        public Principal principal() {
            return Principal.ADMINISTRATOR;
        }

        @Override
        public void answer(PendingTransaction transaction, byte[] text, int from, int to) {
            answers.add(new String(text, from, to - from, StandardCharsets.UTF_8));
        }

        @Override
        public void canceled(PendingTransaction transaction) {
            throw new AssertionError("canceled");
        }

        @Override
        public void outcomeUnknown(PendingTransaction transaction) {
            throw new AssertionError("outcome unknown");
        }
    }

    private static final class Server implements Endpoint, OutgoingTransactions.Route, IncomingTransactions.Leadership {
        final MemoryBudget budget = new MemoryBudget(BUDGET_BYTES);
        final ArrayDeque<Message> sent = new ArrayDeque<>();
        final ArrayDeque<PendingTransaction> open = new ArrayDeque<>();
        private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();

        void runTasks() {
            for (int count = tasks.size(); count > 0; count--) {
                tasks.remove().run();
            }
        }

        @Override
        public String id() {
            return "id";
        }

        @Override
        public String origin() {
            return "origin";
        }

        @Override
        public CompletableFuture<byte[]> ask(String server, byte[] message) {
            sent.add(new Message(message, new CompletableFuture<>()));
            return sent.getLast().answer;
        }

        @Override
        public void run(Runnable action) {
            tasks.add(action);
        }

        @Override
        public void later(Runnable action) {
            tasks.add(action);
        }

        @Override
        public long nowMs() {
            return 0;
        }

        @Override
        public MemoryBudget budget() {
            return budget;
        }

        @Override
        public ServedDatabase served() {
            return null;
        }

        @Override
        public void transact(PendingTransaction transaction) {
            open.add(transaction);
        }

        @Override
        public String leader() {
            return "leader";
        }

        @Override
        public long term() {
            return 1;
        }

        @Override
        public void whenAt(long index, Runnable action) {
            action.run();
        }

        @Override
        public long leading() {
            return 1;
        }

        @Override
        public long shown() {
            return 0;
        }

        @Override
        public boolean logsAnswers() {
            return false;
        }

        @Override
        public boolean awaitsAnswer(String member, long term) {
            return true;
        }

        @Override
        public SharedLocks.Verdict judge(String origin, long number, String lock) {
            return SharedLocks.Verdict.LOST;
        }
    }
}
