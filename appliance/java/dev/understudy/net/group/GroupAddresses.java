package dev.understudy.net.group;

import dev.understudy.net.socket.HostNames;
import dev.understudy.net.socket.IpText;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the addresses of the members. Resolving blocks, and must not run on virtual threads, whose carriers the heartbeats need. */
final class GroupAddresses {
    private static final Logger LOG = LoggerFactory.getLogger("group");

    private final GroupSettings settings;
    private final RepeatedWarnings warnings;
    private final CompletableFuture<InetAddress> own = new CompletableFuture<>();
    private volatile boolean areOthersLocal;

    GroupAddresses(GroupSettings settings, RepeatedWarnings warnings) {
        this.settings = settings;
        this.warnings = warnings;
    }

    /** Resolves the other members, and returns those that have ever had an address. */
    List<InetSocketAddress> others() {
        List<InetSocketAddress> others = new ArrayList<>();
        for (MemberAddress member : settings.others()) {
            try {
                others.add(new InetSocketAddress(HostNames.resolveOrLastKnown(member.host()), member.port()));
            } catch (UnknownHostException e) {
                warnings.about(member.toString(), "the host name of member " + member + " is unknown; retrying (if this persists, check DNS and --group)");
            }
        }
        areOthersLocal = others.stream().filter(other -> other.getAddress().isLoopbackAddress()).count() == settings.others().size();
        return others;
    }

    /** Resolves the address to listen on. */
    InetSocketAddress listening() throws UnknownHostException {
        MemberAddress self = settings.own();
        InetAddress address = HostNames.resolve(self.host());
        if (!HostNames.isPlaceholder(self.host(), address)) {
            return new InetSocketAddress(address, self.port());
        }
        LOG.info("{} resolves to the loopback address {}, so this member listens on all addresses", self.host(), address.getHostAddress());
        return new InetSocketAddress(self.port());
    }

    void bound(InetAddress address) {
        if (!address.isAnyLocalAddress() || IpText.isAddress(settings.own().host())) {
            own.complete(address);
        }
    }

    /** Another member has connected to this address. A socket that its deadline has closed meanwhile reports the wildcard address, which is ignored. */
    void reachedAt(InetAddress address) {
        if (!address.isAnyLocalAddress() && (!address.isLoopbackAddress() || areOthersLocal)) {
            own.complete(address);
        }
    }

    /**
     * The address at which the others reach this member; null until it is known. JGroups drops discovery requests to any other, so a member that listens
     * on all addresses learns it from the first member that connects.
     */
    InetAddress own() {
        return own.getNow(null);
    }
}
