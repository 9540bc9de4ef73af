package dev.understudy.net.tls;

import java.nio.channels.ClosedChannelException;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.stream.Stream;

/** Why a handshake failed. Where operators and their tools search logs for an error of OpenSSL, the text begins with that error as OpenSSL 3.0 prints it. */
public final class TlsErrors {
    private static final int TEXT_LIMIT_CHARACTERS = 500;

    /** What Netty throws for bytes that are not TLS; by name, so that programs without Netty have these words too. */
    private static final String FOREIGN_RECORD = "NotSslRecordException";
    /** How the JDK's sockets and engines report them. */
    private static final List<String> FOREIGN = List.of("Unsupported or unrecognized SSL message", "Unrecognized SSL message", "Unrecognized record version");

    /** OpenSSL's library number for TLS errors, and its reason codes. */
    private static final int SSL_LIBRARY = 0x0A000000;
    private static final int VERIFY_FAILED = 0x86;
    private static final int NO_SHARED_CIPHER = 0xC1;
    private static final int NO_CERTIFICATE = 0xC7;

    private TlsErrors() {
    }

    /** The words. */
    public static String text(Throwable cause) {
        boolean certificate = false;
        Throwable deepest = cause;
        for (Throwable at = cause; at != null; at = at.getCause()) {
            if (at.getClass().getSimpleName().equals(FOREIGN_RECORD) || at.getMessage() != null && FOREIGN.stream().anyMatch(at.getMessage()::startsWith)) {
                return "the other side does not speak SSL/TLS; it may be configured for plain TCP";
            }
            certificate |= at instanceof CertificateException;
            deepest = at.getMessage() == null && !(at instanceof ClosedChannelException) ? deepest : at;
        }
        if (deepest instanceof ClosedChannelException) {
            return "the other side closed the connection during the handshake; if this repeats, look for the reason in its log";
        }
        String message = deepest.getMessage() == null ? deepest.getClass().getSimpleName() : deepest.getMessage();
        if (message.contains("Empty client certificate chain") || message.endsWith("PEER_DID_NOT_RETURN_A_CERTIFICATE")) {
            return openssl(NO_CERTIFICATE, "peer did not return a certificate");
        }
        if (message.endsWith("no cipher suites in common") || message.endsWith("NO_SHARED_CIPHER")) {
            return openssl(NO_SHARED_CIPHER, "no shared cipher");
        }
        TlsAlert alert = TlsAlert.receivedIn(message);
        if (alert != null) {
            return alert.text();
        }
        String shortened = message.length() <= TEXT_LIMIT_CHARACTERS ? message : message.substring(0, TEXT_LIMIT_CHARACTERS) + "...";
        return certificate ? openssl(VERIFY_FAILED, "certificate verify failed") + " (" + shortened + ")" : shortened;
    }

    /** Whether a handshake failed because either side refused the other's certificate. */
    public static boolean isRefusedCertificate(Throwable failure) {
        return failure != null && (failure instanceof CertificateException || isRefusedCertificate(failure.getCause())
                || TlsAlert.receivedIn(String.valueOf(failure.getMessage())) == TlsAlert.CERTIFICATE_UNKNOWN);
    }

    /** The text for a fatal alert from the peer. */
    public static String alert(int code) {
        return Stream.of(TlsAlert.values()).filter(alert -> alert.code() == code).map(TlsAlert::text).findFirst().orElse("received TLS alert " + code);
    }

    static String openssl(int reason, String text) {
        return "error:%08X:SSL routines::%s".formatted(SSL_LIBRARY | reason, text);
    }
}
