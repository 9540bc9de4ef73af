package dev.understudy.serve.readiness;

import dev.understudy.net.socket.SystemErrors;
import dev.understudy.net.tls.TlsErrors;
import dev.understudy.serve.health.FindingCode;
import dev.understudy.serve.role.Remedy;
import java.io.EOFException;
import java.io.IOException;
import java.util.concurrent.CompletionException;
import javax.net.ssl.SSLException;

/**
 * One test of something that a failover needs.
 *
 * @param database the database that needs it; {@link #ALL} if every one does
 * @param name with the code, identifies its finding
 * @param remedy what to do if it fails, unless a {@link Failure} says so
 * @param mayPass false while a failure is expected, as during a start or a failover. The probe is then not retried early, which leaves the CPU to that work
 */
public record Probe(String database, FindingCode code, String name, Remedy remedy, Action action, boolean mayPass) {
    public static final String ALL = "";

    /** Blocks. It may outlast its time limit, so each of its waits must have a limit of its own. */
    public interface Action {
        /** Returns the profile of the server that was probed; null for a probe of this one. */
        Profile run(ConnectionTests tests) throws IOException;
    }

    /** A test without a result. */
    public interface Test {
        void run() throws IOException;
    }

    /** A fault with its own remedy. */
    public static final class Failure extends IOException {
        private static final long serialVersionUID = 1;

        private final transient Remedy remedy;

        public Failure(String reason, Remedy remedy) {
            super(reason);
            this.remedy = remedy;
        }

        /** For advice without a command. */
        public Failure(String reason, String advice) {
            this(reason, Remedy.of(advice));
        }

        public Remedy remedy() {
            return remedy;
        }
    }

    /** A probe of this server. The other servers report its failure too. */
    public static Probe local(String database, FindingCode code, String name, Remedy remedy, Test test) {
        return new Probe(database, code, name, remedy, _ -> {
            test.run();
            return null;
        }, true);
    }

    public static Probe ofPeer(String database, String peer, Action action) {
        return new Probe(database, FindingCode.PEER_PROBE, peer,
                Remedy.of("check that this host can resolve and reach the address of " + peer + ", and that " + peer + " is running and accepts this server")
                        .then("on its host, run", "understudy", "check"), action, true);
    }

    public Probe expectingPass(boolean isExpected) {
        return new Probe(database, code, name, remedy, action, isExpected);
    }

    /** The server that is probed; null for this one. */
    public String peer() {
        return code == FindingCode.PEER_PROBE ? name : null;
    }

    String subject() {
        return code.subject(name);
    }

    /** A request to another server. */
    public interface Request<T> {
        T run() throws IOException;
    }

    /** Runs a request, and names the server in its failure. */
    public static <T> T reach(String peer, String address, Request<T> request) throws IOException {
        try {
            return request.run();
        } catch (IOException e) {
            throw unreachable(peer, address, e);
        } catch (CompletionException e) {
            throw unreachable(peer, address, e.getCause());
        }
    }

    /** Says which connection has failed. */
    public static IOException unreachable(String peer, String address, Throwable cause) {
        String reason = cause instanceof SSLException ? "TLS handshake: " + TlsErrors.text(cause)
                : cause instanceof EOFException ? "connection closed" : SystemErrors.text(cause);
        return new IOException("a new connection to " + peer + " at " + address + " fails: " + reason, cause);
    }
}
