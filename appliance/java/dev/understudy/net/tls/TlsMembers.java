package dev.understudy.net.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * What the settings and their files say at each handshake, for TLS that a library does between servers: who we are, and whom we believe. As on our own
 * connections both sides show a certificate that the CA vouches for, and host names are not compared with it. When the settings name the certificates of
 * servers, it must be one of these.
 */
final class TlsMembers {
    private TlsMembers() {}

    static X509ExtendedKeyManager key(Tls tls) {
        return TlsIdentity.of(() -> {
            TlsContext now = tls.current();
            return now == null ? null : now.identity();
        });
    }

    static X509ExtendedTrustManager trust(Tls tls) {
        return new ChainTrust() {
            @Override
            protected void check(X509Certificate[] chain, String authType, boolean isClient) throws CertificateException {
                TlsContext now = tls.current();
                if (now == null) {
                    throw new CertificateException("there is no CA certificate to verify it with");
                }
                if (isClient) {
                    now.trust().checkClientTrusted(chain, authType);
                } else {
                    now.trust().checkServerTrusted(chain, authType);
                }
                tls.strangers().refuse(now, chain[0], isClient);
            }
        };
    }
}
