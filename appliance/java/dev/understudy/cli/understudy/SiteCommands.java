package dev.understudy.cli.understudy;

import dev.understudy.cli.FatalException;
import dev.understudy.cli.Teardown;
import dev.understudy.cli.instance.Instance;
import dev.understudy.cli.instance.Instances;
import dev.understudy.data.json.JsonRecords;
import dev.understudy.net.group.Health;
import dev.understudy.net.wire.JsonRpcMessage;
import dev.understudy.server.manage.SiteRow;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Runs status, switchover, drain and rebalance over all instances of this host. */
final class SiteCommands {
    private static final String DRAIN = "understudy/drain";
    private static final String CANCEL = "--cancel";

    private final ServerCommands servers;
    private final Instances instances;
    private final Map<String, List<SiteRow>> rows = new LinkedHashMap<>();

    /** Asks the instances for their rows, all at once. */
    SiteCommands(ServerCommands servers, Instances instances, List<String> names, List<String> database) {
        this.servers = servers;
        this.instances = instances;
        List<CompletableFuture<List<SiteRow>>> answers = names.stream()
                .map(name -> CompletableFuture.supplyAsync(() -> ask(name, database), Thread.ofPlatform().daemon()::start)).toList();
        for (int i = 0; i < names.size(); i++) {
            rows.put(names.get(i), answers.get(i).join());
        }
    }

    private List<SiteRow> ask(String instance, List<String> database) {
        try {
            JsonRpcMessage answer = servers.call(instance, "understudy/site", Stream.concat(Stream.of("--json"), database.stream()).toList());
            if (answer.hasResult()) {
                return JsonRecords.read(answer.result().readString().getBytes(StandardCharsets.UTF_8), SiteRow.Site.class).site().stream()
                        .map(row -> row.from(instance)).toList();
            }
            // A witness has no such command.
            JsonRpcMessage status = servers.call(instance, "understudy/status", List.of("--check"));
            return List.of(SiteRow.ofInstance(instance, status.hasResult() ? ServerCommands.text(status).split("\n", 2)[0] : SiteRow.UNKNOWN));
        } catch (FatalException e) {
            return List.of(SiteRow.ofInstance(instance, isStopped(instance) ? SiteRow.STOPPED : SiteRow.UNREACHABLE));
        }
    }

    private boolean isStopped(String instance) {
        try {
            instances.checkStarted(instance);
            return false;
        } catch (FatalException stopped) {
            return true;
        }
    }

    List<SiteRow> rows() {
        return rows.values().stream().flatMap(List::stream).toList();
    }

    /** Whether any instance has reported servers. */
    boolean isKnown() {
        return rows().stream().anyMatch(row -> row.database() != null);
    }

    /** The exit status of {@code --check}. A server whose health is not known does not count as healthy. */
    int status() {
        return rows().stream().mapToInt(row -> row.health().equals(Health.GOOD.word()) ? 0
                : row.health().equals(Health.BROKEN.word()) || row.database() == null && !row.health().equals(Health.DEGRADED.word()) ? ServerCommands.FAILED
                : ServerCommands.DEGRADED).max().orElse(0);
    }

    /** Without a target, moves the roles that this host has; if it has none, all. */
    int switchOver(String target) {
        List<String> shared = choose(target == null ? SiteCommands::isShared : row -> isShared(row) && row.isNamed(target), target, false);
        List<String> leading = shared.stream().filter(name -> has(name, row -> row.local() && "active".equals(row.role()))).toList();
        return each(target == null && !leading.isEmpty() ? leading : shared, "understudy/switchover", Stream.ofNullable(target).toList());
    }

    int rebalance() {
        return each(choose(SiteCommands::isShared, null, false), "understudy/rebalance", List.of());
    }

    /**
     * Drains all instances, or none: if one refuses, the drains that this command began are canceled.
     *
     * @param server null for this host's own servers
     * @param interruption is run if the command is interrupted
     */
    int drain(String server, List<String> flags, Teardown interruption) {
        Predicate<SiteRow> isMeant = row -> server == null ? row.local() && !SiteRow.STANDALONE.equals(row.role()) : isShared(row) && row.isNamed(server);
        List<String> chosen = choose(isMeant, server, server == null);
        List<String> arguments = Stream.concat(flags.stream(), Stream.ofNullable(server)).toList();
        if (flags.contains(CANCEL)) {
            return each(chosen, DRAIN, arguments);
        }
        for (String instance : chosen) {
            boolean wasDrained = has(instance, isMeant.and(row -> Boolean.TRUE.equals(row.drained())));
            if (each(List.of(instance), DRAIN, arguments) != 0) {
                interruption.run();
                return ServerCommands.REFUSED;
            } else if (!wasDrained) {
                interruption.add(() -> cancel(instance, server));
            }
        }
        return 0;
    }

    private void cancel(String instance, String server) {
        each(List.of(instance), DRAIN, Stream.concat(Stream.of(CANCEL), Stream.ofNullable(server)).toList());
    }

    private static boolean isShared(SiteRow row) {
        return !SiteRow.STANDALONE.equals(row.role()) && !SiteRow.RELAY.equals(row.role());
    }

    private boolean has(String instance, Predicate<SiteRow> condition) {
        return rows.get(instance).stream().anyMatch(row -> row.database() != null && condition.test(row));
    }

    /**
     * The instances that have a row that is meant. Refuses if another instance might have one, because the command would then do only part of its job.
     *
     * @param skipsStopped whether a stopped instance needs nothing done
     */
    private List<String> choose(Predicate<SiteRow> isMeant, String server, boolean skipsStopped) {
        List<String> chosen = new ArrayList<>();
        List<String> skipped = new ArrayList<>();
        for (String instance : rows.keySet()) {
            SiteRow silent = rows.get(instance).stream().filter(row -> row.database() == null).findFirst().orElse(null);
            if (silent != null && !isWitness(instance) && !(skipsStopped && silent.health().equals(SiteRow.STOPPED))) {
                throw new FatalException("nothing was changed, because the instance " + instance + switch (silent.health()) {
                    case SiteRow.STOPPED -> " is not running";
                    case SiteRow.UNREACHABLE -> " cannot be reached (are you root or its user?)";
                    default -> " does not list its servers";
                } + "; name one instance at a time with -t: " + String.join(", ", rows.keySet()));
            }
            (has(instance, isMeant) ? chosen : skipped).add(instance);
        }
        if (chosen.isEmpty()) {
            throw new FatalException(server == null ? "no running instance of this host belongs to a pair, group or cluster"
                    : "no instance of this host has a server named " + server + "; to list the servers, run: understudy status --site");
        }
        skipped.forEach(instance -> servers.print(instance + ": skipped, because it " + (isWitness(instance) ? "is a witness"
                : !has(instance, _ -> true) ? "serves no database" : has(instance, SiteCommands::isShared) ? "has no server named " + server
                : "belongs to no pair, group or cluster")));
        return chosen;
    }

    private boolean isWitness(String name) {
        return instances.others("").stream().anyMatch(instance -> instance.name().equals(name) && instance.kind().equals(Instance.WITNESS));
    }

    /** Continues after a failure, and returns the worst exit status. */
    private int each(List<String> chosen, String method, List<String> arguments) {
        int worst = 0;
        for (String instance : chosen) {
            worst = Math.max(worst, servers.askOneOfSeveral(instance, method, arguments));
        }
        return worst;
    }
}
