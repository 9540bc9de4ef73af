package dev.understudy.net.tls;

import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A handshake of a context with itself, in memory. The first one of a process loads and compiles most of the JDK's TLS, which on a busy machine takes longer
 * than the second that clients of Open vSwitch wait for it: so it is not theirs.
 */
final class TlsRehearsal {
    private static final Logger LOG = LoggerFactory.getLogger("stream_ssl");

    private final ByteBuffer toServer;
    private final ByteBuffer toClient;
    private final ByteBuffer said;

    private TlsRehearsal(SSLEngine engine) {
        this.toServer = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        this.toClient = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        this.said = ByteBuffer.allocate(engine.getSession().getApplicationBufferSize());
    }

    /** Runs it; returns whether both sides came to its end. They do not when our certificate is good for servers only, which is no mistake. */
    static boolean run(TlsContext context) {
        SSLEngine server = context.serverEngine();
        SSLEngine client = context.clientEngine("127.0.0.1");
        try {
            new TlsRehearsal(server).run(client, server);
            return true;
        } catch (SSLException refused) {
            LOG.debug("the first handshake, with ourselves, was refused: {}", refused.getMessage());
            return false;
        }
    }

    private void run(SSLEngine client, SSLEngine server) throws SSLException {
        client.beginHandshake();
        server.beginHandshake();
        boolean goesOn = true;
        while (goesOn) {
            goesOn = advance(client, toClient, toServer);
            goesOn |= advance(server, toServer, toClient);
        }
    }

    /** Does what one side can do now; returns whether that was anything. */
    private boolean advance(SSLEngine side, ByteBuffer in, ByteBuffer out) throws SSLException {
        boolean advanced = false;
        while (true) {
            HandshakeStatus status = side.getHandshakeStatus();
            int before = in.position() + out.position();
            switch (status) {
                case NEED_TASK -> side.getDelegatedTask().run();
                case NEED_WRAP -> side.wrap(ByteBuffer.allocate(0), out);
                case NEED_UNWRAP, NEED_UNWRAP_AGAIN -> {
                    in.flip();
                    side.unwrap(in, said);
                    in.compact();
                }
                case NOT_HANDSHAKING, FINISHED -> { }
            }
            if (status != HandshakeStatus.NEED_TASK && in.position() + out.position() == before) {
                return advanced;
            }
            advanced = true;
        }
    }
}
