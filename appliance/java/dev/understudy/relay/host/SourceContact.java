package dev.understudy.relay.host;

import dev.understudy.net.socket.Remote;
import dev.understudy.net.wire.CloseReason;
import dev.understudy.net.wire.ConnectionAcceptor;
import dev.understudy.net.wire.Connector;
import dev.understudy.net.wire.RemoteOptions;
import dev.understudy.relay.host.SourceLink.Network;
import java.util.List;

/** How this server and its source come together: one of the two connects, and does so again when the connection has ended. Any thread may call. */
sealed interface SourceContact permits SourceContact.Dialled, PassiveContact {
    /**
     * Begins, and goes on until closed.
     *
     * @param remotes where sources are, any of which will do; or the one place at which a source connects to this server
     */
    static SourceContact open(Network network, List<Remote> remotes, RemoteOptions options, ConnectionAcceptor acceptor) {
        return remotes.getFirst().direction() == Remote.Direction.PASSIVE
                ? PassiveContact.open(network, remotes.getFirst(), options, acceptor)
                : new Dialled(Connector.open(network.loops(), remotes, options, network.tls(), acceptor));
    }

    /** Changes how the connection is kept, at once. */
    void setOptions(RemoteOptions options);

    /** Drops the connection, if there is one; another will be made. */
    void reconnect(String why);

    /** Drops the connection; no other will be made. */
    void close(CloseReason reason);

    boolean isConnected();

    /** Why there is no connection, or null. */
    String obstacle();

    /** Whether nobody is where the source should be, as far as that can be told at once. */
    boolean isDeserted();

    /** This server connects. */
    record Dialled(Connector connector) implements SourceContact {
        @Override
        public void setOptions(RemoteOptions options) {
            connector.setOptions(options);
        }

        @Override
        public void reconnect(String why) {
            connector.reconnect(why);
        }

        @Override
        public void close(CloseReason reason) {
            connector.close(reason);
        }

        @Override
        public boolean isConnected() {
            return connector.status().isConnected();
        }

        @Override
        public String obstacle() {
            Connector.Status status = connector.status();
            return status.isConnected() ? null : status.lastError();
        }

        @Override
        public boolean isDeserted() {
            return connector.isDeserted();
        }
    }
}
