package dev.understudy.relay.host;

import static org.junit.jupiter.api.Assertions.assertFalse;

import org.junit.jupiter.api.Test;

/** What a link says of its source. */
class SourceLinkTest {
    /** A server with a new disk would take writes beside its partner, which has everything. */
    @Test
    void aSourceThatWasNotTriedYetIsNotMissing() {
        assertFalse(new SourceLink("backup", "D", null, null, null, SourceLink.NO_GREETING).isDeserted());
    }
}
