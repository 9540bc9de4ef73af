package dev.understudy.net.group;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The addresses behind the hosts of the list. Once a host's name was resolved nobody waits for a name server any more: a failure detector that does
 * suspects everybody when the name server is down. Any thread may call.
 */
final class HostAddresses {
    private final Map<String, InetAddress> known = new ConcurrentHashMap<>();

    /** Where a member listens. Waits for a name server only when its host was never resolved. */
    InetSocketAddress of(MemberAddress member) throws UnknownHostException {
        InetAddress address = known.get(member.host());
        if (address == null) {
            address = InetAddress.getByName(member.host());
            known.put(member.host(), address);
        }
        return new InetSocketAddress(address, member.port());
    }

    /** Resolves a host's name again; waits. What was known stays when that fails. */
    void renew(MemberAddress member) {
        try {
            known.put(member.host(), InetAddress.getByName(member.host()));
        } catch (UnknownHostException failed) {
            // Tried again at the next turn.
        }
    }
}
