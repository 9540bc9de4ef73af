package dev.understudy.pair.host;

import dev.understudy.net.group.Presence;
import dev.understudy.pair.peering.Participation;
import dev.understudy.pair.peering.Peers;
import dev.understudy.pair.peering.RequestOutcome;
import dev.understudy.pair.register.PacemakerMove;
import dev.understudy.pair.vote.VoterUpkeep;
import dev.understudy.serve.configuration.AdministrationException;
import dev.understudy.serve.configuration.FailoverMode;
import dev.understudy.serve.configuration.FailoverSettings;
import dev.understudy.serve.role.CommitPolicy;
import dev.understudy.serve.role.RoleStatus;
import dev.understudy.serve.role.ServerId;
import dev.understudy.serve.transact.Copies;
import dev.understudy.serve.transact.Siblings;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The servers that share a database's records with this one. A backup is connected only to the active server. */
record PairSiblings(Participations participations, Participation participation, FailoverSettings failover) implements Siblings {
    @Override
    public String database() {
        return participation.database();
    }

    @Override
    public Map<String, Copies.Channel> channels() {
        Peers peers = participations.peers();
        return peers.comparable(participation.database()).keySet().stream()
                .collect(Collectors.toMap(name -> name, name -> message -> peers.call(participation.database(), new ServerId(name), message)));
    }

    @Override
    public boolean leads() {
        return participation.roleStatus() != null && participation.roleStatus().isActive();
    }

    @Override
    public Optional<String> shortage(Set<String> remaining) {
        RoleStatus status = participation.roleStatus();
        if (status != null && status.policy() instanceof CommitPolicy.SyncStrict(int backups) && status.isInSync(participation.self())
                && status.register().backups() <= backups) {
            return Optional.of("too few backups would remain for the commit policy sync-strict");
        }
        // A removed voter stays in this server's --group until the restart that the drain prepares.
        List<String> voters = participations.registers().flatMap(SharedRegisters::voters).map(VoterUpkeep::remaining).orElse(List.copyOf(failover.voters()));
        long present = Stream.ofNullable(participations.group()).flatMap(group -> group.members().stream())
                .filter(member -> !member.isSelf() && member.presence() == Presence.PRESENT && voters.contains(member.name())).count();
        return voters.isEmpty() || present > voters.size() / 2 ? Optional.empty() : Optional.of("the other voters are not a majority");
    }

    @Override
    public void handOver(String server) {
        if (failover.mode() == FailoverMode.EXTERNAL) {
            throw new AdministrationException("this server is active; move the promoted role with the cluster manager first"
                    + PacemakerMove.command(failover, server).map(command -> ": " + command).orElse(""));
        } else if (!failover.forwardsWrites()) {
            throw new AdministrationException(NO_SUCCESSOR);
        }
        RequestOutcome outcome = participations.pairing().switchOver(participation.database(), server).join();
        if (!outcome.done()) {
            throw new AdministrationException(participation.database() + ": " + outcome.text());
        }
    }
}
