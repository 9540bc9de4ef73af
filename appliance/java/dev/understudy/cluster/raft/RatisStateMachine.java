package dev.understudy.cluster.raft;

import dev.understudy.net.rpc.Address;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.MD5FileUtil;

/** Passes on to a {@link LogListener} what Ratis tells of a member, and lends Ratis the snapshots. */
final class RatisStateMachine extends BaseStateMachine {
    private final MemberSettings settings;
    private final LogListener listener;
    private final LogDelivery delivery;
    private final Snapshots snapshots;
    private final ElectionHistory elections;
    private volatile RaftServer.Division division;

    RatisStateMachine(MemberSettings settings, LogListener listener, LogDelivery delivery, Snapshots snapshots, ElectionHistory elections) {
        this.settings = settings;
        this.listener = listener;
        this.delivery = delivery;
        this.snapshots = snapshots;
        this.elections = elections;
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId groupId, RaftStorage raftStorage) throws IOException {
        // Ratis pauses a machine only when it runs.
        getLifeCycle().startAndTransition(() -> {
            super.initialize(server, groupId, raftStorage);
            division = server.getDivision(groupId);
            snapshots.open(raftStorage, listener);
            if (snapshots.latest() != null) {
                restore(snapshots.latest());
            }
        }, IOException.class);
    }

    /** Called when a snapshot was received and before it is put in its place. */
    @Override
    public void pause() {
        if (getLifeCycleState() != LifeCycle.State.RUNNING) {
            throw new IllegalStateException("the previous snapshot is still being loaded");
        }
        try {
            snapshots.accept();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        getLifeCycle().transition(LifeCycle.State.PAUSING);
        getLifeCycle().transition(LifeCycle.State.PAUSED);
    }

    /** Does not throw: an updater that fails while the member closes would keep it from closing. */
    @Override
    public void reinitialize() {
        try {
            restore(snapshots.reload());
        } catch (IOException | RuntimeException e) {
            delivery.end();
            listener.failed("cannot load the snapshot received from the leader: " + e.getMessage());
        }
        if (getLifeCycleState() == LifeCycle.State.PAUSED) {
            getLifeCycle().transition(LifeCycle.State.STARTING);
            getLifeCycle().transition(LifeCycle.State.RUNNING);
        }
    }

    private void restore(SingleFileSnapshotInfo snapshot) throws IOException {
        if (snapshot.hasMd5()) {
            MD5FileUtil.verifySavedMD5(snapshot.getFile().getPath().toFile(), snapshot.getFile().getFileDigest());
        }
        delivery.restore(snapshot.getFile().getPath(), snapshot.getTermIndex());
        setLastAppliedTermIndex(snapshot.getTermIndex());
    }

    @Override
    public StateMachineStorage getStateMachineStorage() {
        return snapshots.storage();
    }

    @Override
    public SnapshotInfo getLatestSnapshot() {
        return snapshots.latest();
    }

    /** Called for each entry that is committed, since Ratis sees none with data. */
    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        delivery.pass(index);
        setLastAppliedTermIndex(new LogPlace(term, index));
    }

    @Override
    public void notifyNotLeader(Collection<TransactionContext> pending) {
        listener.leadsNoMore();
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
        elections.leaderChanged(leader, division);
        listener.leaderChanged();
    }

    @Override
    public void notifyConfigurationChanged(long entryTerm, long index, RaftConfigurationProto configuration) {
        SortedMap<String, String> members = new TreeMap<>();
        Stream.concat(configuration.getPeersList().stream(), configuration.getListenersList().stream())
                .forEach(peer -> members.put(peer.getId().toStringUtf8(), MemberSet.addressOf(peer, new Address(settings.address()))));
        listener.membersChanged(members);
    }

    @Override
    public void notifyServerShutdown(RoleInfoProto role, boolean all) {
        if (!all) {
            listener.needsRestart();
        }
    }
}
