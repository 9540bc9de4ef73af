package dev.understudy.net.group;

import java.util.List;

/**
 * What a member tells all others about itself.
 *
 * @param remotes where its databases can be reached from other hosts, as active connection methods ({@code ssl:192.0.2.1:6641}), best first
 * @param failover the failover mode, in the words of the option
 * @param databases its copies; at most {@link #DATABASES_LIMIT} arrive
 */
public record Publication(List<String> remotes, String failover, List<DatabaseReport> databases) {
    /** More databases are not told of. */
    public static final int DATABASES_LIMIT = 64;
    /** More remotes are not told of. */
    public static final int REMOTES_LIMIT = 8;
    /** What a member publishes that has nothing to say yet. */
    public static final Publication NONE = new Publication(List.of(), "", List.of());

    public Publication {
        remotes = List.copyOf(remotes);
        databases = List.copyOf(databases);
    }

    /** Whether the member says that it is a witness. */
    public boolean isOfWitness() {
        return failover.equals(DatabaseReport.Role.WITNESS.word());
    }

    /** The report about a database, or null. */
    public DatabaseReport report(String database) {
        for (DatabaseReport report : databases) {
            if (report.database().equals(database)) {
                return report;
            }
        }
        return null;
    }
}
