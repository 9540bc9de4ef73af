package dev.understudy.endtoend.packages;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands of a page are found as docs/harnesses.md says that they stand there, and their output is compared so. */
class CommandsOfPageTest {
    @TempDir
    Path directory;

    private static String sentence(Command command) {
        return "%s %s: %s".formatted(command.place().replaceAll(".*/", ""), command.host(), command.text());
    }

    @Test
    void commandsAreFound() throws Exception {
        Files.writeString(directory.resolve("first.md"), "# One\n```sh nb2\na\n```\n## Two\n```text\nb\n```\n```sh\nc\n```\n# Three\n```sh\nd\n```\n");
        Path page = Files.writeString(directory.resolve("page.md"), """
                <!-- after first.md#one -->
                1. In a list:
                   <!-- sh nb1 nb2
                   hidden
                   -->

                   ```console
                   nb3# ask \\
                     more
                   one answer
                     in two lines
                   nb3# go
                   ```
                ```sh
                write << END
                text
                END
                ```
                """);
        List<Command> commands = Page.commands(page);
        assertEquals(List.of("first.md:3 nb2: a", "first.md:10 nb2: c", "page.md:4 nb1: hidden", "page.md:4 nb2: hidden", "page.md:8 nb3: ask \\\n     more",
                "page.md:12 nb3: go", "page.md:15 nb1: write << END\ntext\nEND", "page.md:15 nb2: write << END\ntext\nEND"),
                commands.stream().map(CommandsOfPageTest::sentence).toList());
        assertEquals("one answer\n  in two lines", commands.get(4).shown().orElseThrow());
    }

    @Test
    void outputIsCompared() {
        Command command = new Command("", "", "", Optional.of("it is ..., says [a]\n...\nend\n"));
        assertTrue(command.isDone(new Machine.Answer("it is 7, says [a]\nx\ny\nend\n", 1)));
        assertFalse(command.isDone(new Machine.Answer("it is 7, says a\nx\nend\n", 0)));
    }
}
