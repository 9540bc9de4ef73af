package dev.understudy.endtoend;

import dev.understudy.support.Certificates;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The life of a database under each tool that deploys OVN, played by a script of {@code src/test/deployers}. Each script also passes with Open vSwitch's
 * programs, which shows that it asks nothing more of ours. Needs root, for the namespaces in which it runs.
 */
@Timeout(600)
@Tag("long")
class DeployersTest {
    private static final Path PLAY = Path.of("src/test/deployers/play").toAbsolutePath();
    private static final Duration LIMIT = Duration.ofMinutes(9);

    @TempDir
    Path directory;

    @ParameterizedTest
    @EnumSource(ServerKind.class)
    void ovnCtl(ServerKind kind) {
        play("ovn-ctl", "root", kind);
    }

    @ParameterizedTest
    @EnumSource(ServerKind.class)
    void ovnOperator(ServerKind kind) {
        play("ovn-operator", "nobody", kind);
    }

    @ParameterizedTest
    @EnumSource(ServerKind.class)
    void kubeOvn(ServerKind kind) {
        play("kube-ovn", "nobody", kind);
    }

    @ParameterizedTest
    @EnumSource(ServerKind.class)
    void kolla(ServerKind kind) {
        play("kolla", "root", kind);
    }

    @ParameterizedTest
    @EnumSource(ServerKind.class)
    void openstackAnsible(ServerKind kind) {
        play("openstack-ansible", "root", kind);
    }

    @ParameterizedTest
    @EnumSource(ServerKind.class)
    void microOvn(ServerKind kind) {
        Certificates.make(directory);
        play("microovn", "root", kind);
    }

    @ParameterizedTest
    @EnumSource(ServerKind.class)
    void diagnosis(ServerKind kind) {
        play("diagnosis", "root", kind);
    }

    private void play(String script, String user, ServerKind kind) {
        Program.of(PLAY.toString(), script, user, directory.toString(), Path.of(kind.server()).getParent().toString(),
                Path.of(kind.tool()).getParent().toString()).limit(LIMIT).output();
    }
}
