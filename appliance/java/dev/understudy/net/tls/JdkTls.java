package dev.understudy.net.tls;

import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import org.slf4j.LoggerFactory;

/** Makes the JDK's TLS behave like OpenSSL where the API has no setting for that. */
public final class JdkTls {
    private static final String GROUPS = "jdk.tls.namedGroups";

    private JdkTls() {
    }

    /** Sets the process-wide options. Call before creating any TLS context, because the JDK reads them only once. */
    public static void configure() {
        // As in Open vSwitch, no session is resumed: each client authenticates again. TlsIdentity rules out resumption by session id.
        System.setProperty("jdk.tls.server.newSessionTicketCount", "0");
        // With TLS 1.2 the JDK would still announce a ticket, and OpenSSL fails the handshake when none follows.
        System.setProperty("jdk.tls.server.enableSessionTicketExtension", "false");
        // A server has no use for the requested name, and the JDK would refuse one with an underscore or a trailing dot.
        System.setProperty("jdk.tls.server.disableExtensions", "server_name");
    }

    /** Saves CPU time in a process that makes one handshake and ends. Call before creating any TLS context. */
    public static void preferQuickStart() {
        // A client sends keys for X25519 and for its first NIST curve. The first key on P-256 computes a large table, so P-384 goes before it.
        if (System.getProperty(GROUPS) == null) {
            System.setProperty(GROUPS, "x25519,secp384r1,secp256r1,secp521r1,x448,ffdhe2048,ffdhe3072,ffdhe4096,ffdhe6144,ffdhe8192");
        }
    }

    /**
     * Ends a handshake with a given alert. Call only from a trust manager that is about to refuse a certificate.
     *
     * <p>Left alone, the JDK answers every bad client certificate with {@code certificate_unknown}, and TLS 1.3 encrypts the alert, so it cannot be
     * replaced afterwards. This needs {@code --add-opens=java.base/sun.security.ssl=ALL-UNNAMED}, which the launcher gives. Without it, the certificate is
     * still refused, with the JDK's alert.
     *
     * @param transport the JDK's engine or socket
     */
    static void abort(Object transport, TlsAlert alert, Exception cause) {
        try {
            Field field = transport.getClass().getDeclaredField("conContext");
            Class<?> alerts = Class.forName("sun.security.ssl.Alert");
            Field constant = alerts.getDeclaredField(alert.name());
            Method fatal = field.getType().getDeclaredMethod("fatal", alerts, Throwable.class);
            field.setAccessible(true);
            constant.setAccessible(true);
            fatal.setAccessible(true);
            fatal.invoke(field.get(transport), constant.get(null), cause);
        } catch (InvocationTargetException expected) {
            // The method always throws, after it has sent the alert.
        } catch (ReflectiveOperationException | InaccessibleObjectException e) {
            LoggerFactory.getLogger("stream_ssl").debug("cannot send the alert {}: {}", alert, e.toString());
        }
    }
}
