package dev.understudy.net.tls;

import io.netty.util.ReferenceCounted;
import java.io.Closeable;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.UnaryOperator;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.StandardConstants;
import javax.net.ssl.TrustManager;

/** Makes the TLS engines for one key and one trust rule: native ones where possible, and otherwise the JDK's. Thread-safe. */
public final class TlsEngines {
    private static final int FALLBACK_LIMIT_HOSTS = 20_000;

    /** Longer than any client's wait between attempts. After that, a host whose failure had another cause gets the faster engine again. */
    private static final long FALLBACK_NS = TimeUnit.HOURS.toNanos(1);

    static {
        TlsProperties.set();
    }

    private final Settings settings;
    private final SSLContext jdk;

    /** Null if the JDK makes all engines. */
    private final NativeTls boring;

    /** Until when the JDK serves a host that needs an algorithm that BoringSSL lacks. Only a failed handshake reveals that need. */
    private final Map<String, Long> fallbackHosts = new ConcurrentHashMap<>();

    /**
     * @param suites best first
     * @param serverName gives the name to request from a host, or null
     * @param admits told of each connection with its peer's certificates; returns false if they were revoked during the handshake
     */
    record Settings(String[] protocols, List<String> suites, boolean asksClients, UnaryOperator<String> serverName,
            BiPredicate<Closeable, Certificate[]> admits) {}

    TlsEngines(KeyManager key, TrustManager trust, Settings settings, boolean isNative) {
        this.settings = settings;
        try {
            this.jdk = SSLContext.getInstance("TLS");
            jdk.init(new KeyManager[] {key}, new TrustManager[] {trust}, null);
            this.boring = isNative ? new NativeTls(key, trust, settings.protocols, settings.suites) : null;
        } catch (GeneralSecurityException | SSLException e) {
            throw new IllegalStateException(TlsErrors.text(e), e);
        }
    }

    /** Mutual TLS 1.3 by the JDK, for the Ed25519 keys that members derive from a secret. */
    public static TlsEngines ofJdk(KeyManager key, TrustManager trust) {
        return new TlsEngines(key, trust, new Settings(new String[] {"TLSv1.3"}, jdkSuites(), true, _ -> null, (_, _) -> true), false);
    }

    /** The suites that the runtime's security policy allows. The cipher options select among them, for either engine. */
    static List<String> jdkSuites() {
        try {
            SSLContext empty = SSLContext.getInstance("TLS");
            empty.init(new KeyManager[0], new TrustManager[0], null);
            return List.of(empty.getDefaultSSLParameters().getCipherSuites());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** @param host the client's address */
    public Session accept(String host) {
        Session session = new Session("from " + host, false, true);
        // As in Open vSwitch, the client's preferences decide. Overruling its key share would cost a round trip, and move the signature to the I/O loop.
        SSLParameters parameters = new SSLParameters();
        parameters.setUseCipherSuitesOrder(false);
        parameters.setNeedClientAuth(settings.asksClients);
        session.engine.setSSLParameters(parameters);
        return session;
    }

    /** @param host the server's name or address */
    public Session connect(String host) {
        List<SNIServerName> names = serverNames(host);
        Session session = new Session("to " + host, true, names.isEmpty() || names.getFirst() instanceof SNIHostName);
        if (!names.isEmpty()) {
            SSLParameters parameters = new SSLParameters();
            parameters.setServerNames(names);
            session.engine.setSSLParameters(parameters);
        }
        return session;
    }

    private List<SNIServerName> serverNames(String host) {
        String name = settings.serverName.apply(host);
        try {
            return name == null ? List.of() : List.of(new SNIHostName(name));
        } catch (IllegalArgumentException unusual) {
            // OpenSSL also sends a name with an underscore or a trailing dot. Netty takes only the class that refuses those.
            return List.of(new SNIServerName(StandardConstants.SNI_HOST_NAME, name.getBytes(StandardCharsets.UTF_8)) { });
        }
    }

    private SSLParameters jdkParameters() {
        return new SSLParameters(settings.suites.toArray(String[]::new), settings.protocols);
    }

    private X509Certificate admit(SSLSession session, Closeable connection) throws SSLException {
        try {
            Certificate[] chain = session.getPeerCertificates();
            if (!settings.admits.test(connection, chain)) {
                throw new SSLHandshakeException("the certificate was revoked during the handshake");
            }
            return (X509Certificate) chain[0];
        } catch (SSLPeerUnverifiedException noneShown) {
            return null;
        }
    }

    /** One connection's engine. The owner reports how the handshake ends, and releases the engine if it is reference counted. */
    public final class Session {
        private final String peer;
        private final SSLEngine engine;

        private Session(String peer, boolean isClient, boolean mayBeNative) {
            this.peer = peer;
            Long fallbackEndNs = fallbackHosts.get(peer);
            if (mayBeNative && boring != null && (fallbackEndNs == null || System.nanoTime() - fallbackEndNs > 0)) {
                engine = boring.engine(isClient);
            } else {
                engine = jdk.createSSLEngine();
                engine.setUseClientMode(isClient);
                engine.setSSLParameters(jdkParameters());
            }
        }

        public SSLEngine engine() {
            return engine;
        }

        /**
         * Returns the peer's certificate, or null if it has shown none.
         *
         * @param connection closed, on any thread, if the certificate is revoked later. The caller must keep a reference to it
         */
        public X509Certificate established(Closeable connection) throws SSLException {
            return admit(engine.getSession(), connection);
        }

        /** Returns whether the next attempt gets another engine, and so may succeed. */
        public boolean failed(Throwable cause) {
            if (!(engine instanceof ReferenceCounted) || !NativeTls.isMismatch(cause)) {
                return false;
            }
            if (fallbackHosts.size() >= FALLBACK_LIMIT_HOSTS) {
                fallbackHosts.clear();
            }
            fallbackHosts.put(peer, System.nanoTime() + FALLBACK_NS);
            return true;
        }
    }
}
