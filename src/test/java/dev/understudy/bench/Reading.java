package dev.understudy.bench;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * A placeholder in a template of the manual, written as {@code {RUN;FIGURE}} or {@code {RUN;FIGURE;COLUMNS}}.
 *
 * @param run a benchmark script and its row, such as {@code bench-fleet/site5000}
 * @param figure a regular expression that is found in exactly one line of that run's {@link Table}
 * @param columns {@code ours} (the default), {@code peer}, or {@code both} for three cells that end with the ratio
 */
record Reading(String run, String figure, String columns) {
    static final Pattern PLACEHOLDER = Pattern.compile("\\{([^;}]+);([^;}]+)(?:;(\\w+))?}");

    private static final int PEER_CELL = 2;
    private static final int OURS_CELL = 3;
    private static final int RATIO_CELL = 4;

    static Reading of(MatchResult placeholder) {
        return new Reading(placeholder.group(1), placeholder.group(2), placeholder.group(3) == null ? ServerKind.OURS : placeholder.group(3));
    }

    static List<Reading> allIn(String template) {
        return PLACEHOLDER.matcher(template).results().map(Reading::of).toList();
    }

    boolean needsPeer() {
        return !columns.equals(ServerKind.OURS);
    }

    /** The value in the output of the run, without its range. */
    String in(String output) {
        List<String> lines = output.lines().filter(line -> line.startsWith("| ")).filter(Pattern.compile(figure).asPredicate()).toList();
        if (lines.size() != 1) {
            throw new IllegalArgumentException(run + " has " + lines.size() + " figures that match " + figure);
        }
        String[] cells = lines.getFirst().substring(1).split("\\|");
        return switch (columns) {
            case ServerKind.OURS -> value(cells[OURS_CELL]);
            case ServerKind.PEER -> value(cells[PEER_CELL]);
            case "both" -> String.join(" | ", value(cells[PEER_CELL]), value(cells[OURS_CELL]), value(cells[RATIO_CELL]));
            default -> throw new IllegalArgumentException("unknown columns in " + this);
        };
    }

    private String value(String cell) {
        if (cell.isBlank()) {
            throw new IllegalArgumentException(run + " has no value for " + figure);
        }
        return cell.strip().split(" ")[0].replaceFirst("\\.0+$", "");
    }
}
