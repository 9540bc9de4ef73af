package dev.understudy.pair.host;

import dev.understudy.data.value.UuidAtom;
import dev.understudy.net.group.DatabaseReport;
import dev.understudy.net.group.GroupView;
import dev.understudy.net.group.Member;
import dev.understudy.net.group.Presence;
import dev.understudy.pair.protocol.Candidate;
import dev.understudy.serve.role.RoleStatus;
import dev.understudy.serve.role.ServerId;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The copies of one database that other members of the group have told of. Any thread may call.
 *
 * @param group the members
 * @param database the name of the database
 */
record ReportedCopies(GroupView group, String database) {
    /** This server's own copy. */
    static Candidate own(ServerId self, RoleStatus roleStatus) {
        return new Candidate(self, roleStatus.last().lineage(), roleStatus.durable(), 0);
    }

    /** The other servers that are there and may become active, without one of them. */
    List<Candidate> backupsWithout(ServerId server) {
        return group.members().stream().filter(member -> isThere(member) && !member.name().equals(server.name()))
                .filter(member -> report(member) != null && isCandidate(report(member).role()) && !report(member).lineage().isEmpty())
                .map(member -> new Candidate(new ServerId(member.name()), UuidAtom.parse(report(member).lineage()), report(member).durable(), 0)).toList();
    }

    /** One that is being promoted just now is still the better one, until that has led to something. */
    private static boolean isCandidate(DatabaseReport.Role role) {
        return role == DatabaseReport.Role.BACKUP || role == DatabaseReport.Role.PROMOTING;
    }

    /** Another server that is there and says that it is active, or null. */
    ServerId active() {
        return group.members().stream().filter(member -> isThere(member) && report(member) != null && report(member).role() == DatabaseReport.Role.ACTIVE)
                .map(member -> new ServerId(member.name())).findFirst().orElse(null);
    }

    /** Whether another server is there and says that it is able to do what an active one does. */
    boolean isFit(ServerId server) {
        return group.members().stream().anyMatch(member -> member.name().equals(server.name()) && isThere(member) && report(member) != null
                && report(member).isFit());
    }

    /** Whether every member is there and has said what it holds. */
    boolean isComplete() {
        return group.members().stream().allMatch(member -> member.isSelf()
                || isThere(member) && (member.publication().isOfWitness() || report(member) != null));
    }

    /** Whether no other server knows of a promotion. If one does, an empty register was lost, and is not new. */
    boolean haveNoEpoch() {
        return reports().values().stream().allMatch(report -> report.epoch() == 0);
    }

    /** What the others say who are there, by name. */
    Map<String, DatabaseReport> reports() {
        return group.members().stream().filter(member -> isThere(member) && report(member) != null).collect(Collectors.toMap(Member::name, this::report));
    }

    private DatabaseReport report(Member member) {
        return member.publication().report(database);
    }

    private static boolean isThere(Member member) {
        return !member.isSelf() && member.presence() == Presence.PRESENT;
    }
}
