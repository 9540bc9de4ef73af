package dev.understudy.net.socket;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.Security;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Resolves the names of the hosts of other servers, and remembers their addresses for an outage of the name service. Thread-safe. */
public final class HostNames {
    private static final String REMEMBERED_SECONDS = "1";

    /** Debian's installer maps a host's own name to this address, which no other host can reach. */
    private static final String PLACEHOLDER = "127.0.1.1";

    private static final Map<String, InetAddress> LAST = new ConcurrentHashMap<>();

    private HostNames() {}

    /** Asks the name service, and blocks meanwhile. */
    public static InetAddress resolve(String host) throws UnknownHostException {
        try {
            InetAddress address = InetAddress.getByName(host);
            LAST.put(host, address);
            return address;
        } catch (UnknownHostException e) {
            throw unknown(host);
        }
    }

    /** The address that a name last resolved to. Never blocks. */
    public static InetAddress lastKnown(String host) throws UnknownHostException {
        InetAddress address = IpText.isAddress(host) ? resolve(host) : LAST.get(host);
        if (address == null) {
            throw unknown(host);
        }
        return address;
    }

    public static InetAddress resolveOrLastKnown(String host) throws UnknownHostException {
        try {
            return resolve(host);
        } catch (UnknownHostException e) {
            return lastKnown(host);
        }
    }

    private static UnknownHostException unknown(String host) {
        return new UnknownHostException("the host name " + host + " is unknown");
    }

    /** Whether a name stands for this host, without giving its real address. */
    public static boolean isPlaceholder(String host, InetAddress address) {
        return address.getHostAddress().equals(PLACEHOLDER) && !host.equals(PLACEHOLDER);
    }

    /** Whether listening failed because the host does not have the name or the address yet, as while it boots. */
    public static boolean isNotUp(IOException failure) {
        return failure instanceof UnknownHostException || String.valueOf(failure.getMessage()).contains("Cannot assign requested address");
    }

    /** Hosts change their addresses, pods at each start, and the JDK would go to the old one for 30 seconds. It reads this at its first look-up. */
    public static void forgetSoon() {
        Security.setProperty("networkaddress.cache.ttl", REMEMBERED_SECONDS);
        Security.setProperty("networkaddress.cache.negative.ttl", "0");
    }
}
