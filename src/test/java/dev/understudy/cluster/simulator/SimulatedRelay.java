package dev.understudy.cluster.simulator;

import dev.understudy.serve.configuration.ConnectionSettings;
import dev.understudy.serve.configuration.SourceSettings;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** A server that relays a cluster's databases. It reaches its sources through a proxy, with which the schedule moves it to a chosen member. */
final class SimulatedRelay implements AutoCloseable {

    private static final int BACKOFF_LIMIT_MS = 1_000;
    private static final int BUFFER_BYTES = 8_192;

    final Node node;

    private final SimulatedCluster cluster;
    private final ServerSocketChannel listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    private final Set<SocketChannel> connections = ConcurrentHashMap.newKeySet();
    /** The only source that can be reached; null for all. */
    private volatile Node pinned;

    /** Does not start the server. */
    SimulatedRelay(SimulatedCluster cluster) throws IOException {
        this.cluster = cluster;
        this.node = new Node("r", cluster.directory, cluster.network, cluster.trace, cluster.threads);
        Path proxy = cluster.directory.resolve("source");
        listener.bind(UnixDomainSocketAddress.of(proxy));
        // A client with a single remote stays with a member that is not connected.
        String remotes = "unix:" + proxy + ",unix:" + Files.createSymbolicLink(proxy.resolveSibling("source2"), proxy);
        cluster.databases.forEach(database -> node.relay(database, new SourceSettings(remotes, new ConnectionSettings(BACKOFF_LIMIT_MS, null, null))));
        Thread.startVirtualThread(this::accept);
    }

    /** Ends the connections to the sources, and leads all new ones to one node. */
    void pin(Node source) throws IOException {
        cluster.trace.add("-- the relay can reach only " + source);
        pinned = source;
        for (SocketChannel connection : connections) {
            connection.close();
        }
    }

    void unpin() {
        pinned = null;
    }

    private void accept() {
        try {
            for (Random random = new Random(0); true; ) {
                SocketChannel connection = listener.accept();
                connections.add(connection);
                Node source = source(random);
                Thread.startVirtualThread(() -> serve(connection, source));
            }
        } catch (IOException closed) {
            cluster.trace.add("-- the relay's proxy ends");
        }
    }

    private Node source(Random random) {
        Node only = pinned;
        List<Node> running = cluster.nodes.stream().filter(Node::isUp).toList();
        return only != null ? only : running.isEmpty() ? cluster.nodes.getFirst() : Round.pick(running, random);
    }

    private void serve(SocketChannel connection, Node source) {
        Path socket = source.socket();
        try (connection; SocketChannel onward = socket == null ? null : SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            if (onward != null) {
                cluster.trace.add("-- the relay connects to " + source);
                Thread.startVirtualThread(() -> copy(onward, connection, source, socket));
                copy(connection, onward, source, socket);
            }
        } catch (IOException e) {
            cluster.trace.add("-- the relay does not reach " + source + ": " + e);
        }
        connections.remove(connection);
    }

    /** A crashed server's threads still run, but the relay must hear no more from them. */
    private void copy(SocketChannel from, SocketChannel to, Node source, Path socket) {
        ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
        try (from; to) {
            while (from.read(buffer.clear()) >= 0 && socket.equals(source.socket())) {
                to.write(buffer.flip());
            }
        } catch (IOException closed) {
            cluster.trace.add("-- the relay loses " + source);
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        node.kill(1);
    }
}
