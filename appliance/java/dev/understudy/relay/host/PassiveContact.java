package dev.understudy.relay.host;

import dev.understudy.net.socket.Remote;
import dev.understudy.net.wire.CloseReason;
import dev.understudy.net.wire.Connection;
import dev.understudy.net.wire.ConnectionAcceptor;
import dev.understudy.net.wire.ConnectionHandler;
import dev.understudy.net.wire.Listener;
import dev.understudy.net.wire.RemoteOptions;
import dev.understudy.relay.host.SourceLink.Network;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The source connects to this server. Of several connections the last counts, as a source that comes back may have left one behind. */
final class PassiveContact implements SourceContact {
    private static final Logger LOG = LoggerFactory.getLogger("relay");

    private final Remote remote;
    private final ConnectionAcceptor acceptor;
    private RemoteOptions options;
    /** Null until it was tried to listen. */
    private Listener listener;
    private Connection connection;
    private boolean closed;

    private PassiveContact(Remote remote, RemoteOptions options, ConnectionAcceptor acceptor) {
        this.remote = remote;
        this.options = options;
        this.acceptor = acceptor;
    }

    static PassiveContact open(Network network, Remote remote, RemoteOptions options, ConnectionAcceptor acceptor) {
        PassiveContact awaited = new PassiveContact(remote, options, acceptor);
        // Listening waits for an I/O loop, which may be waiting for whoever called.
        network.loops().background().execute(() -> awaited.listen(network));
        return awaited;
    }

    private void listen(Network network) {
        Listener opened = Listener.openForOne(network.loops(), remote, options(), network.tls(), this::accept);
        boolean late;
        synchronized (this) {
            late = closed;
            listener = opened;
        }
        if (late) {
            opened.close();
        }
    }

    private synchronized RemoteOptions options() {
        return options;
    }

    private ConnectionHandler accept(Connection made) {
        Connection before;
        synchronized (this) {
            before = connection;
            connection = made;
        }
        if (before != null && !before.isClosed()) {
            LOG.info("{}: new connection replacing active connection", remote.text());
            before.close(CloseReason.local("replaced"));
        }
        return acceptor.onConnected(made);
    }

    @Override
    public synchronized void setOptions(RemoteOptions now) {
        options = now;
        if (listener != null) {
            listener.setProbeIntervalMs(now.probeIntervalMs());
        }
    }

    @Override
    public synchronized void reconnect(String why) {
        if (connection != null) {
            connection.close(CloseReason.local(why));
        }
    }

    @Override
    public void close(CloseReason reason) {
        Listener open;
        synchronized (this) {
            closed = true;
            open = listener;
        }
        if (open != null) {
            open.close(reason);
        }
    }

    @Override
    public synchronized boolean isConnected() {
        return connection != null && !connection.isClosed();
    }

    @Override
    public synchronized String obstacle() {
        if (isConnected()) {
            return null;
        }
        return listener == null || listener.lastError() == null
                ? "the source has not connected to this server's listener " + remote.text() + "; check that it is running and set to connect there"
                : "cannot listen: " + listener.lastError();
    }

    /** Whoever has not come yet may be about to. */
    @Override
    public boolean isDeserted() {
        return false;
    }
}
