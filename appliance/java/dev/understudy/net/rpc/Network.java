package dev.understudy.net.rpc;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;

/** How members reach each other. A simulation replaces the sockets. In both methods, null credentials mean no TLS. */
public interface Network {

    Network SOCKETS = new Network() {
        @Override
        public Listener listener(Address address, Path runDirectory, Credentials credentials, Responder responder) {
            return new Port(address, runDirectory, credentials, responder);
        }

        @Override
        public Peer peer(Address address, Path runDirectory, Credentials credentials) {
            return new Caller(address, runDirectory, credentials);
        }
    };

    Listener listener(Address address, Path runDirectory, Credentials credentials, Responder responder);

    Peer peer(Address address, Path runDirectory, Credentials credentials);

    /** See {@link Port}. */
    interface Listener extends Closeable {
        void open();

        @Override
        void close();
    }

    /** See {@link Caller}. */
    interface Peer extends Closeable {
        byte[] call(Call call, byte[] request, Runnable meanwhile) throws IOException;

        boolean isRefused();

        /** Makes the next call resolve the address and connect again. */
        void closeIdle();

        @Override
        void close();
    }
}
