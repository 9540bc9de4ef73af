package dev.understudy.cluster.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.data.value.UuidAtom;
import dev.understudy.net.rpc.Credentials;
import dev.understudy.net.rpc.Grpc;
import dev.understudy.net.rpc.SecretKeys;
import dev.understudy.support.pair.Ports;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.SupportedRpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A cluster of two, of which the other member speaks Ratis' own gRPC, as the first version does. */
@Timeout(120)
class FirstVersionTest {
    private static final Duration LIMIT = Duration.ofSeconds(40);
    private static final UuidAtom CLUSTER = UuidAtom.of(7, 7);
    private static final int TIMER_MS = 5_000;

    @TempDir
    Path directory;

    /** Notes what the log says, and echoes messages. */
    private static final class Listener extends QuietListener {
        private final List<String> told = new CopyOnWriteArrayList<>();

        @Override
        public boolean begin(Path file) throws IOException {
            Files.writeString(file, "the beginning");
            return true;
        }

        @Override
        public void committed(long term, long index, byte[] entry) {
            told.add(new String(entry, StandardCharsets.UTF_8));
        }

        @Override
        public void leads(long term) {
            told.add("leads");
        }

        @Override
        public void failed(String reason) {
            told.add(reason);
        }

        @Override
        public void restored(Path file, long term, long index) {}

        void await(String... all) {
            Waiting.until(LIMIT, () -> told.equals(List.of(all)), told::toString);
        }
    }

    private MemberSettings settings(int number, int port, Credentials credentials) {
        return new MemberSettings(CLUSTER, UuidAtom.of(number, number), "tcp:127.0.0.1:" + port, directory, directory.resolve("member-" + number), false,
                number == 1, TIMER_MS, credentials);
    }

    private static ByteString piece(String text) {
        return EntryChunks.split(text.getBytes(StandardCharsets.UTF_8)).getFirst();
    }

    private static RaftPeer peer(MemberSettings settings) {
        return MemberSet.peers(Map.of(settings.self(), settings.address())).getFirst();
    }

    private static RaftServer start(MemberSettings settings, int port, Parameters parameters, Listener listener) throws IOException {
        RaftProperties properties = RatisSettings.properties(settings, settings.directory());
        RaftConfigKeys.Rpc.setType(properties, SupportedRpcType.GRPC);
        GrpcConfigKeys.setUseEpoll(properties, false);
        GrpcConfigKeys.Server.setHost(properties, "127.0.0.1");
        GrpcConfigKeys.Server.setPort(properties, port);
        RaftPeerId id = RaftPeerId.valueOf(settings.self());
        RaftServer server = RaftServer.newBuilder().setServerId(id).setGroup(RaftGroup.valueOf(settings.group()))
                .setStateMachine(new FirstVersionMachine(listener)).setProperties(properties).setParameters(parameters).build();
        server.start();
        return server;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void eachLeadsTheOther(boolean hasTls) throws Exception {
        Credentials credentials = hasTls ? SecretKeys.of(() -> List.of(new byte[] {1}), "members") : null;
        Parameters parameters = new Parameters();
        if (hasTls) {
            GrpcConfigKeys.TLS.setConf(parameters, Grpc.tls("members", credentials).build());
        }
        int port = Ports.free();
        MemberSettings ours = settings(1, Ports.free(), credentials);
        MemberSettings theirs = settings(2, port, credentials);
        RaftPeer peer = peer(ours);
        Listener here = new Listener();
        Listener there = new Listener();
        try (Member member = new Member(ours, here, Member.NOTHING_TOLD); RaftServer first = start(theirs, port, parameters, there);
                RaftClient client = RaftClient.newBuilder().setProperties(first.getProperties()).setParameters(parameters).setLeaderId(first.getId())
                        .setRaftGroup(RaftGroup.valueOf(ours.group(), peer, peer(theirs))).build()) {
            try (MemberClient search = new MemberClient(ours)) {
                assertEquals(CLUSTER, search.cluster(theirs.address()));
            }
            assertEquals(List.of(ours.group()), client.getGroupManagementApi(peer.getId()).list().getGroupIds());
            here.await("leads");
            member.change(member.members().with(theirs.self(), theirs.address(), true));
            assertNotEquals(Member.NOT_TAKEN, member.propose(member.term(), "one".getBytes(StandardCharsets.UTF_8)));
            there.await("one");

            member.transfer(theirs.self(), LIMIT.toMillis());
            assertTrue(client.io().send(Message.valueOf(piece("two"))).isSuccess());
            here.await("leads", "one", "two");

            assertTrue(client.admin().transferLeadership(peer.getId(), LIMIT.toMillis()).isSuccess());
            here.await("leads", "one", "two", "leads");
            assertNotEquals(Member.NOT_TAKEN, member.propose(member.term(), "three".getBytes(StandardCharsets.UTF_8)));
            there.await("one", "leads", "two", "three");
        }
    }
}
