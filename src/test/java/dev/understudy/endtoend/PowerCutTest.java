package dev.understudy.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.understudy.support.pair.Contents;
import dev.understudy.support.pair.Member;
import dev.understudy.support.pair.Product;
import dev.understudy.support.pair.Wiring;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A single server on a disk that loses what was not synced. Needs root. */
@Tag("long")
class PowerCutTest {
    private static final int WRITES = 200;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void withDefaultOptionsNoAcknowledgedWriteIsLost(boolean isDefault, @TempDir Path directory) throws IOException {
        try (Wiring wiring = new Wiring(directory); Member server = new Member(Product.OURS, wiring.host("a"), "ledger.db")) {
            Contents.create(server);
            server.start(isDefault ? List.of() : List.of("--durability=peer"));
            PairStage.write(server, 1, WRITES);
            server.host().cutPower();
            server.kill();
            server.host().restorePower();
            server.start();
            // The other option shows that the cut does lose data.
            assertEquals(isDefault, PairStage.serials(server).equals(PairStage.numbers(1, WRITES)));
        }
    }
}
