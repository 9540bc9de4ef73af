package dev.understudy.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a service manager hears that has no room for messages at first. */
class ServiceManagerTest {
    /** Fills its own socket and says so; when it is told to, it prints all that comes, one line each. */
    private static final String LISTENER = """
            import socket, sys
            listener = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
            listener.bind(sys.argv[1])
            other = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
            other.setblocking(False)
            try:
                while True:
                    other.sendto(b"X=1", sys.argv[1])
            except BlockingIOError:
                print("full", flush=True)
            sys.stdin.readline()
            while True:
                message = listener.recv(4096).decode()
                if message != "X=1":
                    print(message.replace("\\n", " "), flush=True)
            """;

    @TempDir
    Path directory;

    @Test
    void whatFindsNoRoomIsSentUntilItArrives() throws Exception {
        String socket = directory.resolve("notify").toString();
        Process process = new ProcessBuilder("python3", "-c", LISTENER, socket).redirectError(ProcessBuilder.Redirect.INHERIT).start();
        try (BufferedReader heard = process.inputReader();
                ServiceManager manager = ServiceManager.of(new DefaultDirectories(Map.of("NOTIFY_SOCKET", socket)))) {
            assertEquals("full", heard.readLine());
            manager.ready(() -> "serves");
            assertEquals("done", manager.reloading(() -> "done"));
            process.outputWriter().append('\n').flush();
            assertEquals("READY=1 MAINPID=" + ProcessHandle.current().pid(), heard.readLine());
            assertEquals("STATUS=serves", heard.readLine());
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    void aStatusIsOneAssignmentThatFitsInAMessage() throws Exception {
        String socket = directory.resolve("notify").toString();
        Process process = new ProcessBuilder("python3", "-c", LISTENER, socket).redirectError(ProcessBuilder.Redirect.INHERIT).start();
        try (BufferedReader heard = process.inputReader();
                ServiceManager manager = ServiceManager.of(new DefaultDirectories(Map.of("NOTIFY_SOCKET", socket)))) {
            assertEquals("full", heard.readLine());
            process.outputWriter().append('\n').flush();
            manager.ready(() -> "x\nMAINPID=1 " + "y".repeat(10_000));
            assertEquals("READY=1 MAINPID=" + ProcessHandle.current().pid(), heard.readLine());
            String status = heard.readLine();
            assertTrue(status.matches("STATUS=x\\\\nMAINPID=1 y{1011}\\.\\.\\."), status);
        } finally {
            process.destroyForcibly();
        }
    }
}
