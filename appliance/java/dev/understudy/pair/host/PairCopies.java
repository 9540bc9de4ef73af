package dev.understudy.pair.host;

import dev.understudy.pair.peering.LocalServer;
import dev.understudy.pair.peering.PairAdministration;
import dev.understudy.pair.peering.Participation;
import dev.understudy.serve.role.DatabaseStatus;
import dev.understudy.serve.role.PeerStatus;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.RoleStatus;
import dev.understudy.serve.transact.Copies;
import dev.understudy.serve.transact.ServedDatabase;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * The servers that share a database's records with this one, for the comparison of contents.
 *
 * @param repairsItself whether a backup with wrong contents takes a fresh copy without being told
 */
record PairCopies(Participations participations, String database, boolean repairsItself) implements Copies {
    @Override
    public Map<String, Channel> others() {
        return participations.peers().comparable(database).entrySet().stream().collect(Collectors.toMap(Map.Entry::getKey, other -> other.getValue()::apply));
    }

    @Override
    public Optional<String> active() {
        return participations.known().stream().filter(each -> each.database().equals(database) && each.roleStatus().isFollowing())
                .map(each -> each.roleStatus().epoch().active().name()).filter(name -> !name.isEmpty()).findFirst();
    }

    /** A backup needs only its source, which compares with the rest. */
    @Override
    public List<String> absent() {
        Set<String> present = others().keySet();
        DatabaseStatus status = participations.known().stream().filter(each -> each.database().equals(database)).findFirst().orElse(null);
        if (status == null || status.isStandalone() || status.roleStatus().isFollowing() && !present.isEmpty()) {
            return List.of();
        }
        List<String> absent = status.peers().stream().filter(peer -> !peer.role().equals(PeerStatus.WITNESS)).map(peer -> peer.id().name())
                .filter(name -> !present.contains(name)).toList();
        return absent.isEmpty() && present.isEmpty() ? List.of("the partner") : absent;
    }

    /** An active server that was cut off or suspended may not know of its successor yet, but a shared register does. */
    @Override
    public CompletableFuture<Void> catchUp(ServedDatabase served, long reserveMs) {
        LocalServer.Kept kept = participations.find(database);
        RoleStatus status = kept == null || kept.participation() == null ? null : kept.participation().roleStatus();
        CompletableFuture<Register> register = new CompletableFuture<>();
        participations.registers().filter(_ -> status != null)
                .ifPresentOrElse(shared -> shared.store(database).read(register::complete), () -> register.complete(null));
        return register.thenCompose(current -> current != null && current.epoch().number() > status.epoch().number()
                ? CompletableFuture.failedFuture(new IOException(current.epoch().active() + " has become the active server"))
                : Copies.super.catchUp(served, reserveMs));
    }

    /** An active server goes on: only a person, or the cluster's manager, can tell whether a switchover is the smaller harm. */
    @Override
    public void discard(String reason) {
        LocalServer.Kept kept = participations.find(database);
        Participation participation = kept == null ? null : kept.participation();
        if (participation != null && participation.roleStatus() != null && !participation.roleStatus().isActive() && !participation.isDisqualified()) {
            participation.disqualify(reason);
            if (repairsItself) {
                participations.pairing().rejoin(database, PairAdministration.Rejoin.REPLACE);
            }
        }
    }
}
