package dev.understudy.cli.migrate;

import dev.understudy.cli.ControlClient;
import dev.understudy.cli.DefaultDirectories;
import dev.understudy.cli.FatalException;
import dev.understudy.cli.Posix;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The process of the other server in a migration, as /proc shows it. Resolves relative names as that server did. */
final class OtherProcess {
    private final Path process;
    private final Path workingDirectory;
    private final List<String> arguments;
    private final Map<String, String> environment;

    OtherProcess(ControlClient server) {
        process = Path.of("/proc", Long.toString(Posix.listener(Path.of(server.target()))));
        try {
            workingDirectory = Files.readSymbolicLink(process.resolve("cwd"));
            arguments = words(process.resolve("cmdline"));
            environment = words(process.resolve("environ")).stream().map(word -> word.split("=", 2)).filter(parts -> parts.length == 2)
                    .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1], (first, _) -> first));
        } catch (IOException e) {
            throw new FatalException("cannot find the process behind " + server.target() + " in /proc to read its options"
                    + "; check that the server is running, and not in another container than this command", e);
        }
    }

    private static List<String> words(Path file) throws IOException {
        return List.of(new String(Files.readAllBytes(file), StandardCharsets.UTF_8).split("\0"));
    }

    List<String> arguments() {
        return arguments;
    }

    /** Whether the server sees a file at an absolute path. */
    boolean sees(Path file) {
        return Files.isRegularFile(Path.of(process + "/root" + file));
    }

    /** Open vSwitch loads its TLS files before {@code --detach} moves it to "/", and keeps using them. Only $PWD still names the directory of its start. */
    Path tlsFile(String name) {
        Path file = workingDirectory.resolve(name);
        return workingDirectory.getParent() != null || sees(file) ? file : workingDirectory.resolve(environment.getOrDefault("PWD", "")).resolve(name);
    }

    Path socket(String name) {
        return new DefaultDirectories(environment).run().resolve(name);
    }
}
