package dev.understudy.pair.register;

import dev.understudy.base.vlog.ShellWords;
import dev.understudy.serve.configuration.FailoverSettings;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The commands with which an operator moves the active role under Pacemaker. */
public final class PacemakerMove {
    private static final int QUERY_LIMIT_MS = 3_000;

    private PacemakerMove() {}

    /**
     * Returns a shell command line; empty unless Pacemaker manages this server. Blocks.
     *
     * @param node null for any other node
     */
    public static Optional<String> command(FailoverSettings failover, String node) {
        return Optional.ofNullable(failover.registerProgram()).filter(program -> program.startsWith(FailoverSettings.PACEMAKER_PREFIX))
                .map(program -> command(program.substring(FailoverSettings.PACEMAKER_PREFIX.length()), node, resources()));
    }

    /** The commands need the id of the resource's clone. Without a CIB, they use the one that pcs gives by default. */
    static String command(String resource, String node, XmlElement resources) {
        String clone = Stream.ofNullable(resources).flatMap(cib -> Stream.concat(cib.all("clone").stream(), cib.all("master").stream()))
                .filter(one -> one.all("primitive").stream().anyMatch(primitive -> primitive.get("id").equals(resource))).map(one -> one.get("id"))
                .findFirst().orElse(resource + "-clone");
        List<String> move = Stream.concat(Stream.of("crm_resource", "--resource", clone, "--move", "--promoted"),
                node == null ? Stream.empty() : Stream.of("--node", node)).toList();
        return Stream.of(move, List.of("crm_resource", "--wait"), List.of("crm_resource", "--resource", clone, "--clear")).map(ShellWords::command)
                .collect(Collectors.joining("; "));
    }

    private static XmlElement resources() {
        try {
            Subprocess.Result result = new Subprocess().run(new ProcessBuilder("cibadmin", "--query", "--scope=resources")
                    .redirectError(ProcessBuilder.Redirect.DISCARD), "", QUERY_LIMIT_MS);
            return result.status() == 0 ? XmlElement.parse(result.output()) : null;
        } catch (IOException e) {
            return null;
        }
    }
}
