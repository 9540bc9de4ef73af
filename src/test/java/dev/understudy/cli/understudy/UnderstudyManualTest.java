package dev.understudy.cli.understudy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.cli.ManualCheck;
import dev.understudy.cli.Option;
import dev.understudy.cli.OptionParser;
import dev.understudy.cli.manual.Block;
import dev.understudy.cli.manual.Manual;
import dev.understudy.cli.manual.Section;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The manual of understudy names what the program has; LauncherTest looks at its commands, which the launcher knows. */
class UnderstudyManualTest {
    private static final Map<String, String> VALUES = Map.of(Manual.PROGRAM, "understudy");
    private static final Pattern LISTED_OPTION = Pattern.compile("(?m)^  (?:-., )?--([a-z-]+)");

    private final UnderstudyProgram program = new UnderstudyProgram(UnderstudyProgram.MANUAL, Map.of());
    private final Manual manual = Manual.of(UnderstudyProgram.MANUAL);

    @Test
    void everyOptionIsInTheManual() {
        // migrate and apply parse their own options.
        Stream<Option> ofOthers = Stream.concat(Stream.of("from", "control", "back-to", "history", "host").map(name -> Option.required(name, _ -> { })),
                Stream.of("detailed-exitcode", "leave").map(name -> Option.flag(name, () -> { })));
        ManualCheck.options(UnderstudyProgram.MANUAL, Stream.concat(program.options().stream(), ofOthers).toList());
    }

    @Test
    void theOverviewFitsOneScreenAndEveryCommandHasAnExample() {
        String overview = manual.help(VALUES);
        assertTrue(overview.lines().count() < 24, overview);
        for (Block.Entry command : manual.entries(Section.Kind.COMMANDS)) {
            String name = command.names().getFirst();
            assertTrue(Pattern.compile("(?m)^  (.*, )?" + name + "(,|$)").matcher(overview).find(), name);
            String help = manual.help(VALUES, name);
            assertTrue(help.contains("\nExample:\n  understudy " + name + " "), help);
            assertEquals(List.of(), (overview + help).lines().filter(line -> line.length() > 80).toList());
        }
    }

    @Test
    void theHelpOfACommandListsExactlyItsOptions() {
        for (Subcommand task : program.tasks()) {
            String help = manual.help(VALUES, task.command().name());
            assertEquals(task.options().stream().sorted().toList(), LISTED_OPTION.matcher(help).results().map(found -> found.group(1)).sorted().toList(), help);
        }
    }

    @Test
    void theExamplesAreValidCommandLines() {
        for (Subcommand task : program.tasks()) {
            List<Option> options = program.options().stream().filter(option -> task.options().contains(option.name()))
                    .map(option -> new Option(option.name(), option.letter(), option.argument(), _ -> { }, false)).toList();
            String help = manual.help(VALUES, task.command().name());
            help.substring(help.indexOf("Example:")).replace("\\\n", "").lines().skip(1).forEach(example -> {
                int count = new OptionParser(options, List.of(example.strip().split(" +")), true).parse().size() - 2;
                assertTrue(count >= task.command().fewest() && count <= task.command().most(), example);
            });
        }
    }
}
