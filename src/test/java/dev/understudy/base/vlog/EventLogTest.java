package dev.understudy.base.vlog;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An event in the form that systemd's journal takes, received as that does. */
class EventLogTest {
    @TempDir
    Path directory;

    @Test
    void theJournalGetsEachValueInAField() throws IOException {
        Process receiver = new ProcessBuilder("python3", "-c", """
                import socket, sys
                s = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
                s.bind(sys.argv[1])
                print("ready", flush=True)
                print(s.recv(9999).decode(), flush=True)
                """, directory.resolve("s").toString()).redirectErrorStream(true).start();
        try (BufferedReader out = receiver.inputReader()) {
            assertEquals("ready", out.readLine());
            new EventLog(directory.resolve("s").toString()).write("role", "database", "D", "reason", "a \"good\"\none\033", "empty", "");
            assertEquals("MESSAGE=role database=D reason=\"a \\\"good\\\" one\\\\u001b\" empty=\"\"", out.readLine());
            assertEquals("PRIORITY=6", out.readLine());
            assertEquals("SYSLOG_IDENTIFIER=understudy", out.readLine());
            assertEquals("UNDERSTUDY_EVENT=role", out.readLine());
            assertEquals("UNDERSTUDY_DATABASE=D", out.readLine());
            assertEquals("UNDERSTUDY_REASON=a \"good\" one\\u001b", out.readLine());
            assertEquals("UNDERSTUDY_EMPTY=", out.readLine());
        } finally {
            receiver.destroy();
        }
    }
}
