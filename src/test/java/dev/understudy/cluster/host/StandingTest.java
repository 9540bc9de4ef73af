package dev.understudy.cluster.host;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class StandingTest {
    @Test
    void aServerThatCannotAnswerTheQuestionGivesNoEvidence() {
        assertEquals(Standing.Listing.UNCONFIRMED, Standing.decode(ClusterMessage.NO).listing());
    }
}
