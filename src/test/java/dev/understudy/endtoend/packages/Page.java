package dev.understudy.endtoend.packages;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the commands in a page of the manual, as docs/harnesses.md says how they stand there. */
final class Page {
    private static final Pattern AFTER = Pattern.compile("<!-- after (\\S+?)(?:#(\\S+))? -->");
    private static final Pattern COMMANDS = Pattern.compile("(?:```|<!-- )sh((?: \\w+)*)");
    private static final Pattern PROMPT = Pattern.compile("(\\w+)# (.*)");
    private static final Pattern HEADING = Pattern.compile("(#+) +(.*)");
    private static final Pattern INPUT = Pattern.compile("<< (\\w+)$");
    private static final String FIRST_HOST = "nb1";

    private final Path file;
    private final List<String> lines;
    private final List<Command> commands = new ArrayList<>();
    private List<String> hosts = List.of(FIRST_HOST);
    private int next;

    private Page(Path file) throws IOException {
        this.file = file;
        lines = Files.readAllLines(file);
    }

    /** Returns the commands of a page, after those that it takes for done. */
    static List<Command> commands(Path file) throws IOException {
        Page page = new Page(file);
        page.read(page.lines.size());
        return page.commands;
    }

    /** Returns the commands under a heading, up to the next one that is not lower. */
    static List<Command> commands(Path file, String anchor) throws IOException {
        Page page = new Page(file);
        while (!page.heading(page.next).filter(heading -> anchor.equals(anchor(heading.group(2)))).isPresent()) {
            page.next++;
        }
        int level = page.heading(page.next).orElseThrow().group(1).length();
        int end = page.next + 1;
        while (end < page.lines.size() && page.heading(end).filter(heading -> heading.group(1).length() <= level).isEmpty()) {
            end++;
        }
        page.read(end);
        return page.commands;
    }

    private Optional<Matcher> heading(int line) {
        return Optional.of(HEADING.matcher(lines.get(line))).filter(Matcher::matches);
    }

    private static String anchor(String heading) {
        return heading.strip().toLowerCase(Locale.ROOT).replaceAll("[^\\w\\- ]", "").replace(' ', '-');
    }

    private void read(int end) throws IOException {
        while (next < end) {
            String line = lines.get(next++).strip();
            Matcher after = AFTER.matcher(line);
            Matcher typed = COMMANDS.matcher(line);
            if (after.matches()) {
                Path other = file.resolveSibling(after.group(1));
                commands.addAll(after.group(2) == null ? commands(other) : commands(other, after.group(2)));
            } else if (typed.matches()) {
                hosts = typed.group(1).isEmpty() ? hosts : List.of(typed.group(1).strip().split(" "));
                readCommands(line.startsWith("<") ? "-->" : "```");
            } else if (line.equals("```console")) {
                readSession();
            } else if (line.startsWith("```")) {
                skipTo("```");
            }
        }
    }

    private void skipTo(String end) {
        while (!lines.get(next++).strip().equals(end)) {
            // Not for a shell.
        }
    }

    private void readCommands(String end) {
        List<Command> block = new ArrayList<>();
        while (!lines.get(next).strip().equals(end)) {
            String place = place();
            String text = command(lines.get(next++).strip());
            if (!text.isEmpty()) {
                block.add(new Command(place, "", text, Optional.empty()));
            }
        }
        next++;
        for (String host : hosts) {
            block.forEach(command -> commands.add(new Command(command.place(), host, command.text(), command.shown())));
        }
    }

    private void readSession() {
        while (!lines.get(next).strip().equals("```")) {
            String place = place();
            Matcher prompt = PROMPT.matcher(lines.get(next++).strip());
            if (!prompt.matches()) {
                throw new IllegalArgumentException(place + ": what is shown follows a prompt, such as nb1#");
            }
            String text = command(prompt.group(2));
            StringBuilder shown = new StringBuilder();
            while (!PROMPT.matcher(lines.get(next).strip()).matches() && !lines.get(next).strip().equals("```")) {
                shown.append(lines.get(next++).stripTrailing()).append('\n');
            }
            String output = shown.toString().stripTrailing().stripIndent();
            commands.add(new Command(place, prompt.group(1), text, Optional.of(output).filter(printed -> !printed.isEmpty())));
        }
        next++;
    }

    private String place() {
        return file + ":" + (next + 1);
    }

    /** Adds the lines that continue a command to its first one: after a backslash, and up to the word that ends its input. */
    private String command(String first) {
        StringBuilder text = new StringBuilder(first);
        while (text.toString().endsWith("\\")) {
            text.append('\n').append(lines.get(next++));
        }
        Matcher input = INPUT.matcher(first);
        boolean hasInput = input.find();
        while (hasInput && !text.toString().endsWith("\n" + input.group(1))) {
            text.append('\n').append(lines.get(next++));
        }
        return text.toString();
    }
}
