package dev.understudy.serve.transact;

import dev.understudy.base.memory.MemoryBudget;
import dev.understudy.cluster.raft.Entry;
import dev.understudy.data.engine.Changes;
import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.Provenance;
import dev.understudy.data.schema.ErrorTag;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.schema.SchemaReader;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.net.wire.JsonRpcMessage;
import dev.understudy.serve.access.Principal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A database on a stage: two tables, time and threads moved by hand, a journal that fails when told to, and everything that is told noted. */
final class Theatre implements AutoCloseable {
    static final String SCHEMA = """
            {"name":"T","version":"1.0.0","tables":{"a":{"isRoot":true,"columns":{"k":{"type":"integer"},"n":{"type":"string"}},"indexes":[["k"]]},
            "b":{"isRoot":true,"columns":{"k":{"type":"integer"}}}}}
            """;

    final FaultyJournal journal = new FaultyJournal();
    final Queue thread = new Queue();
    final Queue readers = new Queue();
    final MemoryBudget budget = new MemoryBudget(1L << 32);
    private final Writer writer;
    private Theatre successor;
    final Timer timer = new Timer();
    /** What was committed, "batch" at the end of a batch, and every answer as "ID ANSWER" or "ID canceled", in order. */
    final List<String> told = new ArrayList<>();
    final Set<String> locks = new HashSet<>();
    final MemoryOnlyModel model;
    long nowMs;
    private Consumer<PendingTransaction> beforeAnswer = transaction -> { };
    private final Map<String, Client> clients = new HashMap<>();
    private int lastId;

    /** Runs what it was given when it is told to. */
    static final class Queue implements Executor {
        final ConcurrentLinkedQueue<Runnable> tasks = new ConcurrentLinkedQueue<>();

        @Override
        public void execute(Runnable task) {
            tasks.add(task);
        }

        void run() {
            for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
                task.run();
            }
        }
    }

    /** Keeps what is to happen later, with the time until then. */
    static final class Timer extends ScheduledThreadPoolExecutor {
        final List<Planned> planned = new ArrayList<>();

        record Planned(Runnable task, long delayMs, ScheduledFuture<?> future) {}

        Timer() {
            super(1, Thread.ofPlatform().daemon().factory());
        }

        @Override
        public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
            ScheduledFuture<?> future = super.schedule(() -> { }, 1, TimeUnit.DAYS);
            planned.add(new Planned(task, unit.toMillis(delay), future));
            return future;
        }

        List<Long> delays() {
            return planned.stream().filter(one -> !one.future().isCancelled()).map(Planned::delayMs).toList();
        }

        void fireAll() {
            List<Planned> due = List.copyOf(planned);
            planned.clear();
            due.stream().filter(one -> !one.future().isCancelled()).forEach(one -> one.task().run());
        }
    }

    /** Fails at chosen flushes, and tells of durability when told to. */
    static final class FaultyJournal implements Journal {
        final List<String> written = new ArrayList<>();
        final List<Consumer<OvsdbException>> waiting = new ArrayList<>();
        private final List<String> appended = new ArrayList<>();
        private int flushesUntilFailure = Integer.MAX_VALUE;
        private int failures;
        boolean failsToAppend;
        /** What the next flush runs out of, or null. */
        Error shortage;
        private int count;

        void failAt(int flush, int times) {
            flushesUntilFailure = flush;
            failures = times;
        }

        @Override
        public Entry append(Changes changes, String comment, String client) {
            if (failsToAppend) {
                throw new IllegalStateException("cannot encode");
            }
            appended.add(comment);
            return new Entry(++count, UuidAtom.of(0, count), true, Provenance.NONE);
        }

        @Override
        public void flush() {
            if (appended.isEmpty()) {
                return;
            }
            if (shortage != null) {
                Error thrown = shortage;
                shortage = null;
                appended.clear();
                throw thrown;
            }
            if (--flushesUntilFailure < 0 && failures-- > 0) {
                appended.clear();
                throw new OvsdbException(ErrorTag.IO_ERROR, "disk full");
            }
            written.addAll(appended);
            appended.clear();
        }

        @Override
        public void whenDurable(Consumer<OvsdbException> callback) {
            waiting.add(callback);
        }
    }

    private final class Client implements PendingTransaction.Client {
        @Override
        public boolean holdsLock(String lock) {
            return locks.contains(lock);
        }

        @Override
        public Principal principal() {
            return Principal.ADMINISTRATOR;
        }

        @Override
        public void answer(PendingTransaction transaction, byte[] text, int from, int to) {
            beforeAnswer.accept(transaction);
            told.add(new String(text, from, to - from, StandardCharsets.UTF_8).replaceAll("[0-9a-f]{8}-[0-9a-f-]{27}", "U")
                    .replaceAll("\\{\"id\":(\\d+),\"result\":(.*),\"error\":null\\}", "$1 $2").replace('"', '\''));
        }

        @Override
        public void answer(PendingTransaction transaction, LongAnswer answer) {
            readers.execute(() -> PendingTransaction.Client.super.answer(transaction, answer));
        }

        @Override
        public void canceled(PendingTransaction transaction) {
            told.add(new String(transaction.id().text(), StandardCharsets.UTF_8) + " canceled");
        }

        @Override
        public void outcomeUnknown(PendingTransaction transaction) {
            told.add(new String(transaction.id().text(), StandardCharsets.UTF_8) + " unknown");
        }
    }

    Theatre(boolean alwaysDurable) {
        this(SCHEMA, alwaysDurable, null);
    }

    Theatre(String schema) {
        this(schema, false, null);
    }

    /** @param before whom this one succeeds, or null */
    private Theatre(String schema, boolean alwaysDurable, Theatre before) {
        writer = before == null ? new Writer(thread, () -> 0) : before.writer;
        Database database = new Database(SchemaReader.read(schema.getBytes(StandardCharsets.UTF_8)), new RandomUuids());
        Timings timings = new Timings();
        CommitListener listener = new CommitListener() {
            @Override
            public void committed(Journal.Entry entry, Changes changes) {
                told.add("commit " + entry.id().low());
            }

            @Override
            public void batchEnded() {
                told.add("batch");
            }

            @Override
            public Timings timings() {
                return timings;
            }
        };
        model = new MemoryOnlyModel(database, journal, listener, false, alwaysDurable,
                new Execution.Means(writer, readers, timer, () -> nowMs, budget));
    }

    /** Has another serve the database instead, as a conversion does, as soon as this is run; then does something with it, before anything else happens. */
    void succeed(Consumer<Theatre> then) {
        model.execution().executeLong(() -> {
            successor = new Theatre(SCHEMA, false, this);
            model.execution().succeedBy(successor.model.execution());
            then.accept(successor);
        });
    }

    Theatre successor() {
        return successor;
    }

    /** Has the client fail while it takes an answer. */
    void failAnswers(Consumer<PendingTransaction> fault) {
        beforeAnswer = fault;
    }

    /** Submits operations, with single quotes for double ones, as a request from an I/O loop that is run by {@link #run}. */
    PendingTransaction submit(String operations) {
        return submit("somebody", operations);
    }

    /** The same from a client with a name. */
    PendingTransaction submit(String client, String operations) {
        int id = ++lastId;
        String text = "{'method':'transact','params':['T'" + (operations.isEmpty() ? "" : ",") + operations + "],'id':" + id + "}";
        JsonRpcMessage request = JsonRpcMessage.parse(text.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
        PendingTransaction transaction = new PendingTransaction(clients.computeIfAbsent(client, name -> new Client()), null, request,
                new MessageId(request.text(), request.idFrom(), request.idTo()), TimeUnit.MILLISECONDS.toNanos(nowMs));
        model.transact(transaction, thread);
        return transaction;
    }

    PendingTransaction insert(int k) {
        return insert("somebody", k);
    }

    PendingTransaction insert(String client, int k) {
        return submit(client, "{'op':'insert','table':'a','row':{'k':" + k + "}},{'op':'comment','comment':'i" + k + "'}");
    }

    /** Runs all that is to be run, and returns what was told. */
    List<String> run() {
        while (!thread.tasks.isEmpty() || !readers.tasks.isEmpty()) {
            thread.run();
            readers.run();
        }
        List<String> taken = List.copyOf(told);
        told.clear();
        return taken;
    }

    /** The keys that the database holds. */
    String keys() {
        submit("{'op':'select','table':'a','where':[],'columns':['k'],'sort':['k']}");
        return run().getLast().replaceAll("[^0-9,]", "").replaceFirst("^" + lastId, "");
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
