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

/** Members on three hosts whose links are cut. How long things took is printed. */
@Timeout(value = 240, unit = TimeUnit.SECONDS)
@Tag("long")
class CutLinksTest {
    private static final int ROUNDS = 2;

    @TempDir
    private Path directory;

    private final List<AutoCloseable> open = new ArrayList<>();
    private Network network;
    private MemberProcess a;
    private MemberProcess b;
    private MemberProcess c;

    @BeforeEach
    void threeHosts() throws Exception {
        network = Network.of(3);
        Lab lab = Lab.at(directory, "a=10.77.0.1:6650,b=10.77.0.2:6650,c=10.77.0.3:6650");
        a = start(lab, "a", 1);
        b = start(lab, "b", 2);
        c = start(lab, "c", 3);
        awaitAll();
    }

    private MemberProcess start(Lab lab, String name, int host) throws Exception {
        MemberProcess process = MemberProcess.start(lab, name, network.on(host));
        open.add(process);
        return process;
    }

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable one : open) {
            one.close();
        }
        network.close();
    }

    private void awaitAll() {
        a.awaitState("b present published", "c present published");
        b.awaitState("a present published", "c present published");
        c.awaitState("a present published", "b present published");
    }

    @Test
    void whoseCableIsPulledIsSuspectedAndSuspectsAllOthers() throws Exception {
        for (int round = 0; round < ROUNDS; round++) {
            long pulled = network.pull(1);
            print("cable of a pulled: suspected by b", pulled, b.awaitState("suspicion of a SILENT"));
            print("cable of a pulled: suspected by c", pulled, c.awaitState("suspicion of a SILENT"));
            print("cable of a pulled: a suspects both", pulled, a.awaitState("suspicion of b SILENT", "suspicion of c SILENT"));
            b.awaitAnswers("a", "[b, c]");
            a.awaitAnswers("b", "[a]");
            long plugged = network.plug(1);
            print("plugged again: a heard by b", plugged, b.awaitState("a present published"));
            print("plugged again: a hears both", plugged, a.awaitState("b present published", "c present published"));
            c.awaitState("a present published");
        }
    }

    @Test
    void oneBadLinkIsKnownFromADeadServer() throws Exception {
        long parted = network.part(1, 2);
        print("link of a and b cut: suspected by b", parted, b.awaitState("suspicion of a SILENT"));
        b.awaitAnswers("a", "[b]");
        a.awaitAnswers("b", "[a]");
        long united = network.unite(1, 2);
        print("link mended: heard by b", united, b.awaitState("a present published"));
    }

    private static void print(String what, long from, long to) {
        System.out.println(what + " after " + (to - from) / 1_000_000 + " ms");
    }
}
