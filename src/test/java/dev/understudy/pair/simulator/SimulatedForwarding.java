package dev.understudy.pair.simulator;

import dev.understudy.base.memory.MemoryBudget;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.pair.forward.Forwarder;
import dev.understudy.pair.forward.ForwardingCopy;
import dev.understudy.serve.forward.SharedLocks;
import dev.understudy.serve.role.ClientService;
import dev.understudy.serve.role.RoleStatus;
import dev.understudy.serve.role.ServerId;
import dev.understudy.serve.transact.Execution;
import dev.understudy.serve.transact.PendingTransaction;
import dev.understudy.serve.transact.ServedDatabase;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** One life of a server's real {@link Forwarder}, on the simulated writer and network. A transaction's request id is the number of its write. */
final class SimulatedForwarding implements ForwardingCopy {
    private static final int CALL_LIMIT_MS = 1_000;
    private static final long MEMORY_BYTES = 1 << 30;

    private final Story story;
    private final SimulatedServer server;
    private final int life;
    private final Forwarder forwarder;
    private final MemoryBudget budget = MemoryBudget.of(MEMORY_BYTES, MEMORY_BYTES);
    private final Deque<Runnable> tasks = new ArrayDeque<>();
    private final Deque<PendingTransaction> queued = new ArrayDeque<>();
    /** The transactions that wait to be committed, by their numbers. */
    private final Map<Integer, PendingTransaction> executed = new TreeMap<>();
    private Execution.Elsewhere elsewhere;

    SimulatedForwarding(Story story, SimulatedServer server) {
        this.story = story;
        this.server = server;
        this.life = server.incarnation();
        this.forwarder = new Forwarder(this, story.random().nextLong());
        tick();
    }

    boolean isAlive() {
        return server.incarnation() == life;
    }

    private void tick() {
        run(() -> {
            forwarder.review();
            story.in(Forwarder.REVIEW_PERIOD_MS, this::tick);
        });
    }

    void serviceChanged() {
        forwarder.review();
        if (service() instanceof ClientService.Backup) {
            executed.values().forEach(transaction -> transaction.client().outcomeUnknown(transaction));
            executed.clear();
        }
    }

    void released() {
        forwarder.shown();
    }

    void acknowledged(int number, long index) {
        Optional.ofNullable(executed.remove(number)).ifPresent(transaction -> reply(transaction, index));
    }

    private static void reply(PendingTransaction transaction, long index) {
        byte[] text = new JsonWriter().beginArray().value(ForwardingClients.number(transaction)).value(index).endArray().toByteArray();
        transaction.client().answer(transaction, text, 0, text.length);
    }

    private void work() {
        if (isAlive() && server.isPaused()) {
            story.in(RETRY_MS, this::work);
            return;
        }
        while (isAlive() && !tasks.isEmpty()) {
            tasks.poll().run();
        }
        while (isAlive() && !queued.isEmpty() && (elsewhere != null || !(service() instanceof ClientService.Draining))) {
            execute(queued.poll());
        }
    }

    private void execute(PendingTransaction transaction) {
        int number = ForwardingClients.number(transaction);
        if (transaction.client().isGone()) {
            transaction.client().canceled(transaction);
        } else if (elsewhere != null) {
            elsewhere.forward(transaction);
        } else if (server.write(number)) {
            story.forwardingClients().executes(number);
            transaction.setFate(PendingTransaction.Fate.CHANGED);
            executed.put(number, transaction);
        } else {
            reply(transaction, ForwardingClients.REFUSED);
        }
    }

    @Override
    public CompletableFuture<byte[]> ask(String name, byte[] message) {
        SimulatedServer to = story.server(new ServerId(name));
        SimulatedForwarding other = to.forwarding();
        CompletableFuture<byte[]> answer = new CompletableFuture<>();
        story.messages().deliver(server, to, () -> other.run(() -> {
            JsonReader reader = new JsonReader(message);
            reader.beginObject();
            reader.nextMember();
            byte[] text = other.forwarder.answer(id(), reader.name(), reader);
            story.messages().deliver(to, server, () -> answer.complete(text));
        }));
        story.in(isConnected(name) ? CALL_LIMIT_MS : 0, () -> {
            if (!answer.isDone()) {
                answer.completeExceptionally(new IOException("no answer"));
            }
        });
        return answer;
    }

    @Override
    public void run(Runnable action) {
        tasks.add(action);
        story.in(story.random().nextInt(2), this::work);
    }

    @Override
    public void later(Runnable action) {
        story.in(RETRY_MS, () -> run(action));
    }

    @Override
    public void transact(PendingTransaction transaction) {
        queued.add(transaction);
        story.in(story.random().nextInt(RETRY_MS), this::work);
    }

    @Override
    public void transactFirst(List<PendingTransaction> transactions) {
        transactions.reversed().forEach(queued::addFirst);
    }

    @Override
    public void cancel(PendingTransaction transaction) {
        queued.remove(transaction);
    }

    @Override
    public void decideElsewhere(Execution.Elsewhere next) {
        elsewhere = next;
    }

    @Override
    public void reviewed() {
        story.in(0, this::work);
    }

    @Override
    public String id() {
        return server.id().name();
    }

    @Override
    public String origin() {
        return id() + "/" + life;
    }

    @Override
    public long nowMs() {
        return server.localMs();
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
    public RoleStatus status() {
        return server.participant().roleStatus(nowMs());
    }

    @Override
    public ClientService service() {
        return server.service();
    }

    @Override
    public long shown() {
        return server.shown();
    }

    @Override
    public boolean isConnected(String name) {
        return story.network().isConnected(server, story.server(new ServerId(name)));
    }

    @Override
    public SharedLocks.Verdict judge(String origin, long number, String lock) {
        throw new AssertionError("no simulated client asserts a lock");
    }
}
