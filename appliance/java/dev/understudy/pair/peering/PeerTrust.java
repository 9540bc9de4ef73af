package dev.understudy.pair.peering;

import dev.understudy.net.tls.ServerProof;
import dev.understudy.pair.protocol.Message;
import dev.understudy.serve.access.Principal;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.RoleStatus;
import dev.understudy.serve.role.ServerId;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;

/** Authenticates the other side of a {@link PeerLink} (docs/failover.md, "Authentication"). Its name proves nothing. Thread-safe. */
final class PeerTrust {
    /** Ends the name of a guest here, so that it cannot collide with a server's. No valid name has it. */
    private static final String GUEST_SUFFIX = "@replica";

    /** What a peer has proved. Restricted clients never get as far as a link. */
    enum Standing {
        /** It was reached at a configured address, has the group's secret or a listed certificate, or has a known key where neither is required. */
        SERVER,
        /** An administrator where no proof is required. It may follow, and becomes a server by getting in sync. */
        CANDIDATE,
        /** An administrator without the proof that is required. It may follow as a replica, and leaves no trace in status, metrics or files. */
        GUEST;

        Principal principal() {
            return this == SERVER ? Principal.SERVER : Principal.ADMINISTRATOR;
        }
    }

    private final LocalServer home;

    PeerTrust(LocalServer home) {
        this.home = home;
    }

    /** Whether a client needs the group's secret or a listed certificate in order to be a backup, and has not shown the certificate. */
    boolean requiresProof(ServerProof proof) {
        return home.membership().isClosed() || proof.isStranger();
    }

    /** Whether a server has a certificate that only servers have, and is in the group if there is one. */
    boolean isCertified(PeerChannel connection, ServerId name) {
        return connection.serverProof().isServer() && (!home.membership().isClosed() || home.membership().isNamed(name));
    }

    /** Whether the group's secret would authenticate a server. */
    boolean acceptsSecret(PeerChannel connection, ServerId name) {
        return !connection.serverProof().isStranger() && home.membership().isNamed(name);
    }

    Standing standing(PeerLink link, ServerId name) {
        if (link.isDialled() || link.isProven()) {
            return Standing.SERVER;
        } else if (requiresProof(link.connection().serverProof())) {
            return Standing.GUEST;
        }
        return home.partnerKeys().recognizes(name, link.fingerprint()) ? Standing.SERVER : Standing.CANDIDATE;
    }

    /**
     * Remembers the key of a server that was dialled or has proved who it is. Only once for each connection: a half-open one may still show the key of a
     * disk that has been replaced.
     */
    void meet(PeerLink link) {
        if (link.isDialled() || link.isProven()) {
            home.partnerKeys().remember(link.server(), link.fingerprint());
        }
    }

    /** Takes the key of a member whose key was never stored. */
    void recognize(PeerLink link) {
        if (link.standing() == Standing.CANDIDATE) {
            home.partnerKeys().rememberIfNeverStored(link.server(), link.fingerprint());
        }
    }

    /**
     * Learns the keys of the other backups from what an active server has just said. A deposed server may know outdated keys.
     *
     * @param links all connections. A server that is recognized on one of them keeps its key
     */
    void learnPartners(PeerLink link, Collection<PeerLink> links) {
        Hello theirs = link.hello();
        if (link.isKnown() && theirs.databases().entrySet().stream().anyMatch(database -> leads(database.getKey(), database.getValue()))) {
            Map<ServerId, String> partners = new TreeMap<>(theirs.partners());
            links.stream().filter(PeerLink::isKnown).forEach(direct -> partners.remove(direct.server()));
            partners.forEach(home.partnerKeys()::learn);
        }
    }

    private boolean leads(String database, Hello.Described theirs) {
        LocalServer.Kept kept = home.find(database);
        return theirs.isActive() && kept != null && !kept.epoch().isAfter(theirs.epoch());
    }

    /** A backup is about to be in sync. Its key replaces any earlier one, because a server that loses its disk loses its key too. */
    void admit(PeerLink link) {
        if (link.standing() == Standing.CANDIDATE) {
            home.partnerKeys().remember(link.server(), link.fingerprint());
        }
    }

    /** The name that a peer has here. */
    ServerId nameOf(PeerLink link, ServerId said) {
        return standing(link, said) == Standing.GUEST ? new ServerId(said.name() + GUEST_SUFFIX) : said;
    }

    static boolean isGuest(ServerId name) {
        return name.name().endsWith(GUEST_SUFFIX);
    }

    /**
     * Why a follower that is not a {@link Standing#SERVER} is ignored, or null. A later epoch would depose this server, and an acknowledgement under the name
     * of a backup in sync would count as that backup's.
     */
    static String objection(ServerId follower, RoleStatus roleStatus, Message message) {
        if (roleStatus == null) {
            return message.epoch().equals(Epoch.NONE) ? null : "replication is still starting";
        } else if (roleStatus.register().inSync().contains(follower)) {
            return follower + " does not have the key of the server that is in sync under that name, so it must join as a new backup";
        }
        return message.epoch().isAfter(roleStatus.epoch()) ? follower + " claims epoch " + message.epoch() + ", but is not authenticated" : null;
    }

    /** Whether a follower asks to become a backup. */
    static boolean joinsAsBackup(Message message) {
        return message instanceof Message.Follow follow && !follow.replica() || message instanceof Message.Copy copy && !copy.replica();
    }

    /** A follower's message without what only a server may say: what was committed. A guest is always a replica. */
    static Message asAllowed(Message message, Standing standing) {
        boolean isGuest = standing == Standing.GUEST;
        return standing == Standing.SERVER ? message : switch (message) {
            case Message.Follow follow ->
                    new Message.Follow(follow.epoch(), follow.question(), follow.probes(), follow.replica() || isGuest, null, follow.isPromoting());
            case Message.Start start -> new Message.Start(start.epoch(), start.replica() || isGuest, start.from());
            case Message.Copy copy -> new Message.Copy(copy.epoch(), copy.replica() || isGuest);
            default -> message;
        };
    }
}
