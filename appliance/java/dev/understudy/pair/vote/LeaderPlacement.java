package dev.understudy.pair.vote;

import dev.understudy.cluster.raft.Member;
import dev.understudy.cluster.raft.MemberStatus;
import dev.understudy.serve.role.Register;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the lead of the voters away from a voter whose server is active, and rather with a witness than with a backup. When the active server dies, a new one
 * must be agreed on at once; if the voters had lost their leader too, they would have to elect one first.
 */
final class LeaderPlacement {
    private static final Logger LOG = LoggerFactory.getLogger("vote");

    private static final long TRY_EVERY_MS = 5_000;
    private static final long TRANSFER_LIMIT_MS = 1_000;
    /** How long each who should rather lead has for being elected. */
    private static final long TURN_MS = 200;
    /** A voter that answered this recently is there. */
    private static final long HEARD_LIMIT_MS = 700;
    /** A voter that lacks more, as one with a stalled disk soon does, would hold up all questions while it fails to take over. */
    private static final long LAG_LIMIT_ENTRIES = 1;

    private final VoteSettings settings;
    private long triedMs;

    LeaderPlacement(VoteSettings settings) {
        this.settings = settings;
    }

    /** What voters have to lose: 2 for an active server, 1 for one in sync; others are missing. */
    private static Map<String, Integer> duties(RegisterVoter voter) {
        Map<String, Integer> duties = new HashMap<>();
        for (Register register : voter.registers().values()) {
            register.inSync().forEach(server -> duties.merge(server.name(), 1, Math::max));
            duties.put(register.epoch().active().name(), 2);
        }
        return duties;
    }

    /** How long the voter here leaves it to those who should rather lead, when the leader is gone. */
    long turnMs(RegisterVoter voter, String gone) {
        Map<String, Integer> duties = duties(voter);
        Comparator<String> order = Comparator.<String>comparingInt(name -> duties.getOrDefault(name, 0)).thenComparing(Comparator.naturalOrder());
        String self = settings.electorate().self();
        return TURN_MS * settings.electorate().voters().stream().map(Voter::name)
                .filter(name -> !name.equals(gone) && order.compare(name, self) < 0).count();
    }

    /** Called every now and then. */
    void look(RegisterVoter voter, long nowMs) throws IOException {
        Member member = voter.member();
        if (member == null || !member.leads() || nowMs - triedMs < TRY_EVERY_MS && triedMs != 0) {
            return;
        }
        Map<String, Integer> duties = duties(voter);
        int own = duties.getOrDefault(settings.electorate().self(), 0);
        MemberStatus status = member.status();
        Optional<String> other = status.members().stream()
                .filter(peer -> peer.silentMs() >= 0 && peer.silentMs() < HEARD_LIMIT_MS && peer.matchIndex() >= status.committed() - LAG_LIMIT_ENTRIES)
                .map(MemberStatus.Peer::id)
                .filter(name -> duties.getOrDefault(name, 0) < own)
                .min(Comparator.comparing(name -> duties.getOrDefault(name, 0)));
        if (other.isPresent()) {
            triedMs = nowMs;
            LOG.debug("transferring leadership of the voters to {}, to keep failovers fast", other.get());
            Thread.ofPlatform().daemon().name("vote-transfer").start(() -> {
                try {
                    member.transfer(other.get(), TRANSFER_LIMIT_MS);
                } catch (IOException e) {
                    LOG.debug("cannot transfer leadership of the voters to {}: {}", other.get(), e.getMessage());
                }
            });
        }
    }
}
