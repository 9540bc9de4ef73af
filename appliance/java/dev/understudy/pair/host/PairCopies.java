package dev.understudy.pair.host;

import dev.understudy.pair.peering.LocalServer;
import dev.understudy.pair.peering.PairAdministration;
import dev.understudy.pair.peering.Participation;
import dev.understudy.serve.transact.Copies;
import java.util.Map;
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
