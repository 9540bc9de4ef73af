package dev.understudy.cli.understudy;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.cli.DefaultDirectories;
import dev.understudy.cli.instance.Instance;
import dev.understudy.cli.instance.InstanceLines;
import dev.understudy.support.Json;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code understudy check} adds to the report of a running server. */
class InstanceCheckTest {
    @TempDir
    Path root;

    @Test
    void aClusterOfOneIsDegradedOnlyInASite() throws IOException {
        DefaultDirectories directories = new DefaultDirectories(Map.of("UNDERSTUDY_CONFDIR", root.toString(), "OVS_DBDIR", root.toString(),
                "OVS_RUNDIR", root.toString(), "OVS_LOGDIR", root.toString()));
        Path schema = Files.writeString(root.resolve("schema"), Json.of("{'name':'D','tables':{'T':{'columns':{'n':{'type':'integer'}}}}}").toString());
        Program.of(ServerKind.PEER.tool(), "create-cluster", root.resolve("d.db").toString(), schema.toString(), "tcp:127.0.0.1:6643").output();
        Files.write(root.resolve("d.conf"), List.of(Instance.MEMBER));
        assertTrue(new InstanceCheck("d", directories).ofRunning().isEmpty());

        Files.write(root.resolve("d.conf"), List.of(InstanceLines.MARK, Instance.MEMBER));
        String reply = new InstanceCheck("d", directories).ofRunning().orElseThrow().reply(false);
        assertTrue(reply.startsWith("degraded\n") && reply.contains("only 1 of the 3 members"), reply);
    }
}
