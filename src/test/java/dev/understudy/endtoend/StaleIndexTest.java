package dev.understudy.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.understudy.support.Detached;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import dev.understudy.support.pair.Ports;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A running ovn-nbctl accepts the cluster that is made from the file of Open vSwitch's, although it has seen a high index there. */
@Timeout(120)
class StaleIndexTest {
    private static final int WRITES = 40;

    @TempDir
    Path directory;

    private Program nbctl(String... words) {
        return Program.of("ovn-nbctl").with(words).environment("OVN_RUNDIR", directory.toString());
    }

    private ServerProcess startCluster(ServerKind kind, Path file, String contents) {
        Program.of(kind.tool(), "create-cluster", file.toString(), contents, "tcp:127.0.0.1:" + Ports.free()).output();
        return ServerProcess.plan(kind, directory).name("nb").database(file).start();
    }

    @Test
    void aRunningClientWritesToTheNewCluster() {
        Path theirs = directory.resolve("theirs.db");
        Path pid = directory.resolve("nbctl.pid");
        String daemon = "-u" + directory.resolve("nbctl.ctl");
        try (ServerProcess before = startCluster(ServerKind.PEER, theirs, "/usr/share/ovn/ovn-nb.ovsschema")) {
            nbctl("--db=" + before.remote(), "--detach", "--no-chdir", "--pidfile=" + pid, daemon).output();
            try {
                for (int i = 0; i < WRITES; i++) {
                    nbctl(daemon, "ls-add", "before" + i).output();
                }
                before.stop();
                try (ServerProcess after = startCluster(ServerKind.OURS, directory.resolve("ours.db"), theirs.toString())) {
                    nbctl(daemon, "--timeout=30", "ls-add", "after").output();
                    assertEquals(WRITES + 1, nbctl("--db=" + after.remote(), "ls-list").output().lines().count());
                }
            } finally {
                ProcessHandle.of(Detached.of(pid).pid()).ifPresent(ProcessHandle::destroyForcibly);
            }
        }
    }
}
