package dev.understudy.cluster.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.understudy.data.json.JsonException;
import dev.understudy.fuzz.Inputs;
import java.util.List;
import org.junit.jupiter.api.Test;

class StandingTest {
    @Test
    void aServerThatCannotAnswerTheQuestionGivesNoEvidence() {
        assertEquals(Standing.Listing.UNCONFIRMED, Standing.decode(ClusterMessage.NO).listing());
    }

    @Test
    void aMalformedAnswerIsRefused() {
        for (String answer : List.of("[]", "['OTHER','UNKNOWN','1']", "['LISTED','OTHER','1']", "['LISTED','UNKNOWN','x']")) {
            assertThrows(JsonException.class, () -> Standing.decode(Inputs.json(answer)), answer);
        }
    }
}
