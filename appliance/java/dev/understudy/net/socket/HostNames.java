package dev.understudy.net.socket;

import java.security.Security;

/** For how long this process remembers what the name of a host means. */
public final class HostNames {
    private static final String REMEMBERED_SECONDS = "1";

    private HostNames() {}

    /** Hosts change their addresses, pods at each start, and the JDK would go to the old one for 30 seconds. It reads this at its first look-up. */
    public static void forgetSoon() {
        Security.setProperty("networkaddress.cache.ttl", REMEMBERED_SECONDS);
        Security.setProperty("networkaddress.cache.negative.ttl", "0");
    }
}
