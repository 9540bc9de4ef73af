package dev.understudy.net.rpc;

import dev.understudy.net.socket.HostNames;
import dev.understudy.net.socket.Remote;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.nio.file.Path;

/**
 * Where a member listens for the others: {@code tcp:HOST:PORT}, {@code ssl:HOST:PORT} or {@code unix:FILE}, as {@link
 * dev.understudy.cluster.file} has accepted it. A host may be a name, which is looked up again whenever a connection has to be made.
 */
public record Address(String text) {
    private static final String UNIX = "unix";
    /** Where OVSDB is when no port is said. */
    private static final int PORT_DEFAULT = 6640;

    public boolean isUnix() {
        return text.startsWith(UNIX + ":");
    }

    /** The host, without brackets. */
    public String host() {
        String host = text.substring("tcp:".length(), text.lastIndexOf(':'));
        return host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
    }

    int port() {
        String port = text.substring(text.lastIndexOf(':') + 1);
        return port.isEmpty() ? PORT_DEFAULT : Integer.parseInt(port);
    }

    /** Whether members at such addresses show the certificates that they show clients. */
    public boolean isSsl() {
        return text.startsWith("ssl:");
    }

    /** Of one that is no UNIX socket. Waits for the name to be looked up. */
    InetSocketAddress socket() throws UnknownHostException {
        return new InetSocketAddress(HostNames.resolveOrLastKnown(host()), port());
    }

    /** Of a UNIX socket, whose name may be relative to a directory. */
    Path file(Path runDirectory) {
        return ((Remote.FilePlace) Remote.parse(text, runDirectory).place()).path();
    }

    /** The form in which logs store it and members send it. */
    public String target() {
        if (isUnix()) {
            try {
                return new URI(UNIX, text.substring(UNIX.length() + 1), null).toString();
            } catch (URISyntaxException e) {
                throw new IllegalArgumentException(text, e);
            }
        }
        return (host().indexOf(':') >= 0 ? "[" + host() + "]" : host()) + ":" + port();
    }

    /** The part before the first colon. */
    public String method() {
        return text.substring(0, text.indexOf(':'));
    }

    /**
     * The text of an address in the log. An IPv4 address gets brackets if this one has them.
     *
     * @param method empty for that of this address
     */
    public String sibling(String method, String target) {
        if (target.startsWith(UNIX + ":")) {
            return UNIX + ":" + URI.create(target).getSchemeSpecificPart();
        }
        int colon = target.lastIndexOf(':');
        boolean needsBrackets = !isUnix() && text.startsWith("[", "tcp:".length()) && host().indexOf(':') < 0 && !target.startsWith("[");
        return ((method.isEmpty() ? isSsl() : method.equals("ssl")) ? "ssl:" : "tcp:")
                + (needsBrackets ? "[" + target.substring(0, colon) + "]" + target.substring(colon) : target);
    }
}
