package dev.understudy.support;

import dev.understudy.cli.server.EmbeddedServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** Starts a server: inside this JVM if the running test has {@link EmbeddedServers} and that is possible, and otherwise as a process. */
public final class Launch {
    /** The variables that an embedded server can have for itself. */
    private static final Pattern DIRECTORIES = Pattern.compile("OVS_(RUN|LOG|DB)DIR");
    /** Options that would change the test's own process. */
    private static final Pattern OF_PROCESS = Pattern.compile("-v(?!console:off$).*|--(verbose|syslog|detach|monitor|user|run).*");
    private static volatile boolean isEmbedding;

    private Launch() {}

    static void setEmbedding(boolean embedding) {
        isEmbedding = embedding;
    }

    public static Process server(ProcessBuilder builder) throws IOException {
        boolean isPlain = builder.command().getFirst().equals(Path.of("appliance/bin/ovsdb-server").toAbsolutePath().toString())
                && builder.command().stream().anyMatch(word -> word.startsWith("--log-file="))
                && builder.command().stream().noneMatch(OF_PROCESS.asMatchPredicate())
                && builder.environment().entrySet().stream()
                        .allMatch(variable -> DIRECTORIES.matcher(variable.getKey()).matches() || variable.getValue().equals(System.getenv(variable.getKey())));
        // The release check passes no options, because it tests the server as it is shipped.
        boolean isAsShipped = System.getenv().getOrDefault("UNDERSTUDY_JVM_OPTIONS", "").isBlank();
        return isEmbedding && !isAsShipped && isPlain ? new EmbeddedServer(builder) : builder.start();
    }

    /** Sends SIGKILL, or does the same to an embedded server. */
    public static void kill(Process server) {
        if (server instanceof EmbeddedServer embedded && embedded.isInGroup()) {
            throw new IllegalStateException("only a process can leave its group without a goodbye: use @EmbeddedServers(false)");
        }
        server.destroyForcibly();
    }
}
