package dev.understudy.endtoend.pacemaker;

import dev.understudy.support.pair.Shell;
import dev.understudy.support.pair.SickDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The nodes, as {@code src/test/bin/pacemaker-lab} makes them. Closing it takes them away; the lab does that itself when this process ends. */
public final class Lab implements AutoCloseable {
    private static final Path PROGRAM = Path.of("src/test/bin/pacemaker-lab").toAbsolutePath();
    private static final int LOG_TAIL_LINES = 60;

    private final String name;

    /**
     * Returns when all nodes are online.
     *
     * @param name what tells this lab from others that are up
     * @param options of the command "up"
     */
    public Lab(String name, int nodes, List<String> options) throws IOException {
        this.name = name;
        List<String> words = new ArrayList<>(List.of("up", Integer.toString(nodes), "--owner=" + ProcessHandle.current().pid()));
        words.addAll(options);
        run(words.toArray(String[]::new));
    }

    /** A command of the lab; returns what it prints. */
    public String run(String... words) throws IOException {
        List<String> command = new ArrayList<>(List.of(PROGRAM.toString(), "--name=" + name));
        command.addAll(List.of(words));
        return Shell.run(command);
    }

    /** A command on a node; returns what it prints. */
    public String on(String node, String... words) throws IOException {
        List<String> command = new ArrayList<>(List.of("exec", node));
        command.addAll(List.of(words));
        return run(command.toArray(String[]::new));
    }

    /** Runs a step on the clients' host: the connections, threads and processes that it opens and starts are there. */
    public <T> T client(NetworkNamespace.Step<T> step) throws IOException {
        return NetworkNamespace.in(name + "-switch", step);
    }

    /** The same on a node's network. */
    <T> T node(String node, NetworkNamespace.Step<T> step) throws IOException {
        return NetworkNamespace.in(name + "-" + node, step);
    }

    /** The end of what Pacemaker logged on each node, for those who want to know why something went wrong. */
    public String lastWords() {
        StringBuilder text = new StringBuilder();
        for (int node = 1; Files.isDirectory(log(node)); node++) {
            try {
                List<String> lines = Files.readAllLines(log(node).resolve("pacemaker/pacemaker.log"));
                text.append("--- Pacemaker's log of n").append(node).append('\n')
                        .append(String.join("\n", lines.subList(Math.max(0, lines.size() - LOG_TAIL_LINES), lines.size()))).append('\n');
            } catch (IOException e) {
                text.append(e).append('\n');
            }
        }
        return text.toString();
    }

    /** The lab's own directory, which the nodes see as {@code /run/lab}. */
    public Path directory() {
        return Path.of("/tmp/understudy-pacemaker-" + name);
    }

    /** The disk of a node's server. It takes effect from the server's next start, if the resource has {@code bin=/run/bin}. */
    public SickDisk disk(String node) {
        return new SickDisk(directory().resolve(node).resolve("sick-disk"));
    }

    private Path log(int node) {
        return directory().resolve("n" + node).resolve("log");
    }

    @Override
    public void close() {
        try {
            run("down");
        } catch (IOException e) {
            System.err.println("left behind: " + e.getMessage());
        }
    }
}
