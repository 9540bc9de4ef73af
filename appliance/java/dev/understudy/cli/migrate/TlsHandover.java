package dev.understudy.cli.migrate;

import dev.understudy.cli.ControlClient;
import dev.understudy.cli.FatalException;
import dev.understudy.cli.TextFiles;
import dev.understudy.cli.instance.TlsArguments;
import java.io.IOException;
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
        OtherProcess process = new OtherProcess(other);
        Map<String, String> options = optionsOf(process);
        options.keySet().removeAll(TlsArguments.find(target.arguments()).keySet());
        options.replaceAll((name, value) -> inherit(process, name, value));
        if (!options.isEmpty()) {
            // The file's last line may have no line end.
            TextFiles.append(target.configuration, Stream.concat(Stream.of(""), TlsArguments.words(options).stream()).toList());
        }
        return !options.isEmpty();
    }

    /** Fails if the instance has a key and the other server has none. */
    void require() {
        Map<String, String> options = TlsArguments.find(target.arguments());
        if (options.containsKey("private-key") && file("private-key", options.get("private-key")) != null
                && !optionsOf(new OtherProcess(other)).containsKey("private-key")) {
            throw new FatalException("clients may use TLS, but the server at " + other.target() + " has no private key; restart it with: "
                    + String.join(" ", TlsArguments.words(options)));
        }
    }

    /** Returns the option's value for the instance, which runs in "/". Fails if the instance could not use the same file. */
    private String inherit(OtherProcess process, String name, String value) {
        String given = file(name, value);
        if (given == null) {
            return value;
        }
        Path file = process.tlsFile(given);
        boolean isInDatabase = value.startsWith("db:");
        String problem = "TLS clients need the old server's --" + name + "=" + value + ", but ";
        if (!given.startsWith("/") && isInDatabase) {
            throw new FatalException(problem + "that column has the relative name " + given + "; store an absolute path there");
        } else if (!given.startsWith("/") && !process.sees(file) && !name.equals("bootstrap-ca-cert")) {
            throw new FatalException(problem + "there is no " + file + "; " + (HIDDEN.matcher(file.toString()).matches() ? "" : "copy the file there, or ")
                    + "restart the old server with an absolute path");
        } else if (process.sees(file) && !canInstanceRead(file)) {
            throw new FatalException(problem + "the service cannot read " + file
                    + "; let the user understudy read it, outside /home, /root, /tmp and /var/tmp");
        }
        return isInDatabase ? value : file.toString();
    }

    private static Map<String, String> optionsOf(OtherProcess process) {
        // "-cp" is an option of the JVM.
        return TlsArguments.find(process.arguments().stream().filter(word -> !word.equals("-cp")).toList());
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
        // The first line is the table's caption.
        return target.programs.ask(command).stream().skip(1).filter(line -> !line.isBlank() && isFile(name, line)).findFirst().orElse(null);
    }

    private boolean canInstanceRead(Path file) {
        try {
            return !HIDDEN.matcher(file.toRealPath().toString()).matches() && target.account.mayRead(file);
        } catch (IOException e) {
            return false;
        }
    }
}
