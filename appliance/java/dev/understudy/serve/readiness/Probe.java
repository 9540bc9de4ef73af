package dev.understudy.serve.readiness;

import dev.understudy.net.socket.SystemErrors;
import dev.understudy.net.tls.TlsErrors;
import java.io.EOFException;
import java.io.IOException;
import javax.net.ssl.SSLException;

/**
 * One test of something that a failover needs.
 *
 * @param database the database that needs it; {@link #ALL} if every one does
 * @param subject that of its finding
 * @param remedy what to do if it fails, unless a {@link Failure} says so
 * @param mayPass false while a failure is expected, as during a start or a failover. The probe is then not retried early, which leaves the CPU to that work
 */
public record Probe(String database, String subject, String remedy, Action action, boolean mayPass) {
    public static final String ALL = "";

    private static final String PEER = "peer ";

    /** Blocks, and may be interrupted. */
    public interface Action {
        /** Returns the profile of the server that was probed; null for a probe of this one. */
        Profile run() throws IOException;
    }

    /** A test without a result. */
    public interface Test {
        void run() throws IOException;
    }

    /** A fault with its own remedy. */
    public static final class Failure extends IOException {
        private static final long serialVersionUID = 1;

        private final String remedy;

        public Failure(String reason, String remedy) {
            super(reason);
            this.remedy = remedy;
        }

        public String remedy() {
            return remedy;
        }
    }

    /** A probe of this server. The other servers report its failure too. */
    public static Probe local(String database, String subject, String remedy, Test test) {
        return new Probe(database, subject, remedy, () -> {
            test.run();
            return null;
        }, true);
    }

    public static Probe ofPeer(String database, String peer, Action action) {
        return new Probe(database, PEER + peer, "on " + peer + " run: understudy check", action, true);
    }

    public Probe expectingPass(boolean isExpected) {
        return new Probe(database, subject, remedy, action, isExpected);
    }

    /** The server that is probed; null for this one. */
    public String peer() {
        return subject.startsWith(PEER) ? subject.substring(PEER.length()) : null;
    }

    /** Says which connection has failed. */
    public static IOException unreachable(String peer, String address, IOException cause) {
        String reason = cause instanceof SSLException ? "TLS handshake: " + TlsErrors.text(cause)
                : cause instanceof EOFException ? "connection closed" : SystemErrors.text(cause);
        return new IOException("a new connection to " + peer + " at " + address + " fails: " + reason, cause);
    }
}
