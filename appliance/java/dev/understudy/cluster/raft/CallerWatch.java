package dev.understudy.cluster.raft;

import dev.understudy.net.rpc.Call;
import dev.understudy.net.rpc.Network;
import dev.understudy.net.rpc.Responder;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Listens at a stopped member's address, to learn where the members that call it are. It refuses every request. */
public final class CallerWatch implements Responder {
    /** Several times the pause between a leader's attempts. */
    private static final int LISTEN_LIMIT_MS = 500;

    private final MemberSettings settings;
    private final BlockingQueue<String> caller = new ArrayBlockingQueue<>(1);

    private CallerWatch(MemberSettings settings) {
        this.settings = settings;
    }

    /** The address of the first member that calls. Blocks. */
    public static Optional<String> awaitCaller(MemberSettings settings) throws InterruptedException {
        CallerWatch watch = new CallerWatch(settings);
        try (Network.Listener port = settings.listener(watch)) {
            port.open();
            return Optional.ofNullable(watch.caller.poll(LISTEN_LIMIT_MS, TimeUnit.MILLISECONDS));
        }
    }

    @Override
    public CompletableFuture<byte[]> answer(Call call, byte[] request) throws IOException {
        Envelope envelope = Envelope.of(request);
        MessageGate.requireAddressed(settings, call, envelope, request);
        if (!envelope.sender().isEmpty()) {
            caller.offer(envelope.address());
        }
        throw new IOException("that server is waiting to repair its file");
    }
}
