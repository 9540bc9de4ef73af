package dev.understudy.net.group;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Members in processes of their own, which are killed, stopped and started again. How long things took is printed. */
@Timeout(value = 240, unit = TimeUnit.SECONDS)
@Tag("long")
class ProcessesTest {
    private static final int ROUNDS = 2;

    @TempDir
    private Path directory;

    private final List<MemberProcess> running = new ArrayList<>();
    private Lab lab;
    private MemberProcess a;
    private MemberProcess b;
    private MemberProcess c;

    @BeforeEach
    void threeMembers() throws Exception {
        lab = Lab.of(directory, "a", "b", "c");
        a = start("a");
        b = start("b");
        c = start("c");
        a.awaitState("b present published", "c present published");
        b.awaitState("a present published", "c present published");
        c.awaitState("a present published", "b present published");
    }

    @AfterEach
    void killAll() {
        running.forEach(MemberProcess::close);
    }

    private MemberProcess start(String name) throws Exception {
        MemberProcess process = MemberProcess.start(lab, name);
        running.add(process);
        return process;
    }

    @Test
    void whoIsKilledIsSuspectedAndComesBack() throws Exception {
        for (int round = 0; round < ROUNDS; round++) {
            long killed = a.signal("KILL");
            print("kill -9: suspected by b", killed, b.awaitState("suspicion of a CLOSED"));
            print("kill -9: suspected by c", killed, c.awaitState("suspicion of a CLOSED"));
            b.awaitAnswers("a", "[b, c]");
            long begun = System.nanoTime();
            a = start("a");
            print("started again: heard by b", begun, b.awaitState("a present published"));
            print("started again: heard by c", begun, c.awaitState("a present published"));
            a.awaitState("b present published");
        }
    }

    @Test
    void aMemberThatIsKilledWhileSilentIsReportedAsClosed() throws Exception {
        a.signal("STOP");
        b.awaitState("suspicion of a SILENT");
        a.signal("KILL");
        b.awaitState("suspicion of a CLOSED");
    }

    @Test
    void whoIsStoppedIsSuspectedAndHeardAgain() throws Exception {
        for (int round = 0; round < ROUNDS; round++) {
            long stopped = a.signal("STOP");
            print("SIGSTOP: suspected by b", stopped, b.awaitState("suspicion of a SILENT"));
            print("SIGSTOP: suspected by c", stopped, c.awaitState("suspicion of a SILENT"));
            b.awaitAnswers("a", "[b, c]");
            long continued = a.signal("CONT");
            print("SIGCONT: heard by b", continued, b.awaitState("a present published"));
            print("SIGCONT: heard by c", continued, c.awaitState("a present published"));
        }
    }

    private static void print(String what, long from, long to) {
        System.out.println(what + " after " + (to - from) / 1_000_000 + " ms");
    }
}
