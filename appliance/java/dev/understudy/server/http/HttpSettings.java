package dev.understudy.server.http;

import dev.understudy.serve.configuration.AdministrationException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Set;

/**
 * Where the endpoint listens, and who may see more than whether the server is up.
 *
 * @param address where to listen
 * @param token the file of the token that authorizes, or null when there is none
 * @param readers the common names of the certificates that authorize
 */
public record HttpSettings(InetSocketAddress address, Path token, Set<String> readers) {
    private static final int PORT_LIMIT = 0xffff;
    private static final String FORMAT = "expected [IP:]PORT, such as 127.0.0.1:9641 or [::1]:9641";

    /**
     * Reads an address: {@code [IP:]PORT}, on the loopback without an IP; one of IPv6 stands in brackets.
     *
     * @throws AdministrationException when it is none
     */
    public static InetSocketAddress address(String text) {
        int colon = text.lastIndexOf(':');
        String host = text.substring(0, Math.max(0, colon));
        if (host.startsWith("[") && host.endsWith("]")) {
            host = host.substring(1, host.length() - 1);
        } else if (host.contains(":")) {
            throw new AdministrationException(host.matches("[0-9a-fA-F:.]*") ? "an IPv6 address must be in square brackets" : FORMAT);
        } else if (colon < 0 && text.contains(".")) {
            throw new AdministrationException("the port is missing; " + FORMAT);
        }
        return new InetSocketAddress(colon < 0 ? InetAddress.getLoopbackAddress() : ip(host), port(text.substring(colon + 1)));
    }

    private static InetAddress ip(String host) {
        try {
            return InetAddress.ofLiteral(host);
        } catch (IllegalArgumentException e) {
            throw new AdministrationException("\"" + host + "\" is not an IP address");
        }
    }

    private static int port(String text) {
        try {
            int port = Integer.parseInt(text);
            if (port >= 0 && port <= PORT_LIMIT) {
                return port;
            }
        } catch (NumberFormatException e) {
            // Said below.
        }
        throw new AdministrationException("\"" + text + "\" is not a valid port number");
    }

    /** Whether only programs on this host can connect. */
    public boolean isLocal() {
        return address.getAddress().isLoopbackAddress();
    }
}
