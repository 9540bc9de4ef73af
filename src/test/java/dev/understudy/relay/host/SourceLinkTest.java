package dev.understudy.relay.host;

import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.understudy.net.wire.IoLoops;
import dev.understudy.net.wire.WireLimits;
import dev.understudy.relay.replication.CopyTerms;
import org.junit.jupiter.api.Test;

/** What a link says of its source. */
class SourceLinkTest {
    /** A server with a new disk would take writes beside its partner, which has everything. */
    @Test
    void aSourceThatWasNotTriedYetIsNotMissing() {
        try (IoLoops loops = new IoLoops(1, WireLimits.defaults())) {
            SourceLink.Network network = new SourceLink.Network(loops, null, null, null, null, null);
            assertFalse(new SourceLink("D", new CopyTerms.Relay(), null, network, null, null, SourceLink.NO_GREETING).isDeserted());
        }
    }
}
