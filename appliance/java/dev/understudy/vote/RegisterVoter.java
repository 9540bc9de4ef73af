package dev.understudy.vote;

import dev.understudy.disk.PrivateDirectory;
import dev.understudy.failover.Register;
import dev.understudy.raft.RatisClosing;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.util.ExitUtils;
import org.apache.ratis.util.LifeCycle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One voter's part in keeping the registers: a server of Ratis, and what it knows of its state. The methods may be called by any thread. */
final class RegisterVoter implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("vote");

    /** Is there as long as this directory's voter takes part. */
    private static final String MEMBER_FILE = "member";

    private final VoteSettings settings;
    private final RegisterMachine machine;
    private final RaftServer server;

    /**
     * Opens the directory. Begins to vote if that was done before; if not, {@link VoterJoining} has to say whether and how.
     *
     * @throws IOException when the directory cannot be used, or the address
     */
    RegisterVoter(VoteSettings settings, RaftProperties properties, Parameters parameters) throws IOException {
        this.settings = settings;
        this.machine = new RegisterMachine(new DurableVotes(settings));
        // A voter that cannot go on ends, and not the process: that also serves databases.
        ExitUtils.disableSystemExit();
        PrivateDirectory.make(settings.directory());
        boolean isMember = isMember(settings);
        if (!isMember) {
            // Else the log that an unfinished attempt to join leaves would count after the next start.
            Files.deleteIfExists(settings.directory().resolve(MEMBER_FILE));
        }
        sweep(isMember ? "tmp" : "");
        server = RaftServer.newBuilder()
                .setServerId(settings.self())
                .setGroup(isMember ? settings.voters() : null)
                .setStateMachine(machine)
                .setOption(RaftStorage.StartupOption.RECOVER)
                .setProperties(properties)
                .setParameters(parameters)
                .build();
        try {
            server.start();
        } catch (ExitUtils.ExitException e) {
            close();
            throw new IOException(rootMessage(e), e);
        } catch (IOException | RuntimeException e) {
            close();
            throw e;
        }
    }

    private static String rootMessage(Throwable thrown) {
        Throwable root = thrown;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        return root.getMessage();
    }

    /** Whether this directory's voter takes part. What it holds otherwise is left from an attempt to, and worth nothing. */
    static boolean isMember(VoteSettings settings) {
        return Files.exists(settings.directory().resolve(MEMBER_FILE)) && Files.isDirectory(settings.logDirectory());
    }

    /** Says that what is in the directory from now on counts. */
    void remember() throws IOException {
        Path file = settings.directory().resolve(MEMBER_FILE);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            channel.force(true);
        }
        try (FileChannel directory = FileChannel.open(settings.directory())) {
            directory.force(true);
        }
    }

    /** Becomes a member of a group, with an empty log. */
    void take(RaftGroup group) throws IOException {
        RaftClientReply reply = server.groupManagement(GroupManagementRequest.newAdd(ClientId.randomId(), settings.self(), 1, group));
        if (!reply.isSuccess()) {
            throw new IOException(reply.getException());
        }
    }

    /** Removes what attempts to receive a snapshot have left, since Ratis does not; or everything. */
    private void sweep(String part) throws IOException {
        Path left = settings.logDirectory().resolve(part);
        if (Files.isDirectory(left)) {
            try (Stream<Path> files = Files.walk(left)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    if (!file.equals(left) || part.isEmpty()) {
                        Files.delete(file);
                    }
                }
            }
        }
    }

    /** What Ratis says of this voter, or null when it has given up. */
    DivisionInfo info() {
        RaftServer.Division division = division();
        return division != null && division.getInfo().isAlive() && server.getLifeCycleState() == LifeCycle.State.RUNNING ? division.getInfo() : null;
    }

    /** Who leads the voters now, as far as this one knows; or null. */
    RaftPeerId leader() {
        DivisionInfo info = info();
        return info == null ? null : info.getLeaderId();
    }

    boolean leads() {
        DivisionInfo info = info();
        return info != null && info.isLeaderReady();
    }

    /**
     * Has itself elected, now, instead of a leader that is known to be gone, rather than when that has been missed for long enough. What is asked
     * here is what a leader asks of a voter that is to take its place; without the last entries of that leader it is refused.
     */
    void succeed(RaftPeerId gone) throws IOException {
        RaftServer.Division division = server.getDivision(settings.id());
        TermIndex last = division.getRaftLog().getLastEntryTermIndex();
        if (last != null && division.getInfo().isFollower() && gone.equals(division.getInfo().getLeaderId())) {
            server.startLeaderElection(StartLeaderElectionRequestProto.newBuilder()
                    .setServerRequest(ClientProtoUtils.toRaftRpcRequestProtoBuilder(RaftGroupMemberId.valueOf(gone, settings.id()), settings.self()))
                    .setLeaderLastEntry(last.toProto())
                    .build());
        }
    }

    Map<String, Register> registers() {
        return machine.registers();
    }

    /** Asks this voter, without a connection. */
    CompletableFuture<RaftClientReply> submit(RaftClientRequest request) throws IOException {
        return server.submitClientRequestAsync(request);
    }

    RaftServer server() {
        return server;
    }

    @Override
    public void close() {
        RatisClosing.run(() -> {
            try {
                server.close();
            } catch (IOException | RuntimeException e) {
                LOG.warn("while closing the voter: {}", e.getMessage());
            }
        }, division());
    }

    /** Null when this voter is in no group. */
    private RaftServer.Division division() {
        try {
            return server.getDivision(settings.id());
        } catch (IOException | RuntimeException e) {
            return null;
        }
    }
}
