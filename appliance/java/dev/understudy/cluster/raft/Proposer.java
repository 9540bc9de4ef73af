package dev.understudy.cluster.raft;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.function.CheckedSupplier;

/**
 * Appends entries to the leader's log. Ratis' way for clients would also keep the request, its answer and a permit for it, and hand each step to another
 * thread. Thread-safe.
 */
final class Proposer {
    private final RaftServer.Division division;
    private final RaftLog log;
    /** In Ratis' format, each entry is a numbered request of some client. */
    private final ByteString client = ClientId.randomId().toByteString();
    private final AtomicInteger transfers = new AtomicInteger();

    Proposer(RaftServer.Division division, RaftLog log) {
        this.division = division;
        this.log = log;
    }

    /**
     * Appends all pieces of an entry, or none. A leader steps down only with the division's lock held. {@link Ballots} covers a change of term without it.
     *
     * @return the index of the last piece, or {@link Member#NOT_TAKEN}
     */
    long propose(long term, List<ByteString> pieces) {
        DivisionInfo info = division.getInfo();
        // A follower may hold the lock while it waits for its disk.
        if (!info.isLeader()) {
            return Member.NOT_TAKEN;
        }
        synchronized (division) {
            if (!info.isLeader() || !info.isLeaderReady() || info.getCurrentTerm() != term || isHandingOver()) {
                return Member.NOT_TAKEN;
            }
            long index = Member.NOT_TAKEN;
            for (ByteString piece : pieces) {
                index = log.getNextIndex();
                log.appendEntry(LogEntryProto.newBuilder().setTerm(term).setIndex(index)
                        .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder().setLogData(piece).setClientId(client).setCallId(index)).build());
            }
            return index;
        }
    }

    /** Takes no entries while a transfer of the lead runs, so that the next leader can catch up. */
    <T> T handingOver(CheckedSupplier<T, IOException> transfer) throws IOException {
        transfers.incrementAndGet();
        try {
            return transfer.get();
        } finally {
            transfers.decrementAndGet();
        }
    }

    boolean isHandingOver() {
        return transfers.get() > 0;
    }
}
