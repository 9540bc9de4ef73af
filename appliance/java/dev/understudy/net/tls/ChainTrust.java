package dev.understudy.net.tls;

import java.net.Socket;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertPathValidatorException.BasicReason;
import java.security.cert.CertPathValidatorException.Reason;
import java.security.cert.CertificateException;
import java.security.cert.PKIXReason;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/** Judges the other side by its certificates alone, whatever the connection is. Nobody is asked for a certificate of particular issuers. */
public abstract class ChainTrust extends X509ExtendedTrustManager {
    /**
     * Whether to believe the other side.
     *
     * @param isClient whether it is that one which has connected
     * @throws CertificateException when it is not to be believed
     */
    protected abstract void check(X509Certificate[] chain, String authType, boolean isClient) throws CertificateException;

    private void checkOrAlert(X509Certificate[] chain, String authType, boolean isClient, Object transport) throws CertificateException {
        try {
            check(chain, authType, isClient, transport);
        } catch (CertificateException refusal) {
            TlsAlert alert = alertFor(refusal);
            if (alert != null && transport != null) {
                JdkTls.abort(transport, alert, refusal);
            }
            throw refusal;
        }
    }

    /**
     * The same for one connection. A subclass that delegates to the JDK passes the connection on, whose constraints on algorithms then apply.
     *
     * @param transport the engine or the socket
     */
    void check(X509Certificate[] chain, String authType, boolean isClient, Object transport) throws CertificateException {
        check(chain, authType, isClient);
    }

    /** The alert that OpenSSL sends for the same fault; null to leave the choice to the JDK. */
    private static TlsAlert alertFor(CertificateException refusal) {
        if (refusal.getCause() instanceof CertPathValidatorException invalid) {
            Reason reason = invalid.getReason();
            if (reason == BasicReason.EXPIRED) {
                return TlsAlert.CERTIFICATE_EXPIRED;
            } else if (reason == BasicReason.NOT_YET_VALID) {
                return TlsAlert.BAD_CERTIFICATE;
            } else if (reason == BasicReason.INVALID_SIGNATURE) {
                return TlsAlert.DECRYPT_ERROR;
            }
            return reason == PKIXReason.NO_TRUST_ANCHOR ? TlsAlert.UNKNOWN_CA : null;
        }
        return refusal.getCause() instanceof CertPathBuilderException ? TlsAlert.UNKNOWN_CA : null;
    }

    @Override
    public final void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        check(chain, authType, true);
    }

    @Override
    public final void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine) throws CertificateException {
        checkOrAlert(chain, authType, true, engine);
    }

    @Override
    public final void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket) throws CertificateException {
        checkOrAlert(chain, authType, true, socket);
    }

    @Override
    public final void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        check(chain, authType, false);
    }

    @Override
    public final void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine) throws CertificateException {
        checkOrAlert(chain, authType, false, engine);
    }

    @Override
    public final void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket) throws CertificateException {
        checkOrAlert(chain, authType, false, socket);
    }

    @Override
    public final X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }
}
