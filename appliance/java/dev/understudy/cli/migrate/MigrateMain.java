package dev.understudy.cli.migrate;

import dev.understudy.cli.DefaultDirectories;
import dev.understudy.cli.FatalException;
import dev.understudy.cli.LocalManuals;
import dev.understudy.cli.Option;
import dev.understudy.cli.OptionParser;
import dev.understudy.cli.ProgramExit;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The command line of {@code understudy migrate}. */
public final class MigrateMain {
    static final String PROGRAM = "understudy migrate";

    private final Map<String, Path> given = new HashMap<>();

    private MigrateMain() {}

    public static void main(String[] arguments) {
        ProgramExit.end(ProgramExit.statusOf(PROGRAM, () -> {
            new MigrateMain().run(List.of(arguments));
            return 0;
        }));
    }

    private Option pathOption(String name) {
        return Option.required(name, value -> given.put(name, value.isEmpty() ? null : Path.of(value).toAbsolutePath()));
    }

    private void run(List<String> arguments) {
        Option help = Option.answer("help", 'h',
                () -> LocalManuals.of("understudy", "understudy", new DefaultDirectories(System.getenv()), "migrate"));
        List<String> names = new OptionParser(List.of(pathOption("from"), pathOption("control"), pathOption("back-to"), pathOption("history").yielding(), help),
                arguments, true).parse();
        Path history = given.containsValue(null) ? null : given.remove("history");
        if (names.size() != 1) {
            throw new FatalException("exactly one instance name is required, such as ovn-nb; use --help for help");
        } else if (!names.getFirst().matches("[\\w-][\\w.-]*")) {
            throw new FatalException("'" + names.getFirst() + "' is not a valid instance name; use letters, digits, '-', '_' and '.' (not first)");
        } else if (given.size() != 1 || given.containsValue(null)) {
            throw new FatalException("exactly one of --from, --control and --back-to is required; use --help for help");
        }
        Target target = new Target(names.getFirst());
        Path control = given.get("control");
        Path back = given.get("back-to");
        if (control != null && target.isMember()) {
            ClusterMigration.toInstance(target, control, history);
        } else if (history != null) {
            throw new FatalException("--history needs --control and a member of a new cluster; for a standalone server, give the recorder's name instead");
        } else if (control != null) {
            new LiveMigration(target, control).run();
        } else if (back != null && SocketHandover.isSocket(back) && target.isMember()) {
            ClusterMigration.fromInstance(target, back);
        } else if (back != null) {
            FileMigration.fromInstance(target, back);
        } else {
            FileMigration.toInstance(target, given.get("from"));
        }
    }
}
