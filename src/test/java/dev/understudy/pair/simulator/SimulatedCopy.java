package dev.understudy.pair.simulator;

import dev.understudy.data.engine.Database;
import dev.understudy.data.monitor.HistorySnapshot;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.SchemaReader;
import dev.understudy.pair.protocol.Effect;
import dev.understudy.pair.protocol.LocalCopy;
import dev.understudy.pair.protocol.PersistentFacts;
import dev.understudy.pair.protocol.RecordLog;
import dev.understudy.pair.protocol.RegisterStore;
import dev.understudy.serve.role.ClientService;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.Register;
import dev.understudy.store.record.LogEntry;
import dev.understudy.store.record.Position;
import dev.understudy.store.storage.Spool;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Turns the calls of a real participation back into effects, which the simulated server carries out as in any other story. */
final class SimulatedCopy implements LocalCopy, RegisterStore {
    static final DatabaseSchema SCHEMA = SchemaReader.read("""
            {"name": "D", "version": "1.0.0", "tables": {"T": {"columns": {"n": {"type": "integer"}}}}}""".getBytes(StandardCharsets.UTF_8));

    private final SimulatedServer server;
    private final Consumer<Effect> effects;

    SimulatedCopy(SimulatedServer server, Consumer<Effect> effects) {
        this.server = server;
        this.effects = effects;
    }

    @Override
    public RecordLog log() {
        return server.log();
    }

    @Override
    public void advanceLog() {
        // The simulated log is always current.
    }

    @Override
    public void append(List<? extends LogEntry> entries) {
        effects.accept(new Effect.Append(entries));
    }

    @Override
    public void appendFork(Epoch epoch, Position parent, String reason) {
        effects.accept(new Effect.AppendFork(epoch, parent, reason));
    }

    @Override
    public void cut(Position end, boolean losesWrites) {
        effects.accept(new Effect.Cut(end, losesWrites));
    }

    @Override
    public void install(Position at, Contents contents, boolean losesWrites) {
        effects.accept(new Effect.Install(at, "contents", losesWrites));
    }

    @Override
    public Spool newSpool() {
        return new Spool(Path.of(System.getProperty("java.io.tmpdir"), "copy-" + ProcessHandle.current().pid()));
    }

    @Override
    public void withReleased(BiConsumer<Position, HistorySnapshot> reader) {
        reader.accept(server.released(), new HistorySnapshot(new Database(SCHEMA, () -> 0).snapshot(), null));
    }

    @Override
    public void release(long index) {
        effects.accept(new Effect.Release(index));
    }

    @Override
    public void serve(ClientService service) {
        effects.accept(new Effect.Serve(service));
    }

    @Override
    public void settle(Runnable then) {
        then.run();
    }

    @Override
    public boolean hasRecovered() {
        return false;
    }

    @Override
    public String stall() {
        return null;
    }

    @Override
    public void heardOf(Epoch epoch) {
        // A simulated disk fails, but never stalls.
    }

    @Override
    public void save(PersistentFacts facts) {
        effects.accept(new Effect.SaveFacts(facts));
    }

    /** The server reports the answer as an event. */
    @Override
    public void read(Consumer<Register> answer) {
        effects.accept(new Effect.ReadRegister());
    }

    @Override
    public void propose(Register next, Consumer<Register> answer) {
        effects.accept(new Effect.Propose(next));
    }
}
