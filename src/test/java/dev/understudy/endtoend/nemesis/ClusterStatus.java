package dev.understudy.endtoend.nemesis;

import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;

/**
 * What the nemesis needs of the output of "cluster/status".
 *
 * @param condition the text after "Status:"
 * @param addresses of all members; an address occurs twice while a repaired server replaces its old self
 * @param listeners the addresses of the members without a vote
 */
record ClusterStatus(String condition, List<String> addresses, List<String> listeners) {
    static final String MEMBER = "cluster member";
    private static final Pattern CONDITION = Pattern.compile("^Status: (.*)$", Pattern.MULTILINE);
    private static final Pattern SERVER = Pattern.compile("^ +\\S+ \\(\\S+ at (\\S+)\\)(.*)$", Pattern.MULTILINE);

    static ClusterStatus of(Node node) throws IOException {
        String text = node.control(Node.STATUS_LIMIT, "cluster/status", Queries.DATABASE);
        return new ClusterStatus(CONDITION.matcher(text).results().map(line -> line.group(1)).findFirst().orElse(text),
                SERVER.matcher(text).results().map(line -> line.group(1)).toList(),
                SERVER.matcher(text).results().filter(line -> line.group(2).contains("(listener)")).map(line -> line.group(1)).toList());
    }
}
