package dev.understudy.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** One load that a server is put under, and the figures that come of it. */
interface Work {
    int DEFAULT_ROUNDS = 5;
    double ROUNDS_LIMIT_SECONDS = 20;

    /** The name on the command line. */
    String name();

    /** How many rounds each server has, unless the command line says so. */
    default int rounds() {
        return DEFAULT_ROUNDS;
    }

    /** A server that has used this many seconds in this work has no further rounds, unless the command line sets their number. */
    default double roundsLimitSeconds() {
        return ROUNDS_LIMIT_SECONDS;
    }

    /** The lines of the table, in order. */
    List<Figure> figures();

    /** Starts a server in this empty directory, fills its database and warms it up. */
    Stand open(ServerKind kind, Path directory) throws IOException;

    /** One server, ready for rounds of one work. Closing it ends the server. */
    interface Stand extends AutoCloseable {
        /** Measures once and records each figure. */
        void round(Sample sample) throws IOException;

        @Override
        default void close() {
            // Where each round has a server of its own, nothing is left.
        }
    }

    /** Where a round puts its values. */
    interface Sample {
        void record(Figure figure, double value);
    }
}
