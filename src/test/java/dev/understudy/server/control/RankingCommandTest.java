package dev.understudy.server.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.understudy.pair.host.PromotionRanking;
import dev.understudy.serve.role.ServerId;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Several databases are one answer for a shell. */
class RankingCommandTest {
    private static final ServerId A = new ServerId("a");
    private static final ServerId B = new ServerId("b");
    private static final ServerId C = new ServerId("c");

    private static String answer(List<PromotionRanking> rankings, String... arguments) {
        CommandTable commands = new CommandTable();
        RankingCommand.register(commands, () -> rankings);
        return commands.run(new ReplyOptions(), "understudy/ranking", Arrays.asList(arguments)).text();
    }

    @Test
    void aServerIsWorthWhatItIsForAll() {
        PromotionRanking nb = new PromotionRanking("nb", "active", A, List.of(A, C, B), Set.of(A, B, C));
        assertEquals("active a a c b", answer(List.of(nb)));
        assertEquals("active a a b", answer(List.of(nb, new PromotionRanking("sb", "active", A, List.of(A, B), Set.of(A, B)))));
        assertEquals("active a b a", answer(List.of(nb, new PromotionRanking("sb", "active", A, List.of(A, B), Set.of(B)))));
        assertEquals("mixed -", answer(List.of(nb, new PromotionRanking("sb", "backup", B, List.of(), Set.of()))));
        assertEquals("broken -", answer(List.of(nb, new PromotionRanking("sb", "broken", null, List.of(), Set.of()))));
        assertEquals("backup b", answer(List.of(nb, new PromotionRanking("sb", "backup", B, List.of(), Set.of())), "sb"));
        assertThrows(CommandException.class, () -> answer(List.of()));
    }

    @Test
    void aNameAddsNoWords() {
        ServerId two = new ServerId("x=y c");
        assertEquals("backup - b", answer(List.of(new PromotionRanking("nb", "backup", two, List.of(two, B), Set.of(two, B)))));
    }
}
