package dev.understudy.server.control;

import dev.understudy.base.vlog.LongWork;
import dev.understudy.base.vlog.PlainText;
import dev.understudy.net.group.Health;
import dev.understudy.pair.peering.PairAdministration;
import dev.understudy.pair.peering.RequestOutcome;
import dev.understudy.serve.health.HealthJudgement;
import dev.understudy.serve.role.DatabaseStatus;
import dev.understudy.serve.role.RoleChange;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Commands about databases of which several servers hold copies: who is active, and who shall be. Without the name of a database they concern all that take
 * part. A refusal, of one of them at least, is an error reply with all that there is to say.
 */
public final class PairingCommands {
    /** How long a command may take; what it began goes on. */
    private static final long ANSWER_LIMIT_MS = 15_000;
    private static final String JSON = "--json";
    private static final String CHECK = "--check";
    private static final String REASON = "operator";
    /** What is said of a database that is still being promoted when another one is refused: who asks for all, as Pacemaker does, knows enough then. */
    private static final RequestOutcome UNFINISHED = new RequestOutcome(false,
            "the promotion may still complete, although another database's was refused; run: understudy status");

    private final Supplier<PairAdministration> pairing;
    private final Supplier<List<DatabaseStatus>> clusters;
    private final Supplier<SortedMap<String, HealthJudgement>> health;
    private final Function<String, List<RoleChange>> history;

    private PairingCommands(Supplier<PairAdministration> pairing, Supplier<List<DatabaseStatus>> clusters, Supplier<SortedMap<String, HealthJudgement>> health,
            Function<String, List<RoleChange>> history) {
        this.health = health;
        this.pairing = pairing;
        this.clusters = clusters;
        this.history = history;
    }

    /**
     * Adds the commands.
     *
     * @param clusters the databases that are kept by a cluster; the status shows them, too
     * @param health how this server fares with each database
     * @param history what became of this server's part in a database, oldest first
     */
    public static void register(CommandTable commands, Supplier<PairAdministration> pairing, Supplier<List<DatabaseStatus>> clusters,
            Supplier<SortedMap<String, HealthJudgement>> health, Function<String, List<RoleChange>> history) {
        PairingCommands self = new PairingCommands(pairing, clusters, health, history);
        commands.add(new Command("understudy/status", "[--check] [--json] [DB]", 0, 3, self::status));
        commands.add(new Command("understudy/health", "[DB]", 0, 1, self::health));
        commands.add(new Command("understudy/history", "[DB]", 0, 1, self::history));
        commands.add(new Command("understudy/promote", "[--force] [DB]", 0, 2, self::promote));
        commands.add(new Command("understudy/demote", "[DB]", 0, 1, self::demote));
        commands.add(new Command("understudy/forget", "SERVER [DB]", 1, 2, self::forget));
        commands.add(new Command("understudy/rejoin", "[--dry-run|--replace] [DB]", 0, 2, self::rejoin));
    }

    private CommandReply status(ReplyOptions options, List<String> arguments) {
        Words words = new Words(arguments, List.of(CHECK, JSON), "database");
        List<DatabaseStatus> all = withClusters(pairing.get().overview());
        SortedMap<String, HealthJudgement> judgements = judgements(words.word());
        List<DatabaseStatus> databases = words.word() != null && judgements.containsKey(words.word())
                ? all.stream().filter(status -> status.database().equals(words.word())).toList() : meant(words.word(), all);
        PairingReport report = new PairingReport(pairing.get().server(), databases, judgements);
        if (words.has(CHECK)) {
            return CommandReply.text(worst(judgements) + "\n" + (words.has(JSON) ? report.json() : report.text() + underWay()));
        }
        if (words.has(JSON)) {
            return CommandReply.text(report.json());
        }
        return options.isJson() ? new CommandReply("", report.json().getBytes(StandardCharsets.UTF_8), () -> { })
                : CommandReply.text(report.text() + underWay());
    }

    private List<DatabaseStatus> withClusters(List<DatabaseStatus> databases) {
        return Stream.concat(databases.stream(), clusters.get().stream()).sorted(Comparator.comparing(DatabaseStatus::database)).toList();
    }

    private SortedMap<String, HealthJudgement> judgements(String name) {
        SortedMap<String, HealthJudgement> all = new TreeMap<>(health.get());
        all.keySet().removeIf(database -> name != null && !database.equals(name));
        return all;
    }

    /** One word for several databases. */
    private static String worst(SortedMap<String, HealthJudgement> judgements) {
        return judgements.values().stream().map(HealthJudgement::health).max(Comparator.naturalOrder()).orElse(Health.GOOD).word();
    }

    /** One word for all databases that are meant, and a line for each thing that is the matter. */
    private CommandReply health(ReplyOptions options, List<String> arguments) {
        SortedMap<String, HealthJudgement> judgements = judgements(arguments.isEmpty() ? null : arguments.getFirst());
        if (judgements.isEmpty() && !arguments.isEmpty()) {
            throw new CommandException(arguments.getFirst() + ": no such database on this server; to list them, run: understudy status");
        }
        StringBuilder out = new StringBuilder(worst(judgements));
        judgements.forEach((database, judgement) -> judgement.findings().forEach(finding -> out.append('\n').append(database).append(": ").append(finding)));
        return CommandReply.text(out.append('\n').toString());
    }

    /** What takes long and is not done yet, a line for each. */
    private static String underWay() {
        return PlainText.lines(LongWork.all().stream().map(LongWork.Progress::toString).toList());
    }

    private CommandReply history(ReplyOptions options, List<String> arguments) {
        StringBuilder out = new StringBuilder();
        for (DatabaseStatus database : meant(arguments.isEmpty() ? null : arguments.getFirst(), withClusters(pairing.get().status()))) {
            out.append("database ").append(database.database()).append(" on ").append(pairing.get().server()).append('\n');
            List<RoleChange> changes = history.apply(database.database());
            for (int i = 0; i < changes.size(); i++) {
                RoleChange change = changes.get(i);
                if (i < changes.size() - 1 && change.role().equals("promoting")) {
                    continue;
                }
                out.append("  ").append(Instant.ofEpochMilli(change.timeMs()).truncatedTo(ChronoUnit.MILLIS)).append("  ").append(change.role())
                        .append("  epoch ").append(PairingReport.epoch(change.epoch())).append("  ").append(PlainText.line(change.reason())).append('\n');
            }
        }
        return CommandReply.text(out.toString());
    }

    private CommandReply promote(ReplyOptions options, List<String> arguments) {
        Words words = new Words(arguments, List.of("--force"), "database");
        CompletableFuture<Void> refusal = new CompletableFuture<>();
        return each(words.word(), (group, database) -> {
            CompletableFuture<RequestOutcome> promotion = group.promote(database, words.has("--force"), REASON);
            promotion.thenAccept(outcome -> {
                if (!outcome.done()) {
                    refusal.complete(null);
                }
            });
            return CompletableFuture.anyOf(promotion, refusal).thenApply(any -> promotion.getNow(UNFINISHED));
        });
    }

    private CommandReply demote(ReplyOptions options, List<String> arguments) {
        return each(arguments.isEmpty() ? null : arguments.getFirst(), PairAdministration::demote);
    }

    private CommandReply forget(ReplyOptions options, List<String> arguments) {
        return each(arguments.size() < 2 ? null : arguments.getLast(), (group, database) -> group.forget(database, arguments.getFirst()));
    }

    private CommandReply rejoin(ReplyOptions options, List<String> arguments) {
        Words words = new Words(arguments, List.of("--dry-run", "--replace"), "database");
        if (words.has("--dry-run") && words.has("--replace")) {
            throw new CommandException("--dry-run and --replace cannot be used together");
        }
        PairAdministration.Rejoin how = words.has("--dry-run") ? PairAdministration.Rejoin.DRY_RUN : words.has("--replace") ? PairAdministration.Rejoin.REPLACE
                : PairAdministration.Rejoin.KEEP;
        return each(words.word(), (group, database) -> group.rejoin(database, how));
    }

    /** The databases that a command is about, of some. */
    private List<DatabaseStatus> meant(String name, List<DatabaseStatus> all) {
        if (name == null) {
            return all;
        }
        List<DatabaseStatus> meant = all.stream().filter(status -> status.database().equals(name)).toList();
        if (meant.isEmpty()) {
            throw new CommandException(name + (health.get().containsKey(name)
                    ? ": the database has no role history, because it is not in a pair, group or cluster"
                    : ": no such database on this server; to list them, run: understudy status"));
        }
        return meant;
    }

    private CommandReply each(String name, BiFunction<PairAdministration, String, CompletableFuture<RequestOutcome>> order) {
        PairAdministration group = pairing.get();
        List<String> databases = name != null ? List.of(name) : group.databases();
        if (databases.isEmpty() || name != null && clusters.get().stream().anyMatch(status -> status.database().equals(name))) {
            throw new CommandException(clusters.get().isEmpty() ? "this command needs a pair or group, and no database on this server belongs to one"
                    : "this command does not apply to a cluster; for advice on a fault, run: understudy status; "
                    + "to change the leader, run: understudy switchover");
        }
        List<CompletableFuture<RequestOutcome>> futures = databases.stream().map(database -> order.apply(group, database)).toList();
        List<String> lines = new ArrayList<>();
        boolean done = true;
        long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ANSWER_LIMIT_MS);
        for (int i = 0; i < futures.size(); i++) {
            RequestOutcome outcome = await(futures.get(i), endNs - System.nanoTime());
            done &= outcome.done();
            // A refusal may quote another server. Only a result, such as the preview of a rejoin, has several lines.
            lines.add(databases.get(i) + ": " + (outcome.done() ? outcome.text() : PlainText.line(outcome.text())));
        }
        String text = String.join("\n", lines);
        if (!done) {
            throw new CommandException(text);
        }
        return CommandReply.text(text);
    }

    private static RequestOutcome await(CompletableFuture<RequestOutcome> future, long limitNs) {
        try {
            return future.get(Math.max(0, limitNs), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            return new RequestOutcome(false, "not done within " + ANSWER_LIMIT_MS / 1_000 + " s, but it may still complete; run: understudy status");
        } catch (ExecutionException e) {
            return new RequestOutcome(false, String.valueOf(e.getCause().getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new RequestOutcome(false, "interrupted while waiting for the result; run: understudy status");
        }
    }
}
