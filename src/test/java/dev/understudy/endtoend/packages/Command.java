package dev.understudy.endtoend.packages;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A command that a page of the manual has its readers type.
 *
 * @param place the page and the line
 * @param host the machine on which it is typed
 * @param shown what the page says that it prints, with {@code ...} for what varies
 */
record Command(String place, String host, String text, Optional<String> shown) {
    /** Whether it did what the page says: it printed that, or, where the page shows nothing, it succeeded. */
    boolean isDone(Machine.Answer answer) {
        return shown.map(text -> Pattern.quote(text.strip()).replace("...", "\\E.*\\Q"))
                .map(pattern -> Pattern.compile(pattern, Pattern.DOTALL).matcher(answer.said().strip()).matches())
                .orElse(answer.status() == 0);
    }
}
