package dev.understudy.pair.peering;

import dev.understudy.pair.protocol.Message;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.RoleStatus;
import dev.understudy.serve.role.ServerId;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Who may say what (docs/failover.md, "Whom a server believes"). A name proves nothing. A server is believed in everything when it was found at an address that
 * an operator named, when it has proved who it is by its certificate or the group's secret, or when it is known again by its key. Whoever else is let in may
 * follow, and nothing more: it cannot end the epoch of anybody, hand anything over, or be a source. Any thread may call.
 */
final class PeerTrust {
    /** Behind the name of who may only be a replica, and has not shown that the name is its own. No server is called so: the character is in no name. */
    private static final String REPLICA = "@replica";

    private final Supplier<Membership> membership;
    /** By what servers are known again: those that were found or have proved who they are, and members since they were first heard of. */
    private final Map<ServerId, String> identities = new ConcurrentHashMap<>();

    PeerTrust(Supplier<Membership> membership) {
        this.membership = membership;
    }

    /** A server has said hello: if it was found or has proved who it is, it is known again from now on. */
    void meet(PeerLink link) {
        if (link.isDialled() || link.isProven()) {
            identities.put(link.server(), link.fingerprint());
        }
    }

    /** This server, which was told to, hands over to another: so that is known again from now on, whatever was known by its name before. */
    void handOver(PeerLink link) {
        if (!link.isRestricted()) {
            identities.put(link.server(), link.fingerprint());
        }
    }

    /** Whether a server is the one whose name it says, beyond doubt. */
    boolean isKnown(PeerLink link, ServerId name) {
        return link.isDialled() || link.isProven() || link.fingerprint().equals(identities.get(name));
    }

    /** Whether a server has a certificate that only servers have, and is in the group if there is one. */
    boolean isCertified(PeerLink link, ServerId name) {
        return link.connection().serverProof().isServer() && (!membership.get().isClosed() || membership.get().isNamed(name));
    }

    /** Whether a server has to prove that it belongs to the group. */
    boolean wantsProof(ServerId name) {
        return membership.get().isNamed(name);
    }

    /**
     * Whether everything is believed that a server says.
     *
     * @param members who was ever active or in sync
     */
    private boolean believes(PeerLink link, ServerId name, Set<ServerId> members) {
        return !link.isRestricted() && (isKnown(link, name) || !membership.get().isClosed() && members.contains(name) && !identities.containsKey(name));
    }

    /** Whether everything is believed that a server says of a database in which this one has no part yet. */
    boolean believes(PeerLink link) {
        return believes(link, link.server(), Set.of());
    }

    /**
     * The same of one in which it has. A member that is believed is known again from then on, and so is who has become a backup in sync on this connection: if
     * the one that had the name before has lost its disk, it has lost its key.
     */
    boolean believes(PeerLink link, Participation participation) {
        boolean isKnown = isKnown(link, link.server());
        boolean isBelieved = believes(link, link.server(), participation.members()) || !isKnown && hasJoined(link, participation);
        if (isBelieved && !isKnown) {
            identities.put(link.server(), link.fingerprint());
        }
        return isBelieved;
    }

    private boolean hasJoined(PeerLink link, Participation participation) {
        RoleStatus roleStatus = participation.roleStatus();
        boolean isInSync = roleStatus != null && roleStatus.isActive() && roleStatus.register().inSync().contains(link.server());
        return mayBeBackup(link, link.server()) && link.hasJoined(participation.database(), isInSync);
    }

    /** Whether a server may become a backup here. */
    boolean mayBeBackup(PeerLink link, ServerId name) {
        return !link.isRestricted() && (!membership.get().isClosed() || membership.get().isNamed(name) && believes(link, name, Set.of()));
    }

    /** What a server is called here: as it says, unless that may be the name of another, and this one a replica that harms nobody under a name of its own. */
    ServerId nameOf(PeerLink link, ServerId said) {
        boolean isTaken = link.isRestricted() || membership.get().isNamed(said) && !mayBeBackup(link, said);
        return isTaken && !isKnown(link, said) ? new ServerId(said.name() + REPLICA) : said;
    }

    /** Why a message of a server that is not believed is not handed on, or null when it is. */
    static String objection(PeerLink link, RoleStatus roleStatus, Message message) {
        boolean isFollowers = switch (message) {
            case Message.Follow _, Message.Start _, Message.Copy _, Message.Held _ -> true;
            case Message.Common _, Message.Contents _, Message.Records _, Message.Committed _, Message.AskAgain _, Message.HandOver _,
                    Message.Superseded _ -> false;
        };
        if (!isFollowers) {
            return link.server() + " is not authenticated, and may only follow";
        } else if (roleStatus == null) {
            return message.epoch().equals(Epoch.NONE) ? null : "replication is still starting";
        }
        return message.epoch().isAfter(roleStatus.epoch())
                ? link.server() + " claims epoch " + message.epoch() + ", but is not authenticated" : null;
    }

    /**
     * A follower's message without what it may not say.
     *
     * @param isBelieved whether it may say what was committed
     * @param isReplica whether it may only be a replica
     */
    static Message asAllowed(Message message, boolean isBelieved, boolean isReplica) {
        return switch (message) {
            case Message.Follow follow -> new Message.Follow(follow.epoch(), follow.question(), follow.probes(), follow.replica() || isReplica,
                    isBelieved && !isReplica ? follow.told() : null);
            case Message.Start start -> new Message.Start(start.epoch(), start.replica() || isReplica, start.from());
            case Message.Copy copy -> new Message.Copy(copy.epoch(), copy.replica() || isReplica);
            default -> message;
        };
    }
}
