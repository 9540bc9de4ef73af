package dev.understudy.cli.understudy;

import dev.understudy.cli.Command;
import dev.understudy.cli.FatalException;
import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.DatabaseReplacement;
import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.SchemaReader;
import dev.understudy.net.client.RpcConnection;
import dev.understudy.net.client.SystemError;
import dev.understudy.net.wire.JsonRpcMessage;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.locks.LockSupport;

/**
 * The command that copies a database into an empty one of another server, and keeps that equal: "mirror FROM TO DATABASE". It is an ordinary client of both,
 * so either may be a cluster, of any kind. When its standard input ends, it copies what the first server has committed by then, and ends.
 */
final class MirrorCommand {
    /** For how long changes gather, which then make one transaction. */
    private static final int ROUND_MS = 20;
    /** A target that fills quickly overestimates its size until it has measured its rows, so its refusal may not last. */
    private static final int FULL_LIMIT_RETRIES = 10;
    private static final Duration FULL_PAUSE = Duration.ofMillis(500);

    private final ReplayCommand.Connecting connecting;
    private final PrintStream out;

    MirrorCommand(ReplayCommand.Connecting connecting, PrintStream out) {
        this.connecting = connecting;
        this.out = out;
    }

    Command command() {
        return new Command("mirror", "FROM TO DATABASE", 3, 3, arguments -> {
            try (MirrorSource from = new MirrorSource(connecting, arguments.get(0), arguments.get(2));
                    Mirror mirror = new Mirror(from, arguments.get(1))) {
                from.connect();
                run(mirror, arguments.get(2));
                return 0;
            } catch (IOException e) {
                throw new FatalException("cannot mirror from " + arguments.get(0) + " to " + arguments.get(1) + ": " + SystemError.text(e)
                        + "; the copy may be incomplete; check that both servers are running, and read their logs");
            } catch (InterruptedException e) {
                throw new FatalException("interrupted", e);
            }
        });
    }

    private void run(Mirror mirror, String database) throws IOException, InterruptedException {
        Thread input = Thread.ofPlatform().daemon().start(() -> {
            try {
                System.in.transferTo(OutputStream.nullOutputStream());
            } catch (IOException ended) {
                // That is an end, too.
            }
        });
        mirror.copyAll(database);
        mirror.copyChanges();
        out.println("copied the database; copying further changes until standard input ends (Ctrl-D)");
        out.flush();
        for (boolean isLast = false; !isLast;) {
            isLast = input.join(Duration.ofMillis(ROUND_MS));
            mirror.copyChanges();
        }
    }

    /** The state of one run. */
    private final class Mirror implements Closeable {
        private final MirrorSource from;
        private final String target;
        private RpcConnection to;
        private DatabaseSchema schema;
        /** Transactions with the changes that the source has reported, and the target does not have yet. */
        private final ArrayDeque<JsonWriter> pending = new ArrayDeque<>();
        /** Why the source must be replaced; or null. */
        private MirrorSource.LostException loss;

        Mirror(MirrorSource from, String target) throws IOException {
            this.from = from;
            this.target = target;
            this.to = connecting.connect(target);
        }

        /** The target would not wait for a client that ignores its probes during a long download, so the connection is made again. */
        private Database download(MirrorDownload download) throws IOException {
            to.close();
            Database contents = from.download(download);
            to = connecting.connect(target);
            return contents;
        }

        private DatabaseSchema fetchSchema(String database) throws IOException {
            return SchemaReader.read(from.call("get_schema", MirrorOperations.about(database).endArray(), _ -> { }));
        }

        void copyAll(String database) throws IOException {
            schema = fetchSchema(database);
            try {
                BatchedCopy.run(download(new MirrorDownload(schema)), MirrorOperations.requireEmpty(schema), operations -> {
                    try {
                        transact(operations, "is empty, with the same schema");
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                    // Otherwise the source would take this client for dead, or merge all changes into one large update.
                    fetchChanges();
                });
            } catch (UncheckedIOException e) {
                throw e.getCause();
            }
        }

        /** A server answers a transaction after the updates of all that it has committed before. */
        private void fetchChanges() {
            try {
                if (loss == null) {
                    from.call("transact", MirrorOperations.about(schema.name()).endArray(), this::addPending);
                }
            } catch (MirrorSource.LostException e) {
                loss = e;
            }
        }

        private void addPending(JsonReader updates) {
            if (pending.isEmpty() || pending.getLast().length() >= BatchedCopy.BATCH_BYTES) {
                pending.add(MirrorOperations.about(schema.name()));
            }
            MirrorOperations.write(schema, updates, pending.getLast());
        }

        void copyChanges() throws IOException, InterruptedException {
            fetchChanges();
            if (loss != null) {
                pending.clear();
                copyDifference();
            } else if (pending.isEmpty()) {
                pending.add(MirrorOperations.about(schema.name())); // Shows the target that this client is alive.
            }
            while (!pending.isEmpty()) {
                transact(pending.remove(), "has no other writer");
            }
        }

        /** Makes the target equal to another server of the source. */
        private void copyDifference() throws IOException, InterruptedException {
            DatabaseSnapshot present = downloadTarget();
            from.replace(loss);
            loss = null;
            if (!fetchSchema(schema.name()).equals(schema)) {
                throw new FatalException("the schema of the source has changed, so the copy is incomplete"
                        + "; start again with an empty database that has the new schema");
            }
            pending.add(MirrorOperations.about(schema.name()));
            MirrorOperations.write(DatabaseReplacement.ready(present, download(new MirrorDownload(present))), pending.getLast());
        }

        private DatabaseSnapshot downloadTarget() throws IOException {
            MirrorDownload download = new MirrorDownload(schema);
            JsonRpcMessage answer = to.call("monitor", download.request(), download);
            if (answer.kind() == JsonRpcMessage.Kind.ERROR) {
                throw new FatalException(to.name() + ": " + TransactResults.text(answer.error()) + "; check that its database has the same schema");
            }
            return download.finish().snapshot();
        }

        private void transact(JsonWriter operations, String demand) throws IOException {
            String hint = "; check that the database at " + to.name() + " accepts writes and " + demand;
            JsonRpcMessage answer = to.call("transact", operations.endArray());
            for (int retries = 0; retries < FULL_LIMIT_RETRIES && TransactResults.isDatabaseFull(answer); retries++) {
                LockSupport.parkNanos(FULL_PAUSE.toNanos());
                fetchChanges();
                answer = to.call("transact", operations);
            }
            if (TransactResults.missingRows(answer, hint) > 0) {
                throw new FatalException("cannot copy a change, because its row is missing at " + to.name()
                        + "; start again with an empty database there, and let no other client write to it");
            }
        }

        @Override
        public void close() throws IOException {
            to.close();
        }
    }
}
