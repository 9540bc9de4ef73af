package dev.understudy.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * A server's start on a file that is in the page cache, until its socket takes a connection, until it answers a first select, and its memory
 * then.
 *
 * @param name the name on the command line
 * @param label the size in words
 * @param seed the database
 */
record RestartWork(String name, String label, SeedFile seed) implements Work {
    private Figure listening() {
        return Figure.lower(label, "exec to listening", "s").goalOfPeer(0.6);
    }

    private Figure answer() {
        return Figure.lower(label, "exec to first answer", "s").goalOfPeer(0.5);
    }

    private Figure cpu() {
        return Figure.lower(label, "server CPU until then", "s").goalOfPeer(1);
    }

    private Figure resident() {
        return Figure.lower(label, "resident then", "MiB").goalOfPeer(1);
    }

    private Figure peak() {
        return Figure.lower(label, "resident, peak until then", "MiB").goalOfPeer(1);
    }

    @Override
    public List<Figure> figures() {
        return List.of(listening(), answer(), cpu(), resident(), peak());
    }

    @Override
    public Stand open(ServerKind kind, Path directory) throws IOException {
        seed.write(directory.resolve("db"));
        return sample -> {
            try (MeasuredServer server = MeasuredServer.startAndAwaitAnswer(kind, directory)) {
                sample.record(answer(), (System.nanoTime() - server.startedAt()) / 1e9);
                sample.record(listening(), server.listeningSeconds());
                sample.record(cpu(), server.figures().cpuMicros() / 1e6);
                sample.record(resident(), server.figures().residentMib());
                sample.record(peak(), server.figures().peakMib());
            }
        };
    }
}
