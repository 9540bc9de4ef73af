package dev.understudy.net.tls;

import io.netty.handler.ssl.OpenSslCertificateException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;

/** Why a certificate is refused. The native engine chooses its alert by the code, which is OpenSSL's X509_V_ERR number. */
enum Refusal {
    NOT_YET_VALID(9),
    EXPIRED(10),
    UNKNOWN_CA(20),
    REVOKED(23),
    WRONG_PURPOSE(26),
    REJECTED(28);

    private final int code;

    Refusal(int code) {
        this.code = code;
    }

    CertificateException of(X509Certificate certificate, String reason) {
        return new OpenSslCertificateException("the certificate of " + certificate.getSubjectX500Principal().getName() + " " + reason, code);
    }
}
