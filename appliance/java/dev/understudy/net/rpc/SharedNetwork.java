package dev.understudy.net.rpc;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;

/**
 * One port, and one {@link SharedLink} to each other process, for two users. The owner answers the {@linkplain Call#isOfGroup calls of the group}.
 * A voter uses this object as its {@link Network}, and may stop and start without closing a connection. Thread-safe.
 */
public final class SharedNetwork implements Network, Closeable {
    private final Credentials credentials;
    private final Owner owner;
    private final Port port;
    private final Map<String, SharedLink> links = new ConcurrentHashMap<>();
    private final AtomicReference<Responder> voter = new AtomicReference<>();
    private volatile boolean isClosed;

    /** Called by many threads, which may be kept waiting. */
    public interface Owner {
        byte[] answer(SharedConnection from, Call call, byte[] request) throws IOException;
    }

    public SharedNetwork(Address own, Credentials credentials, Owner owner) {
        this.credentials = credentials;
        this.owner = owner;
        this.port = new Port(own, null, credentials, (Link link) -> {
            SharedConnection connection = new SharedConnection(link);
            connection.answerRequests(new Dispatcher(connection));
        });
    }

    /** As {@link Port#open}. */
    public void open() {
        port.open();
    }

    /** As {@link Port#obstacle}. */
    public IOException obstacle() {
        return port.obstacle();
    }

    public SharedLink link(Address address) {
        SharedLink link = links.computeIfAbsent(address.target(), _ -> new SharedLink(address, credentials));
        if (isClosed) {
            link.close();
        }
        return link;
    }

    /** Tells the voter that another process has ended, as the end of a connection of its own would. */
    public void reportEnd() {
        Optional.ofNullable(voter.get()).ifPresent(responder -> Link.THREADS.execute(responder::leaderDisconnected));
    }

    /** The port and the credentials are this object's, whatever the arguments say. */
    @Override
    public Listener listener(Address address, Path runDirectory, Credentials unused, Responder responder) {
        return new Listener() {
            @Override
            public void open() {
                voter.set(responder);
            }

            @Override
            public void close() {
                voter.compareAndSet(responder, null);
            }
        };
    }

    @Override
    public Peer peer(Address address, Path runDirectory, Credentials unused) {
        return new Share(link(address));
    }

    @Override
    public void close() {
        isClosed = true;
        port.close();
        links.values().forEach(SharedLink::close);
    }

    private final class Dispatcher implements Responder {
        private final SharedConnection connection;

        Dispatcher(SharedConnection connection) {
            this.connection = connection;
        }

        @Override
        public CompletableFuture<byte[]> answer(Call call, byte[] request) throws IOException {
            if (call.isOfGroup()) {
                return CompletableFuture.completedFuture(owner.answer(connection, call, request));
            }
            return Optional.ofNullable(voter.get()).orElseThrow(() -> new NotListeningException("its voter is not running")).answer(call, request);
        }

        @Override
        public void around(Call call, Runnable answering) {
            Optional.ofNullable(voter.get()).ifPresentOrElse(responder -> responder.around(call, answering), answering);
        }
    }

    /** One user's calls on a link. Closing it fails those, and leaves the link open. */
    private static final class Share implements Peer {
        private final SharedLink link;
        private final Queue<CompletableFuture<byte[]>> calls = new ConcurrentLinkedQueue<>();
        private volatile boolean isClosed;

        Share(SharedLink link) {
            this.link = link;
        }

        @Override
        public byte[] call(Call call, byte[] request, Runnable meanwhile) throws IOException {
            requireOpen();
            CompletableFuture<byte[]> answer = link.request(call, request);
            calls.add(answer);
            try {
                requireOpen();
                meanwhile.run();
                return link.await(call, answer);
            } finally {
                calls.removeIf(one -> one == answer);
            }
        }

        private void requireOpen() throws ClosedChannelException {
            if (isClosed) {
                throw new ClosedChannelException();
            }
        }

        @Override
        public boolean isRefused() {
            return link.isRefused();
        }

        @Override
        public void closeIdle() {
            // The owner closes a connection that leads to the wrong process.
        }

        @Override
        public void close() {
            isClosed = true;
            calls.forEach(answer -> answer.completeExceptionally(new ClosedChannelException()));
        }
    }
}
