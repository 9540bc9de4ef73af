package dev.understudy.endtoend.packages;

import dev.understudy.support.pair.Waiting;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A machine as {@code src/test/bin/own-machine} makes it, with a terminal at which root has logged in. */
final class Machine implements AutoCloseable {
    private static final long COMMAND_LIMIT_SECONDS = 300;

    /** What a command printed on either stream, and its exit status. */
    record Answer(String said, int status) {
    }

    private final Process machine;
    private final Process terminal;
    private final Writer keyboard;
    private final long init;

    /** Boots one; the directory is there as /packages, and the environment is for own-machine. */
    Machine(String name, Path packages, Map<String, String> environment) throws IOException {
        Path up = packages.resolve(name + ".up");
        Path script = Files.writeString(packages.resolve(name + ".script"),
                "{ set +x; } 2> /dev/null\ntouch /packages/" + up.getFileName() + "\nwhile sleep 1; do :; done\n");
        ProcessBuilder builder = new ProcessBuilder("src/test/bin/own-machine", script.toString(), packages.toString()).inheritIO();
        builder.environment().putAll(environment);
        builder.environment().put("NAME", name);
        builder.environment().put("LIMIT", "infinity");
        machine = builder.start();
        Waiting.until(name + " is up", () -> Files.exists(up) || !machine.isAlive());
        Files.delete(up);
        // The shell that runs own-machine, unshare, and then process 1.
        init = machine.children().flatMap(ProcessHandle::children).findFirst().orElseThrow().pid();
        terminal = new ProcessBuilder("nsenter", "--target", Long.toString(init), "--mount", "--uts", "--ipc", "--net", "--pid", "--cgroup", "--root",
                "env", "-i", "--chdir=/packages", "HOME=/root", "JAVA_HOME=" + System.getProperty("java.home"), "LC_ALL=C.UTF-8",
                "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "bash")
                .redirectError(ProcessBuilder.Redirect.INHERIT).start();
        keyboard = terminal.outputWriter(StandardCharsets.UTF_8);
    }

    /** Returns process 1, which is in the machine's namespaces. */
    long init() {
        return init;
    }

    /** Types a command and waits for its end. Directory and variables of the shell stay for the next one. */
    Answer type(String command) throws IOException {
        keyboard.write("eval '" + command.replace("'", "'\\''") + "' < /dev/null 2>&1; printf '\\0%s\\0' $?\n");
        keyboard.flush();
        CompletableFuture<Void> limit =
                CompletableFuture.runAsync(this::killTerminal, CompletableFuture.delayedExecutor(COMMAND_LIMIT_SECONDS, TimeUnit.SECONDS));
        try {
            return new Answer(read(), Integer.parseInt(read()));
        } finally {
            limit.cancel(false);
        }
    }

    /** Types a command that must succeed, and returns its output. */
    String run(String command) throws IOException {
        Answer answer = type(command);
        if (answer.status() != 0) {
            throw new IOException("%s%nprints, with status %d:%n%s".formatted(command, answer.status(), answer.said()));
        }
        return answer.said().strip();
    }

    /** Has systemd stop every service and exit. */
    void shutDown() throws IOException {
        keyboard.write("exec systemctl exit\n");
        keyboard.flush();
        machine.onExit().orTimeout(COMMAND_LIMIT_SECONDS, TimeUnit.SECONDS).join();
    }

    /** The shell is a child of nsenter, and would keep the output open. */
    private void killTerminal() {
        terminal.descendants().forEach(ProcessHandle::destroyForcibly);
        terminal.destroyForcibly();
    }

    private String read() throws IOException {
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        for (int next = terminal.getInputStream().read(); next != 0; next = terminal.getInputStream().read()) {
            if (next < 0) {
                throw new EOFException("the terminal is gone, or the command took more than " + COMMAND_LIMIT_SECONDS + " s: " + said);
            }
            said.write(next);
        }
        return said.toString(StandardCharsets.UTF_8);
    }

    @Override
    public void close() {
        terminal.destroyForcibly();
        machine.destroy();
        machine.onExit().join();
    }
}
