package dev.understudy.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A load in the first quarter of a second after a server has begun to listen. Each round has a new server. */
record FirstWork(TransactWork load) implements Work {
    private static final double SECONDS = 0.25;

    @Override
    public String name() {
        return load.name();
    }

    @Override
    public List<Figure> figures() {
        return load.figures();
    }

    @Override
    public Stand open(ServerKind kind, Path directory) throws IOException {
        // The generator warms up on a server that is not measured.
        load.open(kind, directory).close();
        return sample -> load.roundAtOnce(kind, directory, SECONDS, sample);
    }
}
