package dev.understudy.server.control;

import dev.understudy.base.vlog.PlainText;
import java.util.List;

/**
 * What a command answers.
 *
 * @param text the answer as text; a final newline is added for those who asked for text when it is missing
 * @param json the answer as JSON text for those who asked for JSON, or null when this command has only text
 * @param afterwards what is to be done once the answer is on its way
 */
public record CommandReply(String text, byte[] json, Runnable afterwards) {
    /** An answer that is done with saying it. */
    public static CommandReply text(String text) {
        return new CommandReply(text, null, () -> { });
    }

    /** An answer of some lines, or none. A newline within a line is escaped. */
    public static CommandReply lines(List<String> lines) {
        return text(PlainText.lines(lines));
    }

    /** The answer of a command that has nothing to say. */
    public static CommandReply empty() {
        return text("");
    }
}
