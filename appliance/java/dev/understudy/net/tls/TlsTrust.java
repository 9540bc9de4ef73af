package dev.understudy.net.tls;

import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/** Whose certificates are accepted. */
final class TlsTrust {
    private TlsTrust() {
    }

    /** Those that one of {@code authorities} vouches for; host names are not looked at. */
    static X509ExtendedTrustManager vouchedFor(List<X509Certificate> authorities) throws GeneralSecurityException, java.io.IOException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        for (int i = 0; i < authorities.size(); i++) {
            store.setCertificateEntry("ca" + i, authorities.get(i));
        }
        TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
        factory.init(store);
        X509ExtendedTrustManager pkix = (X509ExtendedTrustManager) factory.getTrustManagers()[0];
        return new ChainTrust() {
            @Override
            protected void check(X509Certificate[] chain, String authType, boolean isClient) throws CertificateException {
                check(chain, authType, isClient, null);
            }

            @Override
            void check(X509Certificate[] chain, String authType, boolean isClient, Object transport) throws CertificateException {
                if (transport instanceof SSLEngine engine) {
                    if (isClient) {
                        pkix.checkClientTrusted(chain, authType, engine);
                    } else {
                        pkix.checkServerTrusted(chain, authType, engine);
                    }
                } else if (isClient) {
                    pkix.checkClientTrusted(chain, authType, (Socket) transport);
                } else {
                    pkix.checkServerTrusted(chain, authType, (Socket) transport);
                }
            }
        };
    }

    /** Every server; clients only if {@code clientsToo}. */
    static X509ExtendedTrustManager anyone(boolean clientsToo) {
        return new ChainTrust() {
            @Override
            protected void check(X509Certificate[] chain, String authType, boolean isClient) throws CertificateException {
                if (isClient && !clientsToo) {
                    throw new CertificateException("there is no CA certificate yet to verify it with");
                }
            }
        };
    }
}
