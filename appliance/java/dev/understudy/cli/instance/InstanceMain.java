package dev.understudy.cli.instance;

import dev.understudy.cli.ControlClient;
import dev.understudy.cli.DefaultDirectories;
import dev.understudy.cli.FatalException;
import dev.understudy.cli.ProgramExit;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The decisions of instance.sh. Its arguments are the mode ({@code run}, {@code jsvc}, {@code reload} or {@code show}), a name, and further options. */
public final class InstanceMain {
    private static final Duration RELOAD_LIMIT = Duration.ofSeconds(60);

    private InstanceMain() {}

    public static void main(String[] arguments) {
        ProgramExit.end(ProgramExit.statusOf("instance.sh", () -> {
            run(arguments[0], arguments[1], List.of(arguments).subList(2, arguments.length));
            return 0;
        }));
    }

    private static void run(String mode, String name, List<String> options) {
        DefaultDirectories directories = new DefaultDirectories(System.getenv());
        Instance instance = new Instances(directories).read(name);
        // The file's options come later, and so take precedence.
        List<String> arguments = Stream.concat(options.stream(), instance.arguments().stream()).toList();
        switch (mode) {
            case "show" -> Stream.concat(Stream.of(instance.kind()), arguments.stream()).forEach(System.out::println);
            case "reload" -> reload(instance, new ControlClient(name, directories, RELOAD_LIMIT));
            default -> {
                for (Path database : instance.missing()) {
                    if (!Instance.isRepairable(database, arguments)) {
                        throw new FatalException(instance.describeMissing(database));
                    }
                }
                System.out.println("kind=" + instance.kind() + " jvm_options=" + quoted(String.join(" ", instance.jvmOptions())));
                System.out.println("set -- " + arguments.stream().map(InstanceMain::quoted).collect(Collectors.joining(" ")));
            }
        }
    }

    private static String quoted(String word) {
        return "'" + word.replace("'", "'\\''") + "'";
    }

    private static void reload(Instance instance, ControlClient server) {
        server.ask("vlog/reopen");
        if (instance.option("config-file") != null) {
            server.ask("ovsdb-server/reload");
        }
    }
}
