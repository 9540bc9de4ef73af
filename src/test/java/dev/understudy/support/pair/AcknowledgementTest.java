package dev.understudy.support.pair;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What is made of the times at which writes were acknowledged. */
class AcknowledgementTest {
    private static final long MS = 1_000_000;

    /** One acknowledgement for each letter, 10 ms apart; the letter is the server, and a dot is nothing. */
    private static List<Acknowledgement> seen(String servers) {
        List<Acknowledgement> all = new ArrayList<>();
        for (int i = 0; i < servers.length(); i++) {
            if (servers.charAt(i) != '.') {
                all.addFirst(new Acknowledgement(10L * i * MS, servers.charAt(i)));
            }
        }
        return all;
    }

    @Test
    void silenceCountsFromTheBeginningToTheEnd() {
        assertEquals(30 * MS, Acknowledgement.longestSilence(seen("aa..aa.a"), 0, 70 * MS));
        assertEquals(40 * MS, Acknowledgement.longestSilence(seen("aa..aa.a"), 0, 110 * MS));
        assertEquals(25 * MS, Acknowledgement.longestSilence(seen("aa..aa.a"), 15 * MS, 80 * MS));
        assertEquals(500 * MS, Acknowledgement.longestSilence(List.of(), 0, 500 * MS));
    }

    @Test
    void oneAfterTheOtherIsNotTwoAtOnce() {
        assertEquals(0, Acknowledgement.whileAnotherServed(List.of()));
        assertEquals(0, Acknowledgement.whileAnotherServed(seen("aaaabbbbccc")));
        assertEquals(0, Acknowledgement.whileAnotherServed(seen("aaaa" + "b".repeat(30) + "aaa")));
    }

    @Test
    void whatIsAcknowledgedBetweenTwoOfAnotherIsCounted() {
        assertEquals(1, Acknowledgement.whileAnotherServed(seen("aaabaaa")));
        assertEquals(5, Acknowledgement.whileAnotherServed(seen("aaababaab")));
    }
}
