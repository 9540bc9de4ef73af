package dev.understudy.cluster.raft;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.util.LifeCycle;

/** The state machine of a member that has Ratis' own log and Ratis' own way to apply it, as the first version does. It joins, and founds nothing. */
final class FirstVersionMachine extends BaseStateMachine {
    private final LogListener listener;
    private final SimpleStateMachineStorage storage = new SimpleStateMachineStorage();
    private final EntryChunks chunks = new EntryChunks();

    FirstVersionMachine(LogListener listener) {
        this.listener = listener;
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId group, RaftStorage files) throws IOException {
        super.initialize(server, group, files);
        storage.init(files);
        getLifeCycle().startAndTransition(this::load, IOException.class);
    }

    private void load() {
        if (storage.loadLatestSnapshot() != null) {
            setLastAppliedTermIndex(storage.getLatestSnapshot().getTermIndex());
        }
    }

    @Override
    public void pause() {
        getLifeCycle().transition(LifeCycle.State.PAUSING);
        getLifeCycle().transition(LifeCycle.State.PAUSED);
    }

    @Override
    public void reinitialize() throws IOException {
        getLifeCycle().startAndTransition(this::load, IOException.class);
    }

    @Override
    public StateMachineStorage getStateMachineStorage() {
        return storage;
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext context) {
        LogEntryProto entry = context.getLogEntry();
        listener.committed(entry.getTerm(), entry.getIndex(), chunks.add(entry.getTerm(), entry.getStateMachineLogEntry().getLogData()));
        updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
        return CompletableFuture.completedFuture(Message.EMPTY);
    }

    @Override
    public void notifyLeaderReady() {
        listener.leads(0);
    }
}
