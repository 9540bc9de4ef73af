package dev.understudy.serve.transact;

import dev.understudy.base.memory.Account;
import dev.understudy.base.memory.MemoryBudget;
import dev.understudy.base.memory.Use;
import dev.understudy.data.engine.Changes;
import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.Provenance;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.monitor.Audience;
import dev.understudy.data.monitor.ChangeDigest;
import dev.understudy.data.monitor.History;
import dev.understudy.data.monitor.HistorySnapshot;
import dev.understudy.data.monitor.MonitorLimits;
import dev.understudy.data.monitor.Monitors;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.SchemaReader;
import dev.understudy.data.value.UuidAtom;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** One database of the server as its sessions see it: its service model, its history, and who watches it. Any thread may call. */
public final class ServedDatabase implements CommitListener {
    private final String name;
    private final Monitors monitors;
    private final Watchers watchers;
    private final Timings timings = new Timings();
    private final TransactionLog transactionLog;
    private final List<Consumer<Changes>> observers = new CopyOnWriteArrayList<>();
    private final Account account;
    private volatile long dataBytes;
    private volatile ServiceModel model;
    private volatile Runnable beforeCommit = () -> { };
    private volatile Copies.Channel verifier = question -> CompletableFuture.completedFuture(new byte[] {'{', '}'});

    /** @param history the transactions of the recent past */
    public ServedDatabase(DatabaseSchema schema, History history, MemoryBudget budget) {
        this.name = schema.name();
        this.account = budget.open();
        this.monitors = new Monitors(history, MonitorLimits.DEFAULT, budget);
        this.watchers = new Watchers(monitors);
        this.transactionLog = new TransactionLog(schema);
    }

    /**
     * A schema for as long as the real one is not known.
     *
     * @throws dev.understudy.data.schema.OvsdbException when no database can have the name
     */
    public static DatabaseSchema placeFor(String name) {
        JsonWriter text = new JsonWriter();
        text.beginObject().name("name").value(name).name("version").value("0.0.0").name("tables").beginObject().endObject().endObject();
        return SchemaReader.read(text.toByteArray());
    }

    /** Takes the model that tells this of its transactions; called once, before anybody else knows of the database. */
    public void serve(ServiceModel serviceModel) {
        model = serviceModel;
    }

    public String name() {
        return name;
    }

    public DatabaseSchema schema() {
        return model.schema();
    }

    public ServiceModel model() {
        return model;
    }

    public Monitors monitors() {
        return monitors;
    }

    public MemoryBudget budget() {
        return account.budget();
    }

    /** The memory that its rows take. */
    public long dataBytes() {
        return dataBytes;
    }

    /** Charges the budget for the rows and the history. One caller at a time. */
    void charge(long rowBytes) {
        dataBytes = rowBytes;
        account.set(Use.DATA, rowBytes);
        account.set(Use.HISTORY, history().retainedBytes());
        monitors.pinnedHistory().charge();
    }

    /** Returns its memory to the budget, because it is no longer served. */
    void release() {
        account.close();
        monitors.close();
    }

    /** Whether it is no longer served. Background work that still reads a snapshot must hurry then, because other contents may need the memory. */
    public boolean isReleased() {
        return account.isClosed();
    }

    /**
     * Frees the rows for good, and cancels all further transactions. The model must report that it is not available unless its execution
     * {@linkplain Execution#hasContents has contents}. Call on the writer, with nothing half done or held, and end the monitors next.
     *
     * @param empty stands in for the rows
     */
    public void dropContents(Database empty) {
        model.execution().dropContents(empty);
        history().forget();
        release();
    }

    public History history() {
        return monitors.history();
    }

    /** Those who have monitors of it. */
    public List<Watcher> watchers() {
        return watchers.all();
    }

    /** Adds a session, on its loop. Returns the audience that its monitors join. */
    public Audience add(Watcher watcher) {
        return watchers.add(watcher);
    }

    /** As {@link Audience#refreshIds}, on all loops. */
    public void refreshIds() {
        watchers.refreshIds();
    }

    /** Tells somebody no more; on his loop. */
    public void remove(Watcher watcher) {
        watchers.remove(watcher);
    }

    TransactionLog transactionLog() {
        return transactionLog;
    }

    /** Whether it is one of the server's own, whose names clients cannot take. */
    public boolean isReserved() {
        return name.startsWith("_");
    }

    /** Has somebody told of each commit, on the database's writer; for short work only. */
    public void observe(Consumer<Changes> observer) {
        observers.add(observer);
    }

    /** Sets a short action that runs on the writer before clients can see a commit. */
    public void beforeCommit(Runnable action) {
        beforeCommit = action;
    }

    /** Calls on the database's writer with its contents and its place in its history, which belong together. */
    public void withMoment(Consumer<HistorySnapshot> reader, Executor loop) {
        model.withSnapshot(snapshot -> reader.accept(new HistorySnapshot(snapshot, history().head())), loop);
    }

    /** The same for a thread that may wait. Returns null if the writer is busy for longer than the limit, or the contents have been dropped. */
    public HistorySnapshot awaitMoment(long limitMs) {
        CompletableFuture<HistorySnapshot> moment = new CompletableFuture<>();
        withMoment(now -> moment.complete(model.execution().hasContents() ? now : null), null);
        return moment.completeOnTimeout(null, limitMs, TimeUnit.MILLISECONDS).join();
    }

    /** Sets what answers when another server compares its contents with these. */
    public void setVerifier(Copies.Channel answering) {
        verifier = answering;
    }

    public Copies.Channel verifier() {
        return verifier;
    }

    /** Answers a server that compares its contents with these, or copies their history. Does not block. */
    public CompletableFuture<byte[]> answerVerification(byte[] question) {
        return verifier.ask(question);
    }

    /** Numbers of things held in memory, by the names that the control command "memory/show" prints. Waits for the writer, so not for I/O loops. */
    Map<String, Long> memory() {
        Map<String, Long> counts = new HashMap<>(model.memory());
        counts.put("monitors", monitors.watchedSpecCount());
        putPositive(counts, "json-caches", monitors.cachedSpecCount());
        if (!isReserved()) {
            putPositive(counts, "txn-history", history().size());
            putPositive(counts, "txn-history-atoms", history().atomCount());
        }
        return counts;
    }

    private static void putPositive(Map<String, Long> counts, String name, long value) {
        if (value > 0) {
            counts.put(name, value);
        }
    }

    @Override
    public void committed(Journal.Entry entry, Changes changes) {
        beforeCommit.run();
        history().append(entry.id(), changes, entry.persistent(), entry.provenance());
        tell(changes);
    }

    /**
     * The contents have been replaced by others. Called on the writer.
     *
     * @param digest what history must know of the changes
     * @param persistent whether more than ephemeral columns changed
     * @param exact whether no client can know the id with other contents of ephemeral columns
     * @param provenance of a rollback or a net change; null if the changes stand for missed transactions, and are not to be archived
     */
    public void replaced(UuidAtom id, Changes changes, ChangeDigest digest, boolean persistent, boolean exact, Provenance provenance) {
        beforeCommit.run();
        history().append(id, digest, persistent, exact, provenance);
        tell(changes);
        batchEnded();
    }

    private void tell(Changes changes) {
        transactionLog.log(changes);
        for (Consumer<Changes> observer : observers) {
            observer.accept(changes);
        }
    }

    @Override
    public void batchEnded() {
        watchers.changed();
    }

    @Override
    public Timings timings() {
        return timings;
    }
}
