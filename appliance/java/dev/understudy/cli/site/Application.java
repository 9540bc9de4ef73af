package dev.understudy.cli.site;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.understudy.cli.FatalException;
import dev.understudy.cli.site.Host.Contents;
import dev.understudy.cli.site.Plan.Change;
import dev.understudy.cli.site.Site.Failover;
import dev.understudy.cli.site.Site.Part;
import dev.understudy.net.group.Health;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** One run of {@code apply}: takes the steps, or only lists them, and finds out how the servers are doing. */
final class Application {
    /** A started server can need further steps, such as removing a member. */
    private static final int ROUNDS_MAX = 8;
    private static final Duration SETTLE_LIMIT = Duration.ofSeconds(30);

    /** @param waitingFor the members that do not answer */
    record Server(String health, List<String> faults, @JsonProperty("waiting_for") List<String> waitingFor) {}

    private final Surroundings surroundings;
    private final boolean isDryRun;
    private final Consumer<Change> listener;
    private final List<Change> changes = new ArrayList<>();

    /** @param listener gets each change before it is made */
    Application(Surroundings surroundings, boolean isDryRun, Consumer<Change> listener) {
        this.surroundings = surroundings;
        this.isDryRun = isDryRun;
        this.listener = listener;
    }

    List<Change> changes() {
        return changes;
    }

    /** Returns the servers by their databases; none in a dry run. */
    Map<String, Server> apply(Site site, HostPlanner planner) {
        Map<String, Server> servers = null;
        for (int round = 0; round < ROUNDS_MAX; round++) {
            Plan plan = planner.plan();
            take(plan);
            if (isDryRun) {
                return Map.of();
            } else if (changes.isEmpty()) {
                return servers(site, planner);
            } else if (!plan.steps().isEmpty()) {
                servers = null;
            } else if (servers == null) {
                // What a server learns meanwhile can call for another step.
                servers = servers(site, planner);
            } else {
                return servers;
            }
        }
        throw new FatalException("this host still differs from the site file; see the remaining steps with --dry-run, and the servers with: understudy status");
    }

    void leave() {
        Plan plan = new Plan();
        new RemovalPlanner(surroundings, plan).planLeave();
        take(plan);
    }

    private void take(Plan plan) {
        if (!isDryRun) {
            plan.requirePossible();
        }
        for (Plan.Step step : plan.steps()) {
            changes.add(step.change());
            listener.accept(step.change());
            if (!isDryRun) {
                step.work().run();
            }
        }
        plan.requirePossible();
    }

    /** Waits a while for changed servers to catch up, so that the next host's drain finds them ready. */
    private Map<String, Server> servers(Site site, HostPlanner planner) {
        Map<String, Server> servers = new LinkedHashMap<>();
        Host host = surroundings.host();
        for (SiteDatabase database : site.databasesOf(planner.name())) {
            String target = planner.isUnderPacemaker() ? new PacemakerResource(surroundings, database.name(), planner.name()).control() : database.name();
            SiteOptions options = new SiteOptions(site, planner.name(), database);
            List<String> absent = site.part(planner.name()) == Part.RECORDER ? List.of()
                    : site.members().stream().filter(other -> !other.equals(planner.name()) && !isPresent(options, other)).toList();
            if (absent.isEmpty() && !changes.isEmpty()) {
                surroundings.await(SETTLE_LIMIT, () -> {
                    ServerStatus now = ServerStatus.of(host, target);
                    return !now.isStarting() && unjoined(options).isEmpty() || now.mayResume(planner.name(), options.otherServers());
                });
            }
            ServerStatus status = ServerStatus.of(host, target);
            List<String> unjoined = absent.isEmpty() && status.health().equals(Health.GOOD.word()) ? unjoined(options) : List.of();
            servers.put(database.name(), unjoined.isEmpty() ? new Server(status.health(), status.faults(), absent) : new Server(Health.DEGRADED.word(),
                    unjoined.stream().map(other -> other + " has not joined the cluster; for advice, run there: understudy status").toList(), absent));
        }
        return servers;
    }

    /** The other servers of a cluster that this member does not list. Its health does not depend on them. */
    private List<String> unjoined(SiteOptions options) {
        if (options.site().failover() != Failover.CLUSTER || options.site().part(options.host()) != Part.SERVER) {
            return List.of();
        }
        List<String> members = InstancePlanner.clusterMembers(surroundings.host(), options.database().name(), options.schemaName());
        return options.otherServers().stream().filter(other -> members.stream()
                .noneMatch(address -> surroundings.isAmong(options.site(), List.of(other), InstancePlanner.placeOf(address).host()))).toList();
    }

    /** A member that has yet to find its cluster may answer only its clients. */
    private boolean isPresent(SiteOptions options, String other) {
        Site site = options.site();
        return surroundings.host().unreachable(site.place(other, site.peerPort(options.database()))).isEmpty() || site.failover() == Failover.CLUSTER
                && surroundings.host().contents(site.remote(other, options.database().port()), options.schemaName(), options.tlsFiles()) == Contents.UNJOINED;
    }
}
