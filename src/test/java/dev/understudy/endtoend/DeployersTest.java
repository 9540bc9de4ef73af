package dev.understudy.endtoend;

import dev.understudy.support.Certificates;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The life of a database under each tool that deploys OVN, played by a script of {@code src/test/deployers}. Each script also passes with Open vSwitch's
 * programs, which shows that it asks nothing more of ours. Needs root, for the namespaces in which it runs.
 */
@Timeout(600)
class DeployersTest {
    private static final Path PLAY = Path.of("src/test/deployers/play").toAbsolutePath();
    private static final Duration LIMIT = Duration.ofMinutes(9);

    @TempDir
    Path directory;

    /** Each script, and the user who plays it. */
    static Stream<Arguments> scripts() {
        return Stream.of(Arguments.of("ovn-ctl", "root"), Arguments.of("ovn-operator", "nobody"), Arguments.of("kube-ovn", "nobody"),
                Arguments.of("kolla", "root"), Arguments.of("openstack-ansible", "root"), Arguments.of("microovn", "root"), Arguments.of("diagnosis", "root"));
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("scripts")
    void withOurPrograms(String script, String user) {
        play(script, user, ServerKind.OURS);
    }

    @Tag("release")
    @ParameterizedTest
    @MethodSource("scripts")
    void withThoseOfOpenVSwitch(String script, String user) {
        play(script, user, ServerKind.PEER);
    }

    private void play(String script, String user, ServerKind kind) {
        if (script.equals("microovn")) {
            Certificates.make(directory);
        }
        Program.of(PLAY.toString(), script, user, directory.toString(), Path.of(kind.server()).getParent().toString(),
                Path.of(kind.tool()).getParent().toString()).limit(LIMIT).output();
    }
}
