package dev.understudy.cluster.host;

import dev.understudy.cluster.raft.AddressChange;
import dev.understudy.cluster.raft.FileConversion;
import dev.understudy.cluster.raft.Member;
import dev.understudy.cluster.raft.MemberSet;
import dev.understudy.cluster.raft.MemberSupervisor;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.net.rpc.Port;
import dev.understudy.serve.configuration.AdministrationException;
import dev.understudy.serve.transact.RandomUuids;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Moves a running member to another address. A member's own file says where it listens, and it announces that to all others. So a move needs no majority,
 * and a mistake can be taken back. The leader records the address once it reaches the member there. Thread-safe.
 */
final class MemberMove {

    private static final int CONFIRM_LIMIT_MS = 15_000;
    private static final int RESTART_LIMIT_SECONDS = 300;
    private static final int LOOK_MS = 50;
    /** A member that does not answer for this long counts as down, and not as restarting at a new address. */
    private static final int SILENCE_LIMIT_MS = 10_000;
    private static final int ANSWER_LIMIT_MS = 2_000;
    private static final int TURN_PAUSE_LIMIT_MS = 500;

    private final ClusterIdentity self;
    private final MemberSupervisor supervisor;
    private final Path runDirectory;
    private final Executor background;
    private final AtomicReference<Request> pending = new AtomicReference<>();
    private volatile boolean isMoving;

    private record Request(String address, CompletableFuture<Void> written) {}

    MemberMove(ClusterIdentity self, MemberSupervisor supervisor, Path runDirectory, Executor background) {
        this.self = self;
        this.supervisor = supervisor;
        this.runDirectory = runDirectory;
        this.background = background;
    }

    /** Where the member listens after its next start. */
    String nextAddress() {
        Request request = pending.get();
        return request == null ? self.address() : request.address;
    }

    /** Returns when the cluster has committed the address; else throws an {@link AdministrationException}. */
    synchronized void move(String address, Runnable handOver) {
        try {
            if (!address.equals(self.address())) {
                check(address);
                awaitTurn();
                check(address); // Another member may have moved there meanwhile.
                handOver.run();
                restartAt(address);
            } else {
                announceAgain();
            }
            awaitCommit(address);
        } finally {
            isMoving = false;
        }
    }

    boolean isMoving() {
        return isMoving;
    }

    /** Members that moved at the same time would lose each other. Each announces its intent before it asks, so at least one of two sees the other's. */
    private void awaitTurn() {
        RandomUuids random = new RandomUuids();
        CompletableFuture<Void> patience = newPatience();
        while (true) {
            // The intent is announced only once the way seems free, so that two members that wait for a third do not hold each other up.
            List<Optional<Boolean>> answers = askOthers();
            if (answers.contains(Optional.of(true))) {
                patience = newPatience();
            } else if (!answers.contains(Optional.<Boolean>empty()) || patience.isDone()) {
                if (isMoving) {
                    return;
                }
                isMoving = true;
                continue;
            }
            isMoving = false;
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(Math.floorMod(random.nextLow(), TURN_PAUSE_LIMIT_MS)));
        }
    }

    private static CompletableFuture<Void> newPatience() {
        return new CompletableFuture<Void>().completeOnTimeout(null, SILENCE_LIMIT_MS, TimeUnit.MILLISECONDS);
    }

    /** Whether each of the other members is moving; empty for one that does not answer. */
    private List<Optional<Boolean>> askOthers() {
        Member member = supervisor.member();
        try {
            return member == null ? List.of(Optional.empty()) : member.status().members().stream().filter(peer -> !peer.id().equals(self.id()))
                    .map(peer -> member.query(peer.id(), ClusterMessage.MOVING.alone()).orTimeout(ANSWER_LIMIT_MS, TimeUnit.MILLISECONDS)
                            .handle((answer, _) -> Optional.ofNullable(answer).map(text -> Arrays.equals(text, ClusterMessage.YES))))
                    .toList().stream().map(CompletableFuture::join).toList();
        } catch (IOException | IllegalStateException restarting) {
            return List.of(Optional.empty());
        }
    }

    /** The leader may list an address that this member's own list never had. */
    private void announceAgain() {
        try {
            self.file().saveMoved(true);
        } catch (OvsdbException e) {
            throw new AdministrationException(e.getMessage(), e);
        }
    }

    private void awaitCommit(String address) {
        for (int waitedMs = 0; waitedMs < CONFIRM_LIMIT_MS && !isCommitted(); waitedMs += LOOK_MS) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(LOOK_MS));
        }
        if (!isCommitted()) {
            throw new AdministrationException("this server has moved to " + address + ", but the cluster has not reached it there; check the network and "
                    + "that all members run this release, or change the address back"
                    + " (to move several at once, stop all members and use \"ovsdb-tool change-cluster-address\")");
        }
    }

    /**
     * Asks the leader to record this member's address, until one has confirmed it. The member's own list proves nothing: it may lag, or the offline command
     * has rewritten it. A copy of the file from before a move announces nothing, so it never draws the cluster back. Does not block.
     *
     * @param leader passes a request to the leader
     */
    void announce(Member member, Function<byte[], CompletableFuture<byte[]>> leader) throws IOException {
        MemberSet listed = member.members();
        if (listed.address(self.id()) == null || listed.isAt(self.id(), self.address()) && !self.file().identity().hasMoved()) {
            return;
        }
        byte[] request = ClusterMessage.MOVE.with(self.id(), self.address());
        // The others know the present leader. If that is this server, a request that comes back shows that they reach it.
        Stream<CompletableFuture<byte[]>> answers = listed.addresses().size() == 1 ? Stream.of(leader.apply(request))
                : Stream.concat(listed.voters().keySet().stream(), listed.listeners().keySet().stream()).filter(other -> !other.equals(self.id()))
                        .map(other -> member.query(other, request));
        answers.forEach(answer -> answer.thenAcceptAsync(text -> answered(member, text), background));
    }

    /** A failure to save is harmless, since the member then announces again. */
    private void answered(Member announcer, byte[] answer) {
        // The file's lock keeps the next move from coming between the check and the save.
        synchronized (self.file()) {
            if (Arrays.equals(answer, ClusterMessage.YES) && supervisor.member() == announcer) {
                self.file().saveMoved(false);
            }
        }
    }

    private void check(String address) {
        try {
            AddressChange.check(self.file().identity(), Map.of(self.file().header().serverId(), address));
            Port.requirePossible(address, self.address(), runDirectory);
        } catch (OvsdbException e) {
            throw new AdministrationException(e.getMessage(), e);
        } catch (IOException e) {
            throw new AdministrationException("cannot listen at " + address + ": " + e.getMessage()
                    + (address.startsWith("unix:") ? "; choose another path" : "; choose a free port on an address of this host"), e);
        }
    }

    private void restartAt(String address) {
        Request request = new Request(address, new CompletableFuture<>());
        pending.set(request);
        supervisor.restartSoon();
        try {
            request.written.orTimeout(RESTART_LIMIT_SECONDS, TimeUnit.SECONDS).join();
        } catch (CompletionException e) {
            throw new AdministrationException("cannot save the new address: " + (e.getCause() instanceof TimeoutException
                    ? "timed out after " + RESTART_LIMIT_SECONDS + " s; check the server's log for the cause"
                    : Member.rootMessage(e) + "; check the disk and its free space"), e);
        } finally {
            pending.set(null);
        }
    }

    /** Opens the file of the stopped member, and writes a requested address into it. */
    void open(FileConversion opening) throws IOException {
        Request request = pending.getAndSet(null);
        try {
            opening.open();
            if (request != null) {
                new AddressChange(self.file(), Map.of(self.file().header().serverId(), request.address)).write();
                request.written.complete(null);
            }
        } catch (IOException | RuntimeException e) {
            Optional.ofNullable(request).ifPresent(failed -> failed.written.completeExceptionally(e));
            throw e;
        }
    }

    private boolean isCommitted() {
        Member member = supervisor.member();
        try {
            return member != null && !self.file().identity().hasMoved() && member.members().isAt(self.id(), self.address())
                    && member.newestMembers() <= member.committedIndex();
        } catch (IOException restarting) {
            return false;
        }
    }
}
