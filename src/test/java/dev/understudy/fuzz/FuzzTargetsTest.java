package dev.understudy.fuzz;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The fuzzer gets deep into a parser only from seeds that the parser accepts. */
class FuzzTargetsTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @EnumSource
    void aTargetAcceptsItsSeedsAndRefusesGarbage(Parser parser) throws IOException {
        FuzzTarget target = parser.target(directory);
        try {
            List<byte[]> seeds = target.seeds();
            assertFalse(seeds.isEmpty());
            for (byte[] seed : seeds) {
                assertTrue(target.accepts(seed), () -> new String(seed, StandardCharsets.UTF_8));
            }
            assertFalse(target.accepts(Inputs.json("'garbage")));
        } finally {
            target.close();
        }
    }
}
