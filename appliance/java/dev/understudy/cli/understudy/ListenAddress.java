package dev.understudy.cli.understudy;

import dev.understudy.cli.FatalException;
import io.netty.util.NetUtil;

/**
 * Where a server listens.
 *
 * @param host a name or an address, one of IPv6 without brackets
 */
public record ListenAddress(String host, int port) {
    private static final int PORT_MAX = 65_535;

    /**
     * Reads HOST or HOST:PORT; an address of IPv6 needs brackets only before a port.
     *
     * @param port that which is meant when none is given
     * @throws FatalException when it is neither
     */
    public static ListenAddress read(String text, int port) {
        int colon = text.lastIndexOf(':');
        boolean isBare = colon < 0 || text.endsWith("]") || text.indexOf(':') < colon && !text.startsWith("[");
        String host = isBare ? text : text.substring(0, colon);
        host = host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
        if (text.matches("(tcp|ssl):.*\\D.*")) {
            throw new FatalException("'" + text + "' is not HOST or HOST:PORT; leave out '" + text.substring(0, text.indexOf(':') + 1) + "'");
        } else if (host.isEmpty() || host.matches("ptcp|pssl|.*[\\s,/=\\[\\]].*") || host.contains(":") && !NetUtil.isValidIpV6Address(host)) {
            throw new FatalException("'" + text + "' is not HOST or HOST:PORT");
        }
        return new ListenAddress(host, isBare ? port : port(text.substring(colon + 1)));
    }

    /** Reads a port. */
    static int port(String text) {
        int port = text.matches("\\d{1,5}") ? Integer.parseInt(text) : 0;
        if (port < 1 || port > PORT_MAX) {
            throw new FatalException("'" + text + "' is not a port number from 1 to " + PORT_MAX);
        }
        return port;
    }

    /** HOST:PORT, as options have it. */
    @Override
    public String toString() {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }
}
