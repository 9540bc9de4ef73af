package dev.understudy.cli.instance;

import dev.understudy.cli.DefaultDirectories;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The servers that Pacemaker's agent has started on this node, named after their resources. */
public record ResourceServers(DefaultDirectories directories) {
    private static final String PREFIX = "understudy-";

    /** Their names, in order. The agent removes a server's pidfile when it stops the server. */
    public List<String> names() {
        try (Stream<Path> all = Files.list(directories.resourceAgents())) {
            return all.filter(directory -> Files.exists(directory.resolve("pid"))).map(directory -> directory.getFileName().toString())
                    .filter(name -> name.startsWith(PREFIX)).map(name -> name.substring(PREFIX.length())).sorted().toList();
        } catch (IOException | UncheckedIOException noPacemaker) {
            return List.of();
        }
    }

    public Path controlSocket(String resource) {
        return directories.resourceAgents().resolve(PREFIX + resource).resolve("control");
    }
}
