package dev.understudy.endtoend;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.pair.Chaos;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A short run of what {@code make chaos} does for as long as one likes: everything that may befall a pair with a witness. Needs root. */
@Tag("long")
class ChaosTest {
    private static final String SEED = "understudy.chaos.seed";
    private static final Duration TIME = Duration.ofSeconds(20);

    @TempDir
    Path directory;

    @Test
    void nothingAcknowledgedIsLostWhateverHappens() throws IOException {
        long seed = Long.getLong(SEED, new Random().nextLong());
        System.out.printf("seed %d; again: mvn test -Dtest=ChaosTest -D%s=%d%n", seed, SEED, seed);
        assertTrue(Chaos.play(directory, seed, TIME, true) > 0);
    }
}
