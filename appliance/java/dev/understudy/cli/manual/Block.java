package dev.understudy.cli.manual;

import java.util.List;

/** A piece of a manual. Lines are those of the source, without indentation. */
public sealed interface Block {
    /**
     * Running text.
     *
     * @param inHelp whether {@code --help} prints it too
     */
    record Paragraph(List<String> lines, boolean inHelp) implements Block {
    }

    /** One point of a list. */
    record Point(List<String> lines) implements Block {
    }

    /** Lines that are shown as they are. */
    record Example(List<String> lines) implements Block {
    }

    /** The long names of the options that a command shares with others. A section of options describes them. */
    record CommonOptions(List<String> names) implements Block {
    }

    /**
     * What an option, a command, a file or the like is.
     *
     * @param terms how to write it; at least one
     * @param summary the paragraph that {@code --help} prints
     * @param more the details, which for a command include its own options
     */
    record Entry(List<String> terms, List<String> summary, List<Block> more) implements Block {
        /** The command or long option that each term names. */
        public List<String> names() {
            return terms.stream().map(term -> term.substring(term.startsWith("-") ? term.indexOf("--") : 0).split("[ =\\[]")[0]).toList();
        }
    }
}
