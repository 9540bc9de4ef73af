package dev.understudy.cli.site;

import dev.understudy.cli.DefaultDirectories;
import dev.understudy.cli.FatalException;
import dev.understudy.cli.instance.Instance;
import dev.understudy.cli.instance.Instances;
import dev.understudy.cli.instance.ServiceAccount;
import dev.understudy.cli.understudy.ListenAddress;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.net.group.Health;
import dev.understudy.serve.configuration.AdministrationException;
import dev.understudy.serve.health.Finding;
import dev.understudy.serve.health.FindingCode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * What all planners share.
 *
 * @param isForced whether drains get {@code --force}
 */
record Surroundings(Host host, DefaultDirectories directories, ServiceAccount account, boolean isForced) {
    private static final Duration POLL_PERIOD = Duration.ofMillis(250);
    /** The restart of the previous host can fail a probe, which the other servers report until their next ones have passed. */
    private static final int DRAIN_ATTEMPTS = 7;
    private static final Duration DRAIN_RETRY_PERIOD = Duration.ofSeconds(5);

    Instances instances() {
        return new Instances(directories);
    }

    Path database(String instance) {
        return directories.instancesData().resolve(instance + ".db");
    }

    /** Returns whether the condition came true in time. */
    boolean await(Duration limit, BooleanSupplier condition) {
        for (long polls = limit.dividedBy(POLL_PERIOD); !condition.getAsBoolean(); polls--) {
            if (polls == 0) {
                return false;
            }
            host.pause(POLL_PERIOD);
        }
        return true;
    }

    /** @throws FatalException if the server keeps refusing */
    void drain(String target) {
        for (int attempt = 1; ; attempt++) {
            try {
                host.control(target, "understudy/drain", isForced ? new String[] {"--force"} : new String[0]);
                return;
            } catch (FatalException refusal) {
                if (attempt == DRAIN_ATTEMPTS || !refusal.getMessage().contains("cannot drain")) {
                    throw refusal;
                }
                host.pause(DRAIN_RETRY_PERIOD);
            }
        }
    }

    /** Refuses the plan if one of these hosts does not answer. */
    void requireUp(Plan plan, SiteOptions options, List<String> hosts) {
        for (String other : hosts) {
            String reason = other.equals(options.host()) ? "" : host.unreachable(options.site().servicePlace(other, options.database()));
            if (!reason.isEmpty()) {
                plan.refuse(options.database().name(),
                        "this change must wait until " + other + " runs (" + reason + "); start it or apply the file there first");
            }
        }
    }

    /** Whether an address belongs to one of these hosts. */
    boolean isAmong(Site site, List<String> hosts, String address) {
        return hosts.stream().map(site::address).anyMatch(known -> known.equals(address) || !Collections.disjoint(host.resolve(known), host.resolve(address))
                || host.isOwn(known) && host.isOwn(address));
    }

    /** Refuses the plan if a former member still runs. Its name may only be misspelled, and it may have writes that this host lacks. */
    void requireGone(Plan plan, String instance, ListenAddress former) {
        if (host.unreachable(former).isEmpty()) {
            plan.refuse(instance, former.host() + " is not in the site file, but still runs; add it, or first run there: understudy apply --leave");
        }
    }

    /**
     * Refuses the plan if an instance would not start.
     *
     * @param givenAway the files that earlier steps make readable
     */
    void requireStart(Plan plan, Instance instance, ServiceAccount user, long process, List<Path> givenAway) {
        // A database that is missing now will have been created.
        List<String> arguments = instance.arguments().stream()
                .map(word -> instance.missing().contains(Path.of(word)) ? "--no-dbs" : word).toList();
        try {
            for (Finding finding : host.tryStart(new Instance(instance.name(), instance.kind(), arguments, instance.jvmOptions()), user, process)) {
                boolean isSolved = finding.code() == FindingCode.FILE_INACCESSIBLE && givenAway.contains(Path.of(finding.name()));
                if (finding.health() != Health.GOOD && !isSolved) {
                    plan.refuse(instance.name(), "would not start: " + finding.reason());
                }
            }
        } catch (FatalException | AdministrationException | OvsdbException e) {
            plan.refuse(instance.name(), "would not start: " + e.getMessage());
        }
    }
}
