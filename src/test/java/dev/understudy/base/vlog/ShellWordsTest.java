package dev.understudy.base.vlog;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.understudy.support.Program;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class ShellWordsTest {
    private static final List<String> WORDS = List.of("", "a b", "it's", "$(echo x)", "`echo x`", "x; echo y #", "*", "~", "tcp:[::1]:1", "a\\", "a\nb", "a\tb",
            "\033[7m'; echo y; '", "\n\\'; echo y #");

    @Test
    void plainWordsNeedNoQuotes() {
        assertEquals("understudy undo --db=nb /a/b.db tcp:h:1", ShellWords.command(List.of("understudy", "undo", "--db=nb", "/a/b.db", "tcp:h:1")));
    }

    @Test
    void aShellReadsBackTheDisplayedWords() {
        String shown = PlainText.line(ShellWords.command(WORDS));
        assertEquals(WORDS.stream().map(word -> "[" + word + "]").collect(Collectors.joining()), Program.of("bash", "-c", "printf '[%s]' " + shown).output());
    }

    @Test
    void anOlderShellReadsAsManyWords() {
        assertEquals(WORDS.size() + "\n", Program.of("dash", "-c", "set -- " + ShellWords.command(WORDS) + "; echo $#").output());
    }
}
