package dev.understudy.cli.agent;

import dev.understudy.cli.ControlClient;
import dev.understudy.cli.DefaultDirectories;
import dev.understudy.cli.FatalException;
import dev.understudy.cli.ProgramExit;
import dev.understudy.cli.ProgramRunner;
import dev.understudy.cli.TextFiles;
import dev.understudy.pair.register.PacemakerValues.Fencing;
import dev.understudy.pair.register.ProgramRegisters;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Called by the agent script as {@code ACTION RESOURCE NODE DIRECTORY [RANKING]}. The exit status is an OCF status. The output is the exit reason after
 * a failure, and otherwise a warning to log.
 */
public final class AgentMain {
    private static final Duration CONTROL_LIMIT = Duration.ofSeconds(5);
    /** Longer than an active server serves without a confirmation from the register. */
    private static final long LEASE_WAIT_MS = ProgramRegisters.LEASE_MS + 1_000;

    private final Parameters parameters = new Parameters(System.getenv());
    private final ProgramRunner programs = new ProgramRunner();
    private final Pacemaker pacemaker;
    private final String node;
    private final Path directory;
    private final ControlClient server;

    private AgentMain(String resource, String node, Path directory) {
        this.pacemaker = new Pacemaker(parameters, resource, programs::answerOrNothing);
        this.node = node;
        this.directory = directory;
        this.server = new ControlClient(directory.resolve("control").toString(), new DefaultDirectories(System.getenv()), CONTROL_LIMIT);
    }

    public static void main(String[] arguments) {
        ProgramExit.end(ProgramExit.statusOf("understudy", () -> {
            try {
                return new AgentMain(arguments[1], arguments[2], Path.of(arguments[3])).run(arguments[0], arguments[arguments.length - 1]);
            } catch (OcfException e) {
                System.out.println(e.getMessage());
                return e.status.code;
            }
        }));
    }

    private int run(String action, String ranking) {
        switch (action) {
            case "validate" -> validate(parameters.isNodeCheckRequested());
            case "prepare" -> prepare();
            case "reload" -> reload();
            case "scores" -> publishScores(ranking);
            case "await-lease" -> {
                // With async, an isolated active server acknowledges writes by itself until its lease ends.
                if (pacemaker.mayHaveIsolatedServer()) {
                    new CompletableFuture<Void>().completeOnTimeout(null, LEASE_WAIT_MS, TimeUnit.MILLISECONDS).join();
                }
            }
            case "is-forced" -> {
                return pacemaker.isForced(node) ? 0 : 1;
            }
            case "clear-forced" -> pacemaker.clearForced(pacemaker.members().keySet());
            default -> throw new FatalException("unknown action '" + action + "'; check that the resource agent and the server come from the same package");
        }
        return 0;
    }

    private void validate(boolean includesNode) {
        parameters.validate();
        if (includesNode) {
            parameters.validateNode(node, pacemaker.members());
        }
    }

    /** Creates everything that a server needs to start. */
    private void prepare() {
        validate(true);
        List<String> databases = parameters.words("databases");
        for (int i = 0; i < databases.size(); i++) {
            Path database = Path.of(databases.get(i));
            if (!Files.exists(database)) {
                programs.ask(List.of("mkdir", "-p", database.getParent().toString()));
                programs.ask(List.of(parameters.get("bin") + "/ovsdb-tool", "create", database.toString(), parameters.words("schemas").get(i)));
            }
        }
        TextFiles.write(directory.resolve("configuration"), List.of(parameters.configuration()));
        TextFiles.write(directory.resolve("group"), List.of(pacemaker.group()));
        rememberConfiguration();
        if (pacemaker.fencing() == Fencing.OFF) {
            System.out.println("fencing is off (fencing-enabled, or stonith-enabled): a two-node cluster cannot survive a node failure; enable it");
        }
    }

    private void rememberConfiguration() {
        TextFiles.write(directory.resolve("known"), List.of(parameters.configuration(), parameters.get("log_level")));
        TextFiles.delete(directory.resolve("settled"));
    }

    /** Applies changed parameters to the running server. */
    private void reload() {
        List<String> known = TextFiles.read(directory.resolve("known"));
        // A failed reload leaves its file behind, and the server degraded.
        if (!known.contains(parameters.configuration()) || !TextFiles.read(directory.resolve("configuration")).contains(parameters.configuration())) {
            TextFiles.write(directory.resolve("configuration"), List.of(parameters.configuration()));
            server.ask("ovsdb-server/reload");
        }
        String level = parameters.get("log_level");
        if (!known.contains(level)) {
            server.attempt("vlog/set", "syslog:" + level);
            if (!parameters.get("log_file").isEmpty()) {
                server.attempt("vlog/set", "file:" + level);
            }
        }
        rememberConfiguration();
    }

    private void publishScores(String ranking) {
        String successor = new PromotionScores(pacemaker, node, directory, parameters.isAsync()).publish(ranking);
        if (successor != null) {
            System.out.println("asking Pacemaker to promote " + successor + " instead of this server, whose health is "
                    + String.join(" ", server.ask("understudy/health")));
        }
        // A server knows only the nodes that existed when it started.
        List<String> known = TextFiles.read(directory.resolve("group"));
        String group = ranking.startsWith("active ") ? pacemaker.group() : "";
        if (!group.isEmpty() && !known.isEmpty() && !known.contains(group) && !TextFiles.read(directory.resolve("warned")).contains(group)) {
            System.out.println("the nodes have changed from " + known.getFirst() + " to " + group + ": restart each server, the active one last");
            TextFiles.write(directory.resolve("warned"), List.of(group));
        }
    }
}
