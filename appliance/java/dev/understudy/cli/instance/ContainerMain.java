package dev.understudy.cli.instance;

import dev.understudy.cli.DefaultDirectories;
import dev.understudy.cli.FatalException;
import dev.understudy.cli.ProgramExit;
import dev.understudy.cli.ProgramRunner;
import dev.understudy.cli.SchemaFile;
import dev.understudy.data.value.UuidAtom;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * The decisions of {@code container.sh serve SCHEMA [OPTION]...}: creates the database if there is none, then prints its path and the remote for clients.
 * docs/containers.md lists the environment variables.
 */
public final class ContainerMain {
    private static final int ANSWER_LIMIT_SECONDS = 5;
    private static final int RETRY_SECONDS = 1;
    private static final String CLUSTER_ID_QUERY = """
            ["_Server", {"op": "select", "table": "Database", "where": [["model", "==", "clustered"]], "columns": ["cid"]}]""";

    private final DefaultDirectories environment = new DefaultDirectories(System.getenv());
    private final ProgramRunner programs = new ProgramRunner();
    private final String clientPort = variable("UNDERSTUDY_PORT", "6641");
    private final String schema;
    private final Map<String, String> tls;
    private final String scheme;

    private ContainerMain(List<String> arguments) {
        schema = arguments.getFirst();
        tls = TlsArguments.find(arguments.subList(1, arguments.size()));
        scheme = tls.keySet().stream().allMatch(name -> name.startsWith("ssl-")) ? "tcp" : "ssl";
    }

    public static void main(String[] arguments) {
        ProgramExit.end(ProgramExit.statusOf("container.sh", () -> {
            new ContainerMain(List.of(arguments)).prepare();
            return 0;
        }));
    }

    private String variable(String name, String otherwise) {
        return Objects.requireNonNullElse(environment.variable(name), otherwise);
    }

    private void prepare() {
        String name = SchemaFile.read(Path.of(schema)).name();
        Path database = environment.database().resolve(name + ".db");
        if (!Files.exists(database)) {
            programs.ask(creation(database.toString(), name));
        }
        System.out.println(database);
        System.out.println("p" + scheme + ":" + clientPort + (hasGlobalIpv6Address() ? ":[::]" : ""));
    }

    private List<String> creation(String database, String name) {
        List<String> members = Stream.of(variable("UNDERSTUDY_MEMBERS", "").split("\\s+")).filter(member -> !member.isEmpty()).toList();
        String host = variable("UNDERSTUDY_HOST", "");
        if (members.isEmpty()) {
            return programs.own("ovsdb-tool", "create", database, schema);
        } else if (!members.contains(host)) {
            throw new FatalException("UNDERSTUDY_HOST='" + host + "' is not listed in UNDERSTUDY_MEMBERS; set it to this member's entry in that list");
        }
        String port = variable("UNDERSTUDY_RAFT_PORT", "6643");
        List<String> others = members.stream().filter(member -> !member.equals(host)).toList();
        if (host.equals(members.getFirst()) && areAllNew(others)) {
            return programs.own("ovsdb-tool", "create-cluster", database, schema, address(host, port));
        }
        List<String> command = programs.own("ovsdb-tool", "join-cluster", database, name, address(host, port));
        others.forEach(other -> command.add(address(other, port)));
        return command;
    }

    private String address(String host, String port) {
        return scheme + ":" + (host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host) + ":" + port;
    }

    /** Waits until one host is in a cluster, or all report that they are not. A first member that lost its volume must not start a second, empty cluster. */
    private boolean areAllNew(List<String> hosts) {
        while (true) {
            List<String> silent = new ArrayList<>();
            for (String host : hosts) {
                String reply = clusterId(host);
                if (!reply.contains("\"cid\"")) {
                    silent.add(host);
                } else if (!reply.contains(UuidAtom.ZERO.toString())) {
                    return false;
                }
            }
            if (silent.isEmpty()) {
                return true;
            }
            System.err.println("container.sh: waiting for " + String.join(" ", silent) + " to report whether a cluster already exists"
                    + "; if this lasts, check that every member is running and reachable on port " + clientPort);
            LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(RETRY_SECONDS));
        }
    }

    private String clusterId(String host) {
        List<String> command = programs.own("ovsdb-client", "--timeout=" + ANSWER_LIMIT_SECONDS);
        command.addAll(TlsArguments.words(tls));
        command.addAll(List.of("query", address(host, clientPort), CLUSTER_ID_QUERY));
        return String.join("", programs.answerOrNothing(command));
    }

    private static boolean hasGlobalIpv6Address() {
        try {
            return Files.readAllLines(Path.of("/proc/net/if_inet6")).stream().anyMatch(line -> line.matches("(\\S+ ){3}00 .*"));
        } catch (IOException e) {
            return false;
        }
    }
}
