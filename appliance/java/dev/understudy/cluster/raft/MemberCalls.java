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
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;

/** Sends the requests of one run of a server, each in its {@link Envelope}. Thread-safe; a call blocks until it is answered or has timed out. */
final class MemberCalls implements AutoCloseable {

    /** The second attempt has the ticket, unless the recipient has restarted in between. */
    private static final int LIMIT_ATTEMPTS = 3;

    /** A server that refuses every call must not cost a TLS handshake for each. */
    private static final long RECONNECT_PAUSE_NS = TimeUnit.SECONDS.toNanos(1);

    private final MemberSettings settings;
    private final String sender;
    private final long run = new RandomUuids().nextLow();
    private final Map<String, Network.Peer> peers = new ConcurrentHashMap<>();
    private final Map<String, Long> tickets = new ConcurrentHashMap<>();
    private final Map<String, Long> reconnectedNs = new ConcurrentHashMap<>();
    private volatile boolean isClosed;

    /** @param isMember whether the recipients are to drop the requests of this server's earlier runs from now on */
    MemberCalls(MemberSettings settings, boolean isMember) {
        this.settings = settings;
        this.sender = isMember ? settings.self() : "";
    }

    Network.Peer peer(String target) {
        Network.Peer peer = peers.computeIfAbsent(target, _ -> settings.peer(new Address(target)));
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
                Envelope envelope = new Envelope(sender, settings.address(), run, tickets.getOrDefault(target, 0L), subject);
                byte[] answer = peer.call(call, envelope.seal(request), meanwhile);
                OptionalLong ticket = Envelope.ticketIn(answer);
                if (ticket.isEmpty()) {
                    return answer;
                }
                tickets.put(target, ticket.getAsLong());
            }
            throw new RefusedCallException("another process uses this server's own id, " + Member.shortName(sender)
                    + "; look for a cloned database file or host");
        } catch (RefusedCallException e) {
            // The address may have led to another server when the connections were made.
            long nowNs = System.nanoTime();
            if (reconnectedNs.merge(target, nowNs, (lastNs, _) -> nowNs - lastNs < RECONNECT_PAUSE_NS ? lastNs : nowNs) == nowNs) {
                peer.closeIdle();
            }
            throw e;
        }
    }

    @Override
    public void close() {
        isClosed = true;
        peers.values().forEach(Network.Peer::close);
    }
}
