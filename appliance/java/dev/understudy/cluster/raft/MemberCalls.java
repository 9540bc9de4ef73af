package dev.understudy.cluster.raft;

import dev.understudy.net.rpc.Address;
import dev.understudy.net.rpc.Call;
import dev.understudy.net.rpc.Network;
import dev.understudy.net.rpc.RefusedCallException;
import dev.understudy.serve.transact.RandomUuids;
import java.io.IOException;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;

/** Sends the requests of one run of a server, each in its {@link Envelope}. Thread-safe; a call blocks until it is answered or has timed out. */
final class MemberCalls implements AutoCloseable {

    /** The second attempt has the ticket, unless the recipient has restarted in between. */
    private static final int LIMIT_ATTEMPTS = 3;

    private final MemberSettings settings;
    private final String sender;
    private final String ownTarget;
    private final long run = new RandomUuids().nextLow();
    private final Map<String, Network.Peer> peers = new ConcurrentHashMap<>();
    private final Map<String, Long> tickets = new ConcurrentHashMap<>();
    private volatile boolean isClosed;

    /** @param isMember whether the recipients are to drop the requests of this server's earlier runs from now on */
    MemberCalls(MemberSettings settings, boolean isMember) {
        this.settings = settings;
        this.sender = isMember ? settings.self() : "";
        this.ownTarget = new Address(settings.address()).target();
    }

    /** @param target an address as the log writes it */
    Network.Peer peer(String target) {
        Network.Peer peer = peers.computeIfAbsent(target, _ -> settings.network().peer(new Address(new Address(settings.address()).sibling(target)),
                settings.runDirectory(), settings.credentials()));
        if (isClosed) {
            peer.close();
        }
        return peer;
    }

    /** @param meanwhile run while the request is on its way, perhaps more than once */
    byte[] call(String target, Call call, Envelope.Subject subject, MessageLite request, Runnable meanwhile) throws IOException {
        Network.Peer peer = peer(target);
        try {
            for (int attempt = 0; attempt < LIMIT_ATTEMPTS; attempt++) {
                byte[] answer = peer.call(call, new Envelope(sender, ownTarget, run, tickets.getOrDefault(target, 0L), subject).seal(request), meanwhile);
                OptionalLong ticket = Envelope.ticketIn(answer);
                if (ticket.isEmpty()) {
                    return answer;
                }
                tickets.put(target, ticket.getAsLong());
            }
            throw new RefusedCallException("another process uses the id of server " + Member.shortName(sender));
        } catch (RefusedCallException e) {
            // The address may have led to another server when the connections were made.
            peer.closeIdle();
            throw e;
        }
    }

    @Override
    public void close() {
        isClosed = true;
        peers.values().forEach(Network.Peer::close);
    }
}
