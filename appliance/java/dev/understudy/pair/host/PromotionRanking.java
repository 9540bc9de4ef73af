package dev.understudy.pair.host;

import dev.understudy.base.vlog.Level;
import dev.understudy.base.vlog.RateLimit;
import dev.understudy.net.group.DatabaseReport;
import dev.understudy.pair.protocol.Candidate;
import dev.understudy.serve.health.HealthJudgement;
import dev.understudy.serve.role.FollowerStatus;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.RoleStatus;
import dev.understudy.serve.role.ServerId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Who may be active for a database with nothing lost, as one server sees it.
 *
 * @param role what this server is: {@code active}, {@code promoting}, {@code backup}, {@code replica}, or {@code broken}
 * @param active the active server that is there, or null
 * @param candidates who has everything for it, best first; the active server knows best: of the others, one says something only when none is there
 * @param fit which of them are known to be able to do it ({@link HealthJudgement#isFit})
 */
public record PromotionRanking(String database, String role, ServerId active, List<ServerId> candidates, Set<ServerId> fit) {
    private static final Logger LOG = LoggerFactory.getLogger("failover");
    private static final RateLimit UNDECIDED = new RateLimit(1, 1);

    public PromotionRanking {
        candidates = List.copyOf(candidates);
        fit = Set.copyOf(fit);
    }

    /**
     * How this server sees it.
     *
     * @param isFit whether this server is able to do what an active one does
     * @param told what members of the group say, or null when there is no group
     */
    static PromotionRanking of(String database, ServerId self, RoleStatus roleStatus, boolean isFit, ReportedCopies told) {
        String role = roleStatus.isBroken() ? "broken" : roleStatus.role().toString();
        ServerId active = roleStatus.isActive() && !roleStatus.isBroken() ? self : told == null ? null : told.active();
        List<ServerId> candidates = self.equals(active) ? followers(self, roleStatus)
                : active != null || told == null ? List.of() : successors(role, self, roleStatus, told);
        return new PromotionRanking(database, role, active, candidates,
                candidates.stream().filter(one -> one.equals(self) ? isFit : told != null && told.isFit(one)).collect(Collectors.toSet()));
    }

    /** Who may be active for several databases at once, best first; whoever is not able to do it for all of them comes last. */
    public static List<ServerId> together(List<PromotionRanking> rankings) {
        List<ServerId> all = new ArrayList<>(rankings.getFirst().candidates());
        rankings.forEach(ranking -> all.retainAll(ranking.candidates()));
        all.sort(Comparator.comparing(server -> !rankings.stream().allMatch(ranking -> ranking.fit().contains(server))));
        return all;
    }

    private static List<ServerId> followers(ServerId self, RoleStatus roleStatus) {
        List<Candidate> followers = new ArrayList<>();
        for (FollowerStatus follower : roleStatus.followers()) {
            if (follower.isStreaming() && !follower.isReplica() && roleStatus.register().inSync().contains(follower.id())) {
                followers.add(new Candidate(follower.id(), roleStatus.last().lineage(), follower.held(), 0));
            }
        }
        followers.sort(Candidate.order(roleStatus.last().lineage()));
        List<ServerId> all = new ArrayList<>(List.of(self));
        followers.forEach(follower -> all.add(follower.id()));
        return all;
    }

    private static List<ServerId> successors(String role, ServerId self, RoleStatus roleStatus, ReportedCopies told) {
        Candidate own = ReportedCopies.own(self, roleStatus);
        if (roleStatus.register().version() == 0) {
            String obstacle = obstacleToFirst(own, told);
            if (told.backupsWithout(self).stream().anyMatch(own::isRivalOf) && UNDECIDED.allows(LOG, Level.WARN)) {
                LOG.warn("{}: not promoted: {}", told.database(), obstacle);
            }
            return role.equals("backup") && obstacle == null ? List.of(self) : List.of();
        }
        List<Candidate> there = new ArrayList<>(told.backupsWithout(self));
        if (role.equals("backup") && !roleStatus.hasLost()) {
            there.add(own);
        }
        SortedSet<ServerId> inSync = roleStatus.register().inSync();
        return there.stream().filter(one -> inSync.contains(one.id())).sorted(Candidate.order(own.lineage())).map(Candidate::id).toList();
    }

    /**
     * Why a server cannot be the first that is active, or null when it can: once everybody is there whoever has most cannot be overlooked. Of those that have
     * as much each can, so that there is one for all databases that are promoted together.
     *
     * @param told what the others hold
     */
    static String obstacleToFirst(Candidate own, ReportedCopies told) {
        if (!told.isComplete()) {
            return "no server was active before, and not all servers are reachable to compare their data; start the missing ones";
        }
        for (Candidate other : told.backupsWithout(own.id())) {
            if (own.isRivalOf(other)) {
                return "no server was active before, and " + other.id() + " has unrelated data; force the promotion of the server with the right data";
            } else if (other.durable() > own.durable()) {
                return "no server was active before, and " + other.id() + " has more records; promote " + other.id() + " instead";
            }
        }
        return null;
    }

    /**
     * Why a server cannot begin anew where the register remembers nothing, as in a cluster that was set up again around the same databases, or null when it
     * can. The last active server has everything that was acknowledged: once all are there and remember its epoch, whoever has no less can take its place.
     */
    static String obstacleToNewRegister(ServerId self, RoleStatus roleStatus, ReportedCopies told) {
        Register known = roleStatus.register();
        String obstacle = told.active() != null ? told.active() + " is active; for advice, run on its host: understudy status"
                : !told.isComplete() ? "not all servers are reachable to compare their data; start the missing ones"
                : !roleStatus.epoch().equals(known.epoch()) || !known.inSync().contains(self)
                ? "this server may lack acknowledged writes; promote a server that was in sync" : null;
        for (Map.Entry<String, DatabaseReport> other : told.reports().entrySet()) {
            DatabaseReport report = other.getValue();
            boolean isOfEpoch = report.epoch() == known.epoch().number() && report.active().equals(known.epoch().active().name());
            boolean isInSync = known.inSync().contains(new ServerId(other.getKey()));
            if (obstacle == null && !isOfEpoch && (isInSync || report.epoch() >= known.epoch().number())) {
                obstacle = other.getKey() + " disagrees that " + known.epoch().active() + " was active last; compare the data before you force a promotion";
            } else if (obstacle == null && isInSync && report.durable() > roleStatus.durable()) {
                obstacle = other.getKey() + " has more records; promote " + other.getKey() + " instead";
            }
        }
        return obstacle == null ? null : "the failover register is empty, and " + obstacle;
    }
}
