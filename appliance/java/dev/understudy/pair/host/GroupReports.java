package dev.understudy.pair.host;

import dev.understudy.net.group.DatabaseReport;
import dev.understudy.net.group.Health;
import dev.understudy.net.group.MemberAddress;
import dev.understudy.net.group.Publication;
import dev.understudy.serve.configuration.CommitPolicies;
import dev.understudy.serve.configuration.FailoverSettings;
import dev.understudy.serve.health.HealthJudgement;
import dev.understudy.serve.role.CommitPolicy;
import dev.understudy.serve.role.DatabaseStatus;
import dev.understudy.serve.role.RoleStatus;
import dev.understudy.serve.role.ServerId;
import dev.understudy.store.record.Position;
import java.util.List;
import java.util.function.Function;

/** What a server tells the members of its group about its databases. */
final class GroupReports {
    private GroupReports() {
    }

    /** Before any other server has had to do with a database there is no epoch: the first has the number 1. */
    private static final long NO_EPOCH = 0;

    /** @param remotes where others can follow this server, given its address in the group */
    static Publication publication(FailoverSettings settings, Function<MemberAddress, List<String>> remotes, List<DatabaseReport> databases) {
        List<String> sources = settings.remote() == null ? remotes.apply(settings.group().own()) : List.of(settings.remote());
        return new Publication(sources, settings.mode().word(), databases);
    }

    /** Of a database that this server serves alone, and that others are to find here. */
    static DatabaseReport alone(String self, String database, Position last, CommitPolicy policy, HealthJudgement judgement) {
        return new DatabaseReport(database, DatabaseReport.Role.ACTIVE, last.lineage().toString(), NO_EPOCH, self, last.index(), last.index(), true,
                CommitPolicies.text(policy), health(judgement), state(judgement, "read and write"), 0, "", "", judgement.isFit());
    }

    static DatabaseReport report(ServerId self, DatabaseStatus status, HealthJudgement judgement) {
        RoleStatus roleStatus = status.roleStatus();
        boolean isInSync = roleStatus.isInSync(self);
        String source = roleStatus.isFollowing() && roleStatus.source() != null ? roleStatus.source().name() : "";
        return new DatabaseReport(status.database(), role(roleStatus.role()), roleStatus.last().lineage().toString(), roleStatus.epoch().number(),
                roleStatus.epoch().active().name(), roleStatus.durable(), roleStatus.released(), isInSync, CommitPolicies.text(roleStatus.policy()),
                health(judgement), state(judgement, roleStatus.state()), status.changedMs(), status.reason(), source, judgement.isFit());
    }

    /** A witness takes a degraded server for one that may not take over, so backups of the archive do not count. */
    private static Health health(HealthJudgement judgement) {
        return judgement.withBackup(null).health();
    }

    private static String state(HealthJudgement judgement, String whenWell) {
        return health(judgement) == Health.GOOD ? whenWell : judgement.withBackup(null).findings().getFirst().reason();
    }

    private static DatabaseReport.Role role(RoleStatus.Role role) {
        return switch (role) {
            case ACTIVE -> DatabaseReport.Role.ACTIVE;
            case PROMOTING -> DatabaseReport.Role.PROMOTING;
            case REPLICA -> DatabaseReport.Role.REPLICA;
            case BACKUP -> DatabaseReport.Role.BACKUP;
        };
    }
}
