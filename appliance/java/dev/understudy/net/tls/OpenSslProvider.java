package dev.understudy.net.tls;

import java.security.PrivateKey;
import java.security.Provider;
import java.security.Security;
import java.security.interfaces.RSAPrivateCrtKey;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets the JDK's TLS calculate the two expensive steps of a handshake with the system's OpenSSL: the RSA-PSS signature and the X25519 key exchange. That takes
 * a third of the CPU time, and needs no warm-up. Everything else stays with the JDK, and so does all of it on a system without the library.
 */
public final class OpenSslProvider extends Provider {
    private static final long serialVersionUID = 1L;
    private static final Logger LOG = LoggerFactory.getLogger("stream_ssl");

    private static boolean isTried;
    /** Null unless the provider is installed. */
    private static OpenSsl library;

    /** A service that needs no reflection. */
    private final class Algorithm extends Service {
        private final Supplier<Object> maker;
        private final Predicate<Object> takesKey;

        Algorithm(String type, String name, Supplier<Object> maker, Predicate<Object> takesKey) {
            super(OpenSslProvider.this, type, name, type, null, null);
            this.maker = maker;
            this.takesKey = takesKey;
        }

        @Override
        public Object newInstance(Object parameter) {
            return maker.get();
        }

        @Override
        public boolean supportsParameter(Object key) {
            return takesKey.test(key);
        }
    }

    private OpenSslProvider(OpenSsl openssl) {
        super("Understudy-OpenSSL", "1", "RSA-PSS signatures and X25519 by the system's OpenSSL");
        putService(new Algorithm("Signature", "RSASSA-PSS", OpenSslRsa.Signer::new, OpenSslRsa.class::isInstance));
        // A library in FIPS mode has no X25519.
        if (OpenSslX25519.isAvailable(openssl)) {
            putService(new Algorithm("KeyPairGenerator", "XDH", () -> new OpenSslX25519.Generator(openssl), key -> true));
            putService(new Algorithm("KeyAgreement", "XDH", OpenSslX25519.Agreement::new, OpenSslX25519.class::isInstance));
        }
    }

    /** Installs the provider for this process, if the system has the library. Only worth its time in a process that makes many handshakes. */
    public static synchronized void install() {
        if (!isTried) {
            isTried = true;
            library = OpenSsl.load();
            if (library == null) {
                LOG.info("OpenSSL 3 is not installed, so TLS handshakes take more CPU time");
            } else {
                Security.insertProviderAt(new OpenSslProvider(library), 1);
            }
        }
    }

    /** Returns an equal key with which OpenSSL signs; or the same key, if it cannot. */
    public static synchronized PrivateKey adopt(PrivateKey key) {
        OpenSslRsa adopted = library != null && key instanceof RSAPrivateCrtKey rsa && key.getAlgorithm().equals("RSA") ? OpenSslRsa.of(library, rsa) : null;
        return adopted == null ? key : adopted;
    }
}
