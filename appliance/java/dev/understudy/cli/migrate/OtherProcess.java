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
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The process of the other server in a migration, as /proc shows it. Resolves relative names as that server did. */
final class OtherProcess {
    private static final Pattern SERVICE = Pattern.compile("/system\\.slice/(?:[^/\\n]+\\.slice/)*([^/\\n]+\\.service)$", Pattern.MULTILINE);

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

    /** The arguments that are not options, as paths. */
    Stream<Path> operands() {
        return arguments.stream().skip(1).filter(word -> !word.startsWith("-")).map(workingDirectory::resolve);
    }

    /** The system service that runs nothing but the server and its parent, which is a monitor or a start script. */
    Optional<String> ownUnit() {
        long pid = Long.parseLong(process.getFileName().toString());
        Optional<ProcessHandle> parent = ProcessHandle.of(pid).flatMap(ProcessHandle::parent);
        return unit(pid).filter(unit -> ProcessHandle.allProcesses().filter(other -> other.pid() != pid && !Optional.of(other).equals(parent))
                .noneMatch(other -> unit(other.pid()).filter(unit::equals).isPresent()));
    }

    private static Optional<String> unit(long pid) {
        try {
            return SERVICE.matcher(Files.readString(Path.of("/proc/" + pid + "/cgroup"))).results().map(match -> match.group(1)).findFirst();
        } catch (IOException ended) {
            return Optional.empty();
        }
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
