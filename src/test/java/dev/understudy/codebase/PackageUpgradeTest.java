package dev.understudy.codebase;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The script with which the .deb and the .rpm restart servers, with stand-ins for systemd and for the servers' answers. */
class PackageUpgradeTest {
    @TempDir
    Path root;

    private void install(String name, String script) throws IOException {
        Files.setPosixFilePermissions(Files.writeString(root.resolve(name), "#!/bin/sh\n" + script), PosixFilePermissions.fromString("rwx------"));
    }

    @Test
    void aServerWhoseDrainIsRefusedIsNamedAndKeepsRunning() throws IOException {
        Files.createDirectories(root.resolve("run/systemd/system"));
        install("upgrade", Files.readString(Repository.ROOT.resolve("appliance/package/restart-running"))
                .replaceAll("(?=/run/systemd|/usr/sbin/policy-rc.d|/proc/\\[)", root.toString()));
        install("deb-systemd-invoke", "echo \"$2\" >> restarted");
        install("systemctl", "[ $1 != list-units ] || printf 'understudy@%s.service loaded\\n' needed drained alone witness slow silent");
        install("understudy", """
                case $2 in
                    *=drained) echo 'drained: 3 clients disconnected'; exit 0 ;;
                    *=needed) echo 'understudy: cannot drain: no other healthy server can take the clients' >&2 ;;
                    *=alone) echo 'understudy: this server is standalone, so no other server can take its clients' >&2 ;;
                    *=witness) echo 'understudy: "understudy/drain" is not a valid command' >&2 ;;
                    *=slow) exit 142 ;;
                    *=silent) echo 'understudy: silent: cannot reach the control socket' >&2; exit 1 ;;
                esac
                exit 2
                """);
        Program.Outcome upgrade = Program.of(root.resolve("upgrade").toString()).environment("PATH", root + ":/usr/bin:/bin").in(root).run();
        upgrade.expectSuccess();
        assertEquals(List.of("understudy@drained.service", "understudy@alone.service", "understudy@witness.service", "understudy@slow.service"),
                Files.readAllLines(root.resolve("restarted")));
        assertTrue(upgrade.err().contains("needed was NOT restarted, and still runs the previous version: cannot drain: no other healthy server"),
                upgrade::toString);
        assertTrue(upgrade.err().contains("run: understudy drain -t needed && systemctl restart understudy@needed\n"), upgrade::toString);
        assertTrue(upgrade.err().contains("as in a cluster of one, restart it without the drain"), upgrade::toString);
    }
}
