package dev.understudy.cli.agent;

import dev.understudy.pair.register.PacemakerValues;
import dev.understudy.pair.register.PacemakerValues.Fencing;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** What the agent reads from Pacemaker and corosync, and sets there, through their command-line tools. A tool that fails counts as an empty answer. */
final class Pacemaker {
    private static final Pattern NODE_KEY = Pattern.compile("(nodelist\\.node\\.\\d+)\\.(name|ring0_addr) \\S+ = (.*)");
    private static final Pattern NODE_VALUE = Pattern.compile("host=\"([^\"]*)\" value=\"([^\"]*)\"");

    private final Parameters parameters;
    private final String resource;
    private final Function<List<String>, List<String>> tools;

    /** @param tools runs a command and returns its output */
    Pacemaker(Parameters parameters, String resource, Function<List<String>, List<String>> tools) {
        this.parameters = parameters;
        this.resource = resource;
        this.tools = tools;
    }

    private String run(String... command) {
        return String.join("\n", tools.apply(List.of(command)));
    }

    /** The address of each node that the resource may run on. */
    Map<String, String> members() {
        Map<String, String> members = new LinkedHashMap<>();
        parameters.words("members").stream().map(member -> member.split("=", 2)).forEach(parts -> members.put(parts[0], parts[parts.length - 1]));
        if (members.isEmpty()) {
            Map<String, Map<String, String>> nodes = new LinkedHashMap<>();
            run("corosync-cmapctl", "nodelist.node.").lines().map(NODE_KEY::matcher).filter(Matcher::matches)
                    .forEach(line -> nodes.computeIfAbsent(line.group(1), _ -> new HashMap<>()).put(line.group(2), line.group(3)));
            nodes.values().stream().filter(node -> node.size() == 2).forEach(node -> members.put(node.get("name"), node.get("ring0_addr")));
        }
        return members;
    }

    /** The server's {@code --group}. */
    String group() {
        return members().entrySet().stream().map(member -> member.getKey() + "=" + member.getValue().replaceFirst("^(?!\\[).*:.*", "[$0]") + ":"
                + parameters.get("group_port")).collect(Collectors.joining(","));
    }

    Fencing fencing() {
        return PacemakerValues.fencing(
                property -> run("crm_attribute", "--type=crm_config", "--name=" + property, "--query", "--quiet", "--default=" + PacemakerValues.UNSET));
    }

    /** Whether an active server may still be running on a node that this one cannot reach. */
    boolean mayHaveIsolatedServer() {
        return fencing() != Fencing.ON && !List.of(run("crm_node", "--partition").split("\\s+")).containsAll(members().keySet());
    }

    /** @param score null deletes it, so that the node is never promoted */
    void setScore(String node, Integer score) {
        run("crm_attribute", "--promotion=" + resource, "--lifetime=reboot", "--node=" + node, score == null ? "--delete" : "--update=" + score);
    }

    /** Whether an operator has allowed this node's promotion, whatever its copy lacks. */
    boolean isForced(String node) {
        return !nodesWithTrue(run("attrd_updater", forceAttribute(), "--node=" + node, "--query")).isEmpty();
    }

    void clearForced(Set<String> nodes) {
        // With this variable, --all means only this node.
        String values = run("env", "-u", "OCF_RESKEY_CRM_meta_on_node", "attrd_updater", forceAttribute(), "--query", "--all");
        nodesWithTrue(values).stream().filter(nodes::contains).forEach(node -> run("attrd_updater", forceAttribute(), "--node=" + node, "--delete"));
    }

    private static List<String> nodesWithTrue(String values) {
        return NODE_VALUE.matcher(values).results().filter(match -> PacemakerValues.isTrue(match.group(2))).map(match -> match.group(1)).toList();
    }

    private String forceAttribute() {
        return "--name=understudy-force-" + resource;
    }
}
