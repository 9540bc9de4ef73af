package dev.understudy.pair.peering;

import dev.understudy.pair.protocol.Event;
import dev.understudy.serve.role.RoleStatus;
import dev.understudy.serve.role.ServerId;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Tells backups that keep their own register when the process of their active server has ended ({@link Event.Ended}). Used on the executor of
 * {@link Peers}.
 */
final class Departures {
    private final LocalServer home;
    /** For each server that is still connected in another way, and each database, a lost connection that shows where that server listens. */
    private final Map<ServerId, Map<String, PeerChannel>> dialled = new HashMap<>();

    Departures(LocalServer home) {
        this.home = home;
    }

    /** @param remaining the connections that are still up */
    void down(PeerLink link, Collection<PeerLink> remaining) {
        ServerId server = link.hello().server();
        if (link.isDialled()) {
            link.databases().forEach(database -> dialled.computeIfAbsent(server, _ -> new TreeMap<>()).put(database, link.connection()));
        }
        if (dialled.containsKey(server) && remaining.stream().noneMatch(other -> other.hello().server().equals(server))) {
            dialled.remove(server).forEach((database, lost) -> Optional.ofNullable(home.find(database)).map(LocalServer.Kept::participation)
                    .filter(backup -> needsEvidence(backup, server)).ifPresent(backup -> lost.ifPortIsClosed(() -> backup.tell(new Event.Ended(server)))));
        }
    }

    private static boolean needsEvidence(Participation participation, ServerId server) {
        RoleStatus status = participation.isAlone() ? participation.roleStatus() : null;
        return status != null && status.role() != RoleStatus.Role.REPLICA && status.epoch().active().equals(server);
    }
}
