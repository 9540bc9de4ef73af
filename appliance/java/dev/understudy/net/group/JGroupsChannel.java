package dev.understudy.net.group;

import dev.understudy.net.wire.DeserializationGuard;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jgroups.Address;
import org.jgroups.BytesMessage;
import org.jgroups.JChannel;
import org.jgroups.Message;
import org.jgroups.Receiver;
import org.jgroups.View;
import org.jgroups.logging.LogFactory;
import org.jgroups.protocols.FD_ALL3;
import org.jgroups.protocols.MERGE3;
import org.jgroups.protocols.NAKACK4;
import org.jgroups.protocols.TCP;
import org.jgroups.protocols.TCPPING;
import org.jgroups.protocols.UNICAST4;
import org.jgroups.protocols.pbcast.GMS;

/** This member's part in JGroups: the stack of protocols, and the only class that builds it (docs/decisions/group.md says why so). */
final class JGroupsChannel {
    private static final String CLUSTER = "understudy";
    /** How often a member tells the others that it lives. */
    private static final long HEARTBEAT_MS = 300;
    /** How long a member may be silent before it is asked. */
    static final long SILENCE_LIMIT_MS = 1_200;
    /** How long to look for others before being the first. */
    private static final long JOIN_LIMIT_MS = 1_000;
    /** How often to ask for them in that time: of two connections that two members open to each other at once one is closed, with what it carried. */
    private static final int JOIN_REQUESTS = 10;
    /** How long others may take to confirm a view, or to take leave. */
    private static final long VIEW_LIMIT_MS = 1_000;
    /** Members that found no view in common, after a cut or because they were started at once, find each other within this time. */
    private static final long MERGE_MIN_MS = 250;
    private static final long MERGE_MAX_MS = 750;
    /** No message is longer: 64 databases with 5 texts each. */
    static final int MESSAGE_LIMIT_BYTES = 512 << 10;
    /** So many messages may wait for a member that does not acknowledge; then the next is dropped, as it will be said again. */
    private static final int UNACKNOWLEDGED_LIMIT = 64;
    /** So many messages may wait for the network towards one member; then the next is dropped. */
    private static final int UNSENT_LIMIT = 32;
    private static final int THREADS_MAX = 64;

    private final JChannel channel;
    private final TCPPING discovery = new TCPPING();
    private final SuspicionProtocol verification;

    /** What the channel tells, on threads of JGroups. */
    interface Ear {
        /** Who is in the view now. */
        void viewed(Set<Incarnation> runs);

        /** What a member says. The bytes are not used afterwards. */
        void told(Incarnation from, byte[] bytes, int offset, int length);
    }

    /**
     * Builds the stack; nothing is sent before {@link #join}.
     *
     * @param own where this member listens
     */
    JGroupsChannel(Incarnation self, String name, InetSocketAddress own, MemberSockets sockets, Ear ear,
            Consumer<Incarnation> onSilence, Consumer<Incarnation> onHeard) throws Exception {
        LogFactory.setCustomLogFactory(new JGroupsLog.Factory());
        DeserializationGuard.enforce();
        verification = new SuspicionProtocol(onSilence, onHeard);
        TCP transport = new MemberTransport();
        transport.setBindAddress(own.getAddress()).setBindPort(own.getPort()).setPortRange(0);
        transport.setSockConnTimeout(Links.CONNECT_LIMIT_MS).setMaxLength(MESSAGE_LIMIT_BYTES);
        // A bundler's one thread would hold up heartbeats to everybody while it connects to a host that is down.
        transport.bundler("nb");
        // Nor may a member that reads nothing hold up what is for the others: each has a thread that writes to it.
        transport.nonBlockingSends(true).maxSendQueue(UNSENT_LIMIT);
        transport.useVirtualThreads(true);
        transport.getThreadPool().setMaxThreads(THREADS_MAX);
        transport.disableDiagnostics();
        transport.setSocketFactory(sockets);
        FD_ALL3 heartbeats = new FD_ALL3();
        heartbeats.setInterval(HEARTBEAT_MS).setTimeout(SILENCE_LIMIT_MS);
        channel = new JChannel(
                transport,
                discovery.<TCPPING>setInitialHosts(List.of(own)).<TCPPING>setPortRange(0).numDiscoveryRuns(JOIN_REQUESTS),
                new MERGE3().setMinInterval(MERGE_MIN_MS).setMaxInterval(MERGE_MAX_MS),
                heartbeats,
                verification,
                new NAKACK4().capacity(UNACKNOWLEDGED_LIMIT),
                new UNICAST4().capacity(UNACKNOWLEDGED_LIMIT),
                new GMS().printLocalAddress(false).joinTimeout(JOIN_LIMIT_MS).setLeaveTimeout(VIEW_LIMIT_MS)
                        .setViewAckCollectionTimeout(VIEW_LIMIT_MS));
        channel.name(name);
        channel.addAddressGenerator(() -> SuspicionProtocol.address(self));
        channel.setDiscardOwnMessages(true);
        channel.receiver(new Receiver() {
            @Override
            public void viewAccepted(View view) {
                ear.viewed(runs(view));
            }

            @Override
            public void receive(Message message) {
                if (message instanceof BytesMessage bytes && bytes.hasArray()) {
                    ear.told(SuspicionProtocol.incarnation(message.getSrc()), bytes.getArray(), bytes.getOffset(), bytes.getLength());
                }
            }
        });
    }

    private static Set<Incarnation> runs(View view) {
        Set<Incarnation> runs = new HashSet<>();
        for (Address address : view.getMembersRaw()) {
            runs.add(SuspicionProtocol.incarnation(address));
        }
        return runs;
    }

    /** Sets the addresses at which joins and merges look for other members. */
    void setOthers(List<InetSocketAddress> others) {
        discovery.setInitialHosts(others);
    }

    /** Looks for the others, or is the first. Waits. */
    void join() throws Exception {
        channel.connect(CLUSTER);
    }

    /**
     * Tells all others. May wait for the network; a message that others are not ready for is dropped. JGroups does not send it again, which would hold up all
     * later messages for one that a member missed while it joined.
     */
    void tell(byte[] bytes) throws Exception {
        channel.send(new BytesMessage(null, bytes).setFlag(Message.Flag.NO_RELIABILITY).setFlag(Message.TransientFlag.DONT_BLOCK));
    }

    void confirm(Incarnation run) {
        verification.confirm(run);
    }

    void refute(Incarnation run) {
        verification.refute(run);
    }

    /** Takes leave. Waits for the others. */
    void leave() {
        channel.close();
    }
}
