package dev.understudy.bench;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The duration of a command. Each product runs its own tool against its own server.
 *
 * @param calls how often a round runs the command
 * @param command with SOCKET for the server's socket, and FILE for a copy of its database
 */
record CommandWork(String name, SeedFile seed, int calls, double goalMs, String command) implements Work {
    @Override
    public List<Figure> figures() {
        return List.of(Figure.lower(command, "exec to exit", "ms").goal(goalMs));
    }

    @Override
    public Stand open(ServerKind kind, Path directory) throws IOException {
        seed.write(directory.resolve("db"));
        Path file = Files.copy(directory.resolve("db"), directory.resolve("copy"));
        MeasuredServer server = MeasuredServer.startAndAwaitAnswer(kind, directory);
        String[] words = Stream.of(command.split(" "))
                .map(word -> word.equals("FILE") ? file.toString() : word.replace("SOCKET", server.socket().toString())).toArray(String[]::new);
        words[0] = kind.program().resolveSibling("../bin/" + words[0]).normalize().toString();
        ProcessBuilder builder = new ProcessBuilder(words).redirectOutput(Redirect.DISCARD).redirectError(Redirect.INHERIT);
        return new Stand() {
            @Override
            public void round(Sample sample) throws IOException {
                long start = System.nanoTime();
                for (int call = 0; call < calls; call++) {
                    if (builder.start().onExit().join().exitValue() != 0) {
                        throw new IOException(command + " failed");
                    }
                }
                sample.record(figures().getFirst(), (System.nanoTime() - start) / 1e6 / calls);
            }

            @Override
            public void close() {
                server.close();
            }
        };
    }
}
