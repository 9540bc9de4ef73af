package dev.understudy.cli.migrate;

import dev.understudy.cli.ControlClient;
import dev.understudy.cli.FatalException;
import dev.understudy.cli.Posix;
import dev.understudy.cli.TextFiles;
import dev.understudy.cli.instance.TlsArguments;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Makes sure that TLS clients can connect after a migration between the instance and another server. */
final class TlsHandover {
    /** The service's sandbox hides these directories. */
    private static final Pattern HIDDEN = Pattern.compile("/(home|root|tmp|var/tmp)/.*");

    private final Target target;
    private final ControlClient other;
    private final String databaseRemote;

    /** @param databaseRemote a server that has the database, in which options may name a column */
    TlsHandover(Target target, ControlClient other, String databaseRemote) {
        this.target = target;
        this.other = other;
        this.databaseRemote = databaseRemote;
    }

    /** Adds the other server's TLS options to the instance file, where it lacks them. Returns whether it added any. */
    boolean adopt() {
        Path process = process();
        Map<String, String> options = optionsOf(process);
        options.keySet().removeAll(TlsArguments.find(target.arguments()).keySet());
        options.forEach((name, value) -> {
            String file = file(name, value);
            if (file != null && Files.exists(Path.of(process + "/root" + file)) && !canInstanceRead(Path.of(file))) {
                throw new FatalException("clients need --" + name + "=" + value + ", but the service cannot read " + file
                        + ": let the user understudy read it, outside /home, /root and /tmp");
            }
        });
        if (!options.isEmpty()) {
            // The file's last line may have no line end.
            TextFiles.append(target.configuration, Stream.concat(Stream.of(""), TlsArguments.words(options).stream()).toList());
        }
        return !options.isEmpty();
    }

    /** Fails if the instance has a key and the other server has none. */
    void require() {
        Map<String, String> options = TlsArguments.find(target.arguments());
        if (options.containsKey("private-key") && file("private-key", options.get("private-key")) != null && !optionsOf(process()).containsKey("private-key")) {
            throw new FatalException("clients may use TLS, so start the server at " + other.target() + " with: "
                    + String.join(" ", TlsArguments.words(options)));
        }
    }

    private Path process() {
        return Path.of("/proc", Long.toString(Posix.listener(Path.of(other.target()))));
    }

    /** With absolute paths. */
    private Map<String, String> optionsOf(Path process) {
        try {
            String commandLine = new String(Files.readAllBytes(process.resolve("cmdline")), StandardCharsets.UTF_8);
            Path directory = Files.readSymbolicLink(process.resolve("cwd"));
            // "-cp" is an option of the JVM.
            Map<String, String> options = TlsArguments.find(Stream.of(commandLine.split("\0")).filter(word -> !word.equals("-cp")).toList());
            options.replaceAll((name, value) -> isFile(name, value) && !value.startsWith("db:") ? directory.resolve(value).toString() : value);
            return options;
        } catch (IOException e) {
            throw new FatalException("cannot find the process behind " + other.target() + ", whose TLS options are needed", e);
        }
    }

    private static boolean isFile(String name, String value) {
        return !name.startsWith("ssl-") && !value.equals("none");
    }

    /** The file that an option names, directly or as {@code db:DATABASE,TABLE,COLUMN}; or null. */
    private String file(String name, String value) {
        if (!isFile(name, value) || !value.startsWith("db:")) {
            return isFile(name, value) ? value : null;
        }
        List<String> command = target.clientCommand("--no-leader-only", "--format=list", "--data=bare", "--no-headings", "dump", databaseRemote);
        command.addAll(List.of(value.substring("db:".length()).split(",")));
        return target.programs.ask(command).stream().filter(line -> line.startsWith("/")).findFirst().orElse(null);
    }

    private boolean canInstanceRead(Path file) {
        try {
            return !HIDDEN.matcher(file.toRealPath().toString()).matches() && target.account.mayRead(file);
        } catch (IOException e) {
            return false;
        }
    }
}
