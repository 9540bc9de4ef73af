package dev.understudy.cli.manual;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/** Generates the bash completion of understudy(8): fills the words of the manuals into {@code completion.bash.in}. */
public final class BashCompletion {
    /** The commands that run another program, with that program's manual. */
    private static final Map<String, String> PROGRAMS = Map.of("server", "ovsdb-server", "tool", "ovsdb-tool", "client", "ovsdb-client",
            "appctl", "ovs-appctl", "witness", "understudy-witness");

    private BashCompletion() {}

    public static String script() throws IOException {
        Manual manual = Manual.of("understudy");
        List<Block.Entry> commands = manual.entries(Section.Kind.COMMANDS);
        StringBuilder cases = new StringBuilder(branch("''", manual.entries(Section.Kind.OPTIONS), commands));
        for (Block.Entry command : commands) {
            String name = command.names().getFirst();
            Manual program = PROGRAMS.containsKey(name) ? Manual.of(PROGRAMS.get(name)) : null;
            cases.append(program == null ? branch(name, manual.options(command), name.equals("help") ? commands : List.of())
                    : branch(name, program.entries(Section.Kind.OPTIONS), program.entries(Section.Kind.COMMANDS)));
        }
        try (InputStream template = BashCompletion.class.getResourceAsStream("completion.bash.in")) {
            return "# shellcheck shell=bash\n# Generated from completion.bash.in and the manuals by \"make man\"; change it there.\n"
                    + new String(template.readAllBytes(), StandardCharsets.UTF_8).replace("{cases}\n", cases);
        }
    }

    private static String branch(String pattern, List<Block.Entry> options, List<Block.Entry> commands) {
        String line = pattern + ") options=(" + names(options) + ") commands=(" + names(commands) + ") ;;";
        // Break long lines only inside the arrays.
        return "        " + line.replaceAll("(.{100,}?[^)]) ", "$1\n            ") + "\n";
    }

    private static String names(List<Block.Entry> entries) {
        return String.join(" ", entries.stream().flatMap(entry -> entry.names().stream()).distinct().sorted().toList());
    }
}
