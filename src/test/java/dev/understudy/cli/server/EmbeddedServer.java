package dev.understudy.cli.server;

import dev.understudy.cli.ProcessName;
import dev.understudy.server.assembly.Server;
import dev.understudy.server.assembly.TestServer;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/**
 * The program {@code ovsdb-server} on a thread of the test's JVM, behind the interface of a process. It reads its command line and serves its sockets as
 * usual, but starts in a twentieth of the CPU time, because its classes are loaded and compiled.
 *
 * <p>It shares the working directory, the heap and the coverage counters with the test, and its log has no rate limits.
 */
public final class EmbeddedServer extends Process {
    private static final String LOG_FILE = "--log-file=";
    private static final Pattern IGNORED = Pattern.compile("--log-file=.*|--pidfile=.*|-vconsole:off");
    private static final int KILLED_STATUS = 137;

    private final ServerProgram program;
    private final boolean isInGroup;
    private final CompletableFuture<Integer> status = new CompletableFuture<>();
    /** Null if the program has ended without one. */
    private final CompletableFuture<Server> server = new CompletableFuture<>();
    private volatile boolean isKilled;

    /** Starts the server that the builder describes. Its command must name a log file, and only absolute paths. */
    public EmbeddedServer(ProcessBuilder builder) {
        List<String> words = builder.command().subList(1, builder.command().size());
        Path log = Path.of(words.stream().filter(word -> word.startsWith(LOG_FILE)).findFirst().orElseThrow().substring(LOG_FILE.length()));
        isInGroup = words.stream().anyMatch(word -> word.startsWith("--group="));
        program = new ServerProgram("ovsdb-server", Map.copyOf(builder.environment()), (settings, directories) -> {
            // The program has just named the whole JVM after itself.
            ProcessName.set("java");
            server.complete(ServerMain.server(settings, directories, 1));
            return server.join();
        }, () -> { });
        List<String> arguments = words.stream().filter(IGNORED.asMatchPredicate().negate()).toList();
        Thread.ofPlatform().daemon().name("main").start(() -> {
            int result = EmbeddedLogs.writeTo(log, () -> program.run(arguments));
            server.complete(null);
            status.complete(isKilled ? KILLED_STATUS : result);
        });
    }

    /** As SIGTERM. */
    @Override
    public void destroy() {
        program.end();
    }

    /** To clients and other servers this is a crash, but the files are closed in order. A test of recovery needs a process. */
    @Override
    public Process destroyForcibly() {
        if (isAlive()) {
            isKilled = true;
            Optional.ofNullable(server.join()).ifPresent(TestServer::vanish);
            program.end();
        }
        return this;
    }

    /** A member of a group says goodbye however it is closed. */
    public boolean isInGroup() {
        return isInGroup;
    }

    @Override
    public long pid() {
        throw new UnsupportedOperationException("this test needs a process: use @EmbeddedServers(false)");
    }

    @Override
    public boolean isAlive() {
        return !status.isDone();
    }

    @Override
    public int waitFor() {
        return status.join();
    }

    @Override
    public int exitValue() {
        if (isAlive()) {
            throw new IllegalThreadStateException("the server is running");
        }
        return status.join();
    }

    @Override
    public OutputStream getOutputStream() {
        return OutputStream.nullOutputStream();
    }

    @Override
    public InputStream getInputStream() {
        return InputStream.nullInputStream();
    }

    @Override
    public InputStream getErrorStream() {
        return InputStream.nullInputStream();
    }
}
