package dev.understudy.endtoend.nemesis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.Seed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Upgrades from an earlier release under writes, one server at a time. {@code make test-upgrade} adds faults and older releases. Needs root. */
@Tag("alone")
class RollingUpgradeTest {
    private static final Path RELEASE = Path.of("target/release-c25a4d6");

    @ParameterizedTest
    @ValueSource(strings = {"witness", "cluster3"})
    void anUpgradeViolatesNothing(String deployment) throws IOException {
        Path jar = RELEASE.resolve("target/understudy.jar");
        assertTrue(Files.exists(jar), "the earlier release is not built; run: make " + jar);
        assertEquals(List.of(), Nemesis.run(Options.parse("--seed=" + Seed.of(RollingUpgradeTest.class), "--deployment=" + deployment, "--from=" + RELEASE,
                "--steps=upgrade,upgrade,upgrade", "--deadline=90", "--save-cpu")));
    }
}
