package dev.understudy.net.group;

import java.util.Collection;
import org.jgroups.Address;
import org.jgroups.protocols.TCP;

/**
 * JGroups' TCP transport, which here closes every connection that it drops at a view change. The original can forget one that is being made, and leave it
 * open. The other member then rejects each new connection as a duplicate, and never hears this one again.
 */
final class MemberTransport extends TCP {
    @Override
    public void retainAll(Collection<Address> members) {
        srv.forAllConnections((address, connection) -> {
            if (!members.contains(address)) {
                srv.removeConnectionIfPresent(address, connection);
            }
        });
    }
}
