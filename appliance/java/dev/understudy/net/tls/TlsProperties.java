package dev.understudy.net.tls;

import dev.understudy.net.socket.NettyProperties;

/** The TLS settings that exist only as system properties. */
public final class TlsProperties {
    private TlsProperties() {}

    /** Call before creating any TLS context, because the JDK and Netty read them only once. */
    public static void set() {
        NettyProperties.set();
        // As in Open vSwitch, no session is resumed, so each connection has its certificate checked.
        System.setProperty("jdk.tls.server.newSessionTicketCount", "0");
        System.setProperty("jdk.tls.server.enableSessionTicketExtension", "false");
        // A server has no use for the requested name, and the JDK would refuse one with an underscore or a trailing dot.
        System.setProperty("jdk.tls.server.disableExtensions", "server_name");
    }
}
