package dev.understudy.pair.peering;

import dev.understudy.pair.protocol.Event;
import dev.understudy.serve.role.RoleStatus;
import dev.understudy.serve.role.ServerId;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Tells backups that keep their own register when the process of their active server has ended ({@link Event.Ended}). Used on the executor of
 * {@link Peers}.
 */
final class Departures {
    private final LocalServer home;
    /** For each server that is still connected in another way, a lost connection that shows where it listens. */
    private final Map<ServerId, PeerChannel> dialled = new HashMap<>();

    Departures(LocalServer home) {
        this.home = home;
    }

    /** @param remaining the connections that are still up */
    void down(PeerLink link, Collection<PeerLink> remaining) {
        ServerId server = link.hello().server();
        if (link.isDialled()) {
            dialled.put(server, link.connection());
        }
        PeerChannel last = remaining.stream().anyMatch(other -> other.hello().server().equals(server)) ? null : dialled.remove(server);
        List<Participation> backups = last == null ? List.of() : link.hello().databases().keySet().stream().map(home::find).filter(Objects::nonNull)
                .map(LocalServer.Kept::participation).filter(participation -> needsEvidence(participation, server)).toList();
        if (!backups.isEmpty()) {
            last.ifPortIsClosed(() -> backups.forEach(backup -> backup.tell(new Event.Ended(server))));
        }
    }

    private static boolean needsEvidence(Participation participation, ServerId server) {
        RoleStatus status = participation == null || !participation.isAlone() ? null : participation.roleStatus();
        return status != null && status.role() != RoleStatus.Role.REPLICA && status.epoch().active().equals(server);
    }
}
