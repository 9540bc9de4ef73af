package dev.understudy.pair.host;

import dev.understudy.pair.peering.Participation;
import dev.understudy.pair.peering.Peers;
import dev.understudy.pair.peering.RequestOutcome;
import dev.understudy.serve.configuration.AdministrationException;
import dev.understudy.serve.configuration.FailoverMode;
import dev.understudy.serve.configuration.FailoverSettings;
import dev.understudy.serve.role.ServerId;
import dev.understudy.serve.transact.Copies;
import dev.understudy.serve.transact.Siblings;
import java.util.Map;
import java.util.stream.Collectors;

/** The servers that share a database's records with this one. A backup is connected only to the active server. */
record PairSiblings(Participations participations, Participation participation, FailoverSettings failover) implements Siblings {
    @Override
    public Map<String, Copies.Channel> channels() {
        Peers peers = participations.peers();
        return peers.comparable(participation.database()).keySet().stream()
                .collect(Collectors.toMap(name -> name, name -> message -> peers.call(participation.database(), new ServerId(name), message)));
    }

    @Override
    public void handOver(String server) {
        if (participation.roleStatus() == null || !participation.roleStatus().isActive()) {
            return;
        } else if (failover.mode() == FailoverMode.EXTERNAL) {
            throw new AdministrationException("this server is active; move the promoted role with the cluster manager first");
        } else if (!failover.forwardsWrites()) {
            throw new AdministrationException("this server is active and has no --forward-writes, so clients that know only its address would lose "
                    + "write access; if there are none, first run: understudy switchover");
        }
        RequestOutcome outcome = participations.pairing().switchOver(participation.database(), server).join();
        if (!outcome.done()) {
            throw new AdministrationException(participation.database() + ": " + outcome.text());
        }
    }
}
