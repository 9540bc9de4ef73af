package dev.understudy.pair.simulator;

import dev.understudy.net.tls.ServerProof;
import dev.understudy.net.wire.CloseReason;
import dev.understudy.net.wire.JsonRpcMessage;
import dev.understudy.pair.peering.PeerChannel;
import dev.understudy.pair.peering.PeerLink;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** TCP for {@link Wiring#PEERING}. Two servers may have several connections, and one stays half open when a host loses power. */
final class SimulatedSockets implements Network {
    private static final int DELAY_LIMIT_MS = 20;
    private static final int RETRANSMIT_MS = 100;
    /** Within this time an inactivity probe ends a connection whose other end cannot be heard. */
    private static final int PROBE_LIMIT_MS = 5_000;
    /** A challenge differs between two runs of a story. */
    private static final String RANDOM_TEXT = "[0-9a-f]{64}";

    private record Direction(SimulatedServer from, SimulatedServer to) {}

    private final Story story;
    private final Map<Direction, Long> deadUntilMs = new HashMap<>();
    private final List<End> open = new ArrayList<>();
    private int connections;

    SimulatedSockets(Story story) {
        this.story = story;
    }

    /** Returns the dialling end of a new connection, or null if the server cannot be reached. */
    End dial(SimulatedProcess from, SimulatedServer to, Consumer<String> trouble) {
        if (!to.isUp() || !works(from.server(), to)) {
            return null;
        }
        String name = from.server().id() + "-" + to.id() + "#" + ++connections;
        End dialling = new End(name, from);
        End accepting = new End(name, to.process());
        dialling.other = accepting;
        accepting.other = dialling;
        dialling.link = from.peers().greet(SimulatedProcess.DATABASE, dialling, trouble);
        return dialling;
    }

    /** Whether both ends of a connection are open. */
    boolean isOpen(String name) {
        return open.stream().anyMatch(end -> end.name.equals(name) && !end.other.isClosed);
    }

    private boolean works(SimulatedServer one, SimulatedServer other) {
        return !isDead(one, other) && !isDead(other, one);
    }

    private boolean isDead(SimulatedServer from, SimulatedServer to) {
        return story.nowMs() < deadUntilMs.getOrDefault(new Direction(from, to), 0L);
    }

    @Override
    public void cut(SimulatedServer from, SimulatedServer to, boolean bothWays, int durationMs) {
        story.disturbFor(durationMs);
        deadUntilMs.merge(new Direction(from, to), story.nowMs() + durationMs, Math::max);
        if (bothWays) {
            cut(to, from, false, durationMs);
        }
        ends(to, from).forEach(end -> end.probe(() -> isDead(from, to)));
    }

    @Override
    public void breakConnection(SimulatedServer one, SimulatedServer other) {
        List<End> ends = ends(one, other);
        if (!ends.isEmpty()) {
            ends.get(story.random().nextInt(ends.size())).close(CloseReason.END_OF_FILE);
        }
    }

    private List<End> ends(SimulatedServer at, SimulatedServer to) {
        return open.stream().filter(end -> end.host() == at && end.other.host() == to).toList();
    }

    @Override
    public void lose(SimulatedServer server, boolean host) {
        open.stream().filter(end -> end.host() == server).toList().forEach(end -> end.shut(!host));
    }

    @Override
    public boolean isConnected(SimulatedServer one, SimulatedServer other) {
        return one.isUp() && one.process().peers().isConnected(SimulatedProcess.DATABASE, other.id());
    }

    @Override
    public void heal() {
        deadUntilMs.clear();
    }

    /** One end of a connection. Both ends have the same name. */
    final class End implements PeerChannel {
        private final String name;
        private final SimulatedProcess process;
        /** What is on its way to this end, in order. */
        private final Queue<Runnable> arriving = new ArrayDeque<>();
        private final List<CompletableFuture<Boolean>> pings = new ArrayList<>();
        private End other;
        private PeerLink link;
        private long lastArrivalMs;
        private long receivedBytes;
        private long sentBytes;
        private boolean isPaused;
        private boolean isClosed;

        private End(String name, SimulatedProcess process) {
            this.name = name;
            this.process = process;
            open.add(this);
        }

        private SimulatedServer host() {
            return process.server();
        }

        boolean isClosed() {
            return isClosed;
        }

        /** Has the other end do something when a segment that is sent now arrives. */
        private void transmit(Runnable arrival) {
            if (!isClosed) {
                other.arriving.add(arrival);
                other.lastArrivalMs = Math.max(other.lastArrivalMs, story.nowMs() + 1 + story.random().nextInt(DELAY_LIMIT_MS));
                story.at(other.lastArrivalMs, other::arrive);
            }
        }

        private void arrive() {
            if (isClosed) {
                arriving.clear();
            } else if (isPaused || isDead(other.host(), host())) {
                story.in(RETRANSMIT_MS, this::arrive);
            } else {
                Runnable next = arriving.remove();
                process.run(() -> {
                    if (!isClosed) {
                        next.run();
                    }
                });
            }
        }

        private void receive(byte[] text) {
            receivedBytes += text.length;
            JsonRpcMessage message = JsonRpcMessage.parse(text);
            if (link == null) {
                link = process.peers().accept(this, message);
            } else {
                link.deliver(message);
            }
        }

        private void probe(BooleanSupplier isSilent) {
            story.in(PROBE_LIMIT_MS / 5 + story.random().nextInt(PROBE_LIMIT_MS * 4 / 5), () -> process.run(() -> {
                if (isSilent.getAsBoolean()) {
                    shut(true);
                }
            }));
        }

        /** @param notifies whether the other end is told. Either way, its probe finds out */
        private void shut(boolean notifies) {
            if (isClosed) {
                return;
            } else if (notifies) {
                transmit(() -> other.shut(false));
            }
            story.trace(() -> host().id() + " closes " + name);
            isClosed = true;
            open.remove(this);
            other.probe(() -> true);
            if (link != null) {
                link.closed();
            }
            pings.forEach(ping -> ping.complete(false));
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public ServerProof serverProof() {
            return ServerProof.NONE;
        }

        @Override
        public Traffic traffic() {
            return new Traffic(receivedBytes, sentBytes, 0);
        }

        @Override
        public boolean isReceiving() {
            return false;
        }

        @Override
        public void send(byte[] text) {
            sentBytes += text.length;
            story.trace(() -> host().id() + " sends on " + name + ": " + new String(text, StandardCharsets.UTF_8).replaceAll(RANDOM_TEXT, "..."));
            transmit(() -> other.receive(text));
        }

        @Override
        public void setPaused(boolean paused) {
            isPaused = paused;
        }

        @Override
        public CompletableFuture<Boolean> ping() {
            if (isClosed) {
                return CompletableFuture.completedFuture(false);
            }
            CompletableFuture<Boolean> ping = new CompletableFuture<>();
            pings.add(ping);
            transmit(() -> other.transmit(() -> ping.complete(true)));
            return ping;
        }

        @Override
        public void followRowByRow() {
            story.fail(host().id() + " follows " + other.host().id() + " row by row");
        }

        @Override
        public void close(CloseReason why) {
            if (why == CloseReason.PROTOCOL_ERROR) {
                story.fail(host().id() + " cannot process a message on " + name);
            }
            shut(true);
        }

        @Override
        public void fail(RuntimeException failure) {
            story.in(0, () -> {
                throw failure;
            });
        }
    }
}
