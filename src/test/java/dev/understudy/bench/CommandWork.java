package dev.understudy.bench;

import dev.understudy.support.pair.Shell;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A short command from its start to its end: each server is asked by the {@code ovsdb-client} that comes with it. */
final class CommandWork implements Work {
    private static final int CALLS_A_ROUND = 10;
    private static final Figure TIME = Figure.lower("ovsdb-client list-dbs", "exec to exit", "ms").goal(30);

    @Override
    public String name() {
        return "list-dbs";
    }

    @Override
    public List<Figure> figures() {
        return List.of(TIME);
    }

    @Override
    public Stand open(ServerKind kind, Path directory) throws IOException {
        SeedFile.EMPTY.write(directory.resolve("db"));
        Path client = kind.program().resolveSibling("../bin/ovsdb-client").normalize();
        MeasuredServer server = MeasuredServer.startAndAwaitAnswer(kind, directory);
        return new Stand() {
            @Override
            public void round(Sample sample) throws IOException {
                long start = System.nanoTime();
                for (int call = 0; call < CALLS_A_ROUND; call++) {
                    Shell.run(client.toString(), "list-dbs", "unix:" + server.socket());
                }
                sample.record(TIME, (System.nanoTime() - start) / 1e6 / CALLS_A_ROUND);
            }

            @Override
            public void close() {
                server.close();
            }
        };
    }
}
