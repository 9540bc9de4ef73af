package dev.understudy.net.tls;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.ReferenceCountedOpenSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.lang.ref.Cleaner;
import java.lang.ref.Reference;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECKey;
import java.security.interfaces.RSAKey;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;

/** BoringSSL through Netty, and what it cannot do. Thread-safe. */
final class NativeTls {
    private static final Set<Integer> CURVE_BITS = Set.of(256, 384);
    private static final int RSA_LIMIT_BITS = 8_192;
    private static final int TLS13_SUITES = 3;
    private static final Pattern MISMATCH = Pattern.compile("NO_SHARED_|NO_COMMON_|PEER_DID_NOT_RETURN|HANDSHAKE_FAILURE|WRONG_SIGNATURE_TYPE|KEY_USAGE_BIT");
    private static final Cleaner CLEANER = Cleaner.create();

    private final ReferenceCountedOpenSslContext server;
    private final ReferenceCountedOpenSslContext client;

    NativeTls(KeyManager key, TrustManager trust, String[] protocols, List<String> suites) throws SSLException {
        server = build(SslContextBuilder.forServer(key), trust, protocols, suites);
        client = build(SslContextBuilder.forClient().keyManager(key).endpointIdentificationAlgorithm(null), trust, protocols, suites);
    }

    private ReferenceCountedOpenSslContext build(SslContextBuilder builder, TrustManager trust, String[] protocols, List<String> suites) throws SSLException {
        ReferenceCountedOpenSslContext context = (ReferenceCountedOpenSslContext) builder.sslProvider(SslProvider.OPENSSL_REFCNT).trustManager(trust)
                .protocols(protocols).ciphers(suites.stream().filter(OpenSsl::isCipherSuiteAvailable).toList()).build();
        context.sessionContext().setSessionCacheEnabled(false);
        // Each engine holds a reference of its own.
        CLEANER.register(this, context::release);
        return context;
    }

    /**
     * Returns why BoringSSL cannot serve these settings, or null.
     *
     * @param certificates ours first, then the CAs, whose other certificates probably have keys like theirs
     */
    static String obstacle(List<X509Certificate> certificates, List<String> suites) {
        if (!OpenSsl.isAvailable()) {
            return "BoringSSL is not available (" + OpenSsl.unavailabilityCause().getMessage() + ")";
        }
        for (X509Certificate certificate : certificates) {
            if (!supports(certificate.getPublicKey())) {
                return "BoringSSL does not support the key type of " + certificate.getSubjectX500Principal().getName();
            }
        }
        if (suites.stream().filter(TlsCiphers::isTls13).distinct().count() < TLS13_SUITES) {
            return "BoringSSL cannot restrict the cipher suites of TLS 1.3";
        }
        String keyType = certificates.getFirst().getPublicKey() instanceof ECKey ? "_ECDSA_" : "_RSA_";
        return suites.stream().filter(suite -> suite.contains(keyType)).findFirst().filter(best -> !OpenSsl.isCipherSuiteAvailable(best))
                .map(best -> "BoringSSL does not support " + best).orElse(null);
    }

    private static boolean supports(PublicKey key) {
        return key instanceof RSAKey rsa && key.getAlgorithm().equals("RSA") && rsa.getModulus().bitLength() <= RSA_LIMIT_BITS
                || key instanceof ECKey curve && CURVE_BITS.contains(curve.getParams().getOrder().bitLength());
    }

    /** Whether a handshake may have failed for lack of an algorithm. A client withholds a certificate whose key type the server has not offered. */
    static boolean isMismatch(Throwable failure) {
        return failure != null && (MISMATCH.matcher(String.valueOf(failure.getMessage())).find() || isMismatch(failure.getCause()));
    }

    /** The caller must release the engine. */
    SSLEngine engine(boolean isClient) {
        try {
            return (isClient ? client : server).newEngine(ByteBufAllocator.DEFAULT);
        } finally {
            Reference.reachabilityFence(this);
        }
    }
}
