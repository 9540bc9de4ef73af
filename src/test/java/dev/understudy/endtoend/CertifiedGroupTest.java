package dev.understudy.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.understudy.support.Certificates;
import dev.understudy.support.pair.VotingPair;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A pair with a witness whose servers have certificates for their clients. */
class CertifiedGroupTest {
    @TempDir
    Path directory;

    @Test
    void aWitnessWithACertificateLetsThePairFailOver() throws IOException {
        failOver(Certificates.make(directory));
    }

    @Test
    void soDoesOneWithAnRsaKey() throws IOException {
        failOver(Certificates.makeWithRsa(directory));
    }

    private void failOver(Certificates certificates) throws IOException {
        try (PairStage stage = new PairStage(directory)) {
            VotingPair pair = stage.votingPair(certificates.options("server").toArray(String[]::new));
            PairStage.write(pair, 1, 3);
            pair.awaitInSync();
            pair.active().kill();
            pair.takeOver();
            pair.awaitWritable();
            assertEquals(PairStage.numbers(1, 3), PairStage.serials(pair.active()));
        }
    }
}
