package dev.understudy.net.tls;

import java.util.Locale;

/** The fatal alerts of RFC 8446, section 6. The constants have the names that the JDK gives them. */
enum TlsAlert {
    UNEXPECTED_MESSAGE(10, "sslv3 alert"),
    BAD_RECORD_MAC(20, "sslv3 alert"),
    RECORD_OVERFLOW(22, "tlsv1 alert"),
    HANDSHAKE_FAILURE(40, "sslv3 alert"),
    BAD_CERTIFICATE(42, "sslv3 alert"),
    UNSUPPORTED_CERTIFICATE(43, "sslv3 alert"),
    CERTIFICATE_REVOKED(44, "sslv3 alert"),
    CERTIFICATE_EXPIRED(45, "sslv3 alert"),
    CERTIFICATE_UNKNOWN(46, "sslv3 alert"),
    ILLEGAL_PARAMETER(47, "sslv3 alert"),
    UNKNOWN_CA(48, "tlsv1 alert"),
    ACCESS_DENIED(49, "tlsv1 alert"),
    DECODE_ERROR(50, "tlsv1 alert"),
    DECRYPT_ERROR(51, "tlsv1 alert"),
    PROTOCOL_VERSION(70, "tlsv1 alert"),
    INSUFFICIENT_SECURITY(71, "tlsv1 alert"),
    INTERNAL_ERROR(80, "tlsv1 alert"),
    INAPPROPRIATE_FALLBACK(86, "tlsv1 alert"),
    MISSING_EXTENSION(109, "tlsv13 alert"),
    UNSUPPORTED_EXTENSION(110, "tlsv1"),
    UNRECOGNIZED_NAME(112, "tlsv1"),
    CERTIFICATE_REQUIRED(116, "tlsv13 alert"),
    NO_APPLICATION_PROTOCOL(120, "tlsv1 alert");

    /** OpenSSL numbers the error of a received alert from here. */
    private static final int FIRST_REASON = 1000;

    private final int code;
    private final String opensslPrefix;

    TlsAlert(int code, String opensslPrefix) {
        this.code = code;
        this.opensslPrefix = opensslPrefix;
    }

    /** The alert whose receipt a message of either engine reports, or null. */
    static TlsAlert receivedIn(String message) {
        for (TlsAlert alert : values()) {
            String name = alert.name().toLowerCase(Locale.ROOT);
            // The second form is for an alert that a TLS 1.3 client sends before it encrypts.
            if (message.endsWith("Received fatal alert: " + name) || message.endsWith("Level: fatal; Alert: " + name)
                    || message.endsWith("_ALERT_" + alert.name())) {
                return alert;
            }
        }
        return null;
    }

    int code() {
        return code;
    }

    /** OpenSSL's error for having received this alert. */
    String text() {
        return TlsErrors.openssl(FIRST_REASON + code, opensslPrefix + " " + name().toLowerCase(Locale.ROOT).replace('_', ' '));
    }
}
