package dev.understudy.net.tls;

import java.io.Closeable;
import java.io.IOException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.WeakHashMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Closes the open connections whose peer's certificate is revoked later, and refuses new ones while that cannot be known. Thread-safe. */
final class RevocationWatch {
    private static final Logger LOG = LoggerFactory.getLogger("stream_ssl");

    /** A closed connection leaves with the garbage. */
    private final Map<Closeable, Certificate[]> connections = new WeakHashMap<>();

    private Authorities latest;

    /** Why the file of CAs or of revocation lists is unusable, or null. */
    private volatile String fault;

    void setFault(String newFault) {
        fault = newFault;
    }

    String fault() {
        return fault;
    }

    /** A file that cannot be read might exclude any certificate. */
    ChainTrust.Check guard(ChainTrust.Check check) {
        return (chain, isClient) -> {
            check.check(chain, isClient);
            String why = fault;
            if (why != null) {
                throw Refusal.REJECTED.of(chain[0], "cannot be verified: " + why);
            }
        };
    }

    /** Returns false if the connection must not be used, because it was verified with files that have since revoked it. */
    boolean add(Closeable connection, Certificate[] chain, Authorities verifier) {
        Authorities now;
        synchronized (this) {
            connections.put(connection, chain);
            now = latest;
        }
        return now == null || now.equals(verifier) || revocation(now, chain) == null;
    }

    /** Takes time for each connection, so not for an I/O loop. */
    void enforce(Authorities authorities) {
        Map<Closeable, Certificate[]> open;
        synchronized (this) {
            latest = authorities;
            open = new HashMap<>(connections);
        }
        Set<String> reasons = new TreeSet<>();
        open.forEach((connection, chain) -> {
            String reason = revocation(authorities, chain);
            if (reason != null) {
                reasons.add(reason);
                close(connection);
            }
        });
        reasons.forEach(reason -> LOG.warn("{}; its connections are closed; issue a new certificate if its owner still needs access", reason));
    }

    private static String revocation(Authorities authorities, Certificate[] chain) {
        try {
            authorities.revocations().check(authorities.path(Stream.of(chain).map(X509Certificate.class::cast).toList()));
            return null;
        } catch (CertificateException revoked) {
            return revoked.getMessage();
        }
    }

    private static void close(Closeable connection) {
        try {
            connection.close();
        } catch (IOException e) {
            LOG.debug("cannot close a connection with a revoked certificate: {}", e.getMessage());
        }
    }
}
