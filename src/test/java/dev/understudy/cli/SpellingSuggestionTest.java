package dev.understudy.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SpellingSuggestionTest {
    @ParameterizedTest
    @CsvSource({"staus,status", "hlep,help", "swichover,switchover", "promot,promote", "toop,top"})
    void aMistypedWordIsFound(String given, String meant) {
        assertEquals("\ndid you mean '" + meant + "'?", SpellingSuggestion.hint(given, Stream.of("status", "help", "switchover", "promote", "demote", "top")));
    }

    @Test
    void anUnknownCommandIsRefusedInThePeersWordsFirst() {
        String message = assertThrows(FatalException.class, () -> Command.of(List.of("staus"), List.of(), "status")).getMessage();
        assertEquals("unknown command 'staus'; use --help for help\ndid you mean 'status'?", message);
    }

    @Test
    void aWordThatIsLikeNoneIsLeftAlone() {
        assertEquals("", SpellingSuggestion.hint("serve-me", Stream.of("status", "help", "top")));
        assertEquals("", SpellingSuggestion.hint("x", Stream.of()));
    }
}
