package dev.understudy.cluster.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a listener is told of terms, and by which thread. */
class LogDeliveryTest {
    @TempDir
    Path directory;

    private final List<String> told = new ArrayList<>();
    private MemberLog log;
    private LogDelivery delivery;

    private final class Listener extends QuietListener {
        @Override
        public void termBegan(long term, long index) {
            told.add("term " + term);
        }

        @Override
        public void leads(long term) {
            told.add("leads");
        }

        @Override
        public void leadsNoMore() {
            told.add("leads no more");
        }

        @Override
        public boolean begin(Path file) {
            return false;
        }

        @Override
        public void restored(Path file, long term, long index) {}

        @Override
        public void committed(long term, long index, byte[] entry) {}

        @Override
        public void failed(String reason) {}
    }

    private void begin(TermIndex snapshot, Predicate<LogEntryProto> leadsFrom) throws IOException {
        log = MemberLogTest.open(MemberLogTest.prepare(directory), snapshot, Assertions::fail);
        delivery = new LogDelivery(LogKind.DATABASE, log, new Listener(), 0, leadsFrom);
        delivery.restore(directory, snapshot);
    }

    @AfterEach
    void end() throws IOException {
        log.close();
    }

    /** As the thread does that learns of the commit of an entry that names a member. */
    private void commit(long term, String member) {
        long index = log.getNextIndex();
        log.appendEntry(LogEntryProto.newBuilder().setTerm(term).setIndex(index).setConfigurationEntry(RaftConfigurationProto.newBuilder()
                .addPeers(RaftPeerProto.newBuilder().setId(ByteString.copyFromUtf8(member)))).build());
        log.sync(index);
        delivery.promise();
        log.updateCommitIndex(index, term, false);
        delivery.deliver();
    }

    /** As Ratis' updater does. */
    private void pass() {
        delivery.pass(log.get(log.getLastCommittedIndex()).getIndex());
    }

    @Test
    void aTermWaitsForTheUpdaterOnlyWhenItHasOtherMembers() throws IOException {
        begin(SnapshotStore.BEGINNING, first -> first.getTerm() == 2);
        commit(1, "one");
        assertEquals(List.of(), told);
        pass();
        commit(2, "one");
        assertEquals(List.of("term 1", "term 2", "leads"), told);
        pass();
        assertEquals(List.of("term 1", "term 2", "leads"), told);
    }

    @Test
    void aLeadThatEndsWhileItIsToldIsNotTheLastWord() throws IOException {
        begin(SnapshotStore.BEGINNING, first -> !told.contains("leads"));
        commit(1, "one");
        pass();
        assertEquals(List.of("term 1", "leads", "leads no more"), told);
    }

    /** Whoever led in that term would take back transactions that may still be committed, and have them executed again. */
    @Test
    void aChangeOfMembersBehindASnapshotBeginsNoTerm() throws IOException {
        begin(TermIndex.valueOf(3, 10), first -> false);
        commit(3, "one");
        pass();
        commit(4, "one");
        assertEquals(List.of("term 4"), told);
    }
}
