package dev.understudy.cli.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.cli.FatalException;
import dev.understudy.net.client.ByteStream;
import dev.understudy.net.client.RpcConnection;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/** Backups from a server that says what a test wants. */
class BackupCommandTest {
    private static final String SCHEMA = "{\"name\":\"db\",\"tables\":{\"A\":{\"columns\":{\"n\":{\"type\":\"integer\"}}},"
            + "\"B\":{\"columns\":{\"n\":{\"type\":\"integer\"}}}}}";
    private static final String ROW = "{\"_uuid\":[\"uuid\",\"00000000-0000-4000-8000-%012d\"],\"n\":%d}";
    private static final String PROBE = "{\"id\":\"echo\",\"method\":\"echo\",\"params\":[]}";

    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();

    private String backup(String answer) {
        printed.reset();
        StandardOutput out = new StandardOutput(printed);
        byte[] bytes = ("{\"id\":0,\"result\":" + SCHEMA + ",\"error\":null}" + PROBE + answer).getBytes(StandardCharsets.UTF_8);
        ByteArrayInputStream in = new ByteArrayInputStream(bytes);
        ByteStream server = new ByteStream() {
            @Override
            public int read(byte[] buffer, int from, int count) {
                return in.read(buffer, from, count);
            }

            @Override
            public void write(byte[] text, int from, int count) {}

            @Override
            public void close() {}
        };
        try {
            new BackupCommand(out).run(new ServerRequests(new RpcConnection("test", server), "db"));
        } finally {
            out.flush();
        }
        return printed.toString(StandardCharsets.UTF_8);
    }

    private static String rows(int count) {
        StringBuilder rows = new StringBuilder("[{\"rows\":[");
        for (int i = 0; i < count; i++) {
            rows.append(i == 0 ? "" : ",").append(ROW.formatted(i, i));
        }
        return rows.append("]},{\"rows\":[]}]").toString();
    }

    @Test
    void theMembersOfTheAnswerMayComeInAnyOrder() {
        String first = backup("{\"id\":1,\"result\":" + rows(2) + ",\"error\":null}");
        String last = backup("{\"error\":null,\"result\":" + rows(2) + ",\"id\":1}");
        assertEquals(first.replaceAll("_date\":\\d+", "").lines().toList().getLast(), last.replaceAll("_date\":\\d+", "").lines().toList().getLast());
        String rows = "{\"A\":{\"00000000-0000-4000-8000-000000000000\":{\"n\":0},\"00000000-0000-4000-8000-000000000001\":{\"n\":1}},\"_comment\"";
        assertTrue(first.contains(rows), first);
    }

    /** More than is held in memory. */
    @Test
    void aLongBackupIsWhole() {
        int count = 150_000;
        String[] lines = backup("{\"id\":1,\"result\":" + rows(count) + ",\"error\":null}").split("\n");
        assertEquals(4, lines.length);
        assertEquals(lines[3].length() + 1, Integer.parseInt(lines[2].split(" ")[2]));
        assertEquals(count, lines[3].split("\"n\":", -1).length - 1);
    }

    /** Nothing is printed that could be taken for a backup. */
    @Test
    void aConnectionThatBreaksOffLeavesNothing() {
        String answer = "{\"id\":1,\"result\":" + rows(150_000);
        FatalException end = assertThrows(FatalException.class, () -> backup(answer.substring(0, answer.length() - 100)));
        assertEquals("transaction failed (End of file)", end.getMessage());
        assertEquals(0, printed.size());
    }

    @Test
    void whatTheServerRefusesIsTold() {
        assertEquals("transaction returned error: \"no\"",
                assertThrows(FatalException.class, () -> backup("{\"id\":1,\"result\":null,\"error\":\"no\"}")).getMessage());
        assertEquals("A table reply is not an object with a \"rows\" member array: {\"error\":\"no\"}",
                assertThrows(FatalException.class, () -> backup("{\"id\":1,\"result\":[{\"error\":\"no\"},null],\"error\":null}")).getMessage());
    }
}
