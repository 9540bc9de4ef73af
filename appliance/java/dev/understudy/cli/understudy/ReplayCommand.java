package dev.understudy.cli.understudy;

import dev.understudy.base.vlog.PlainText;
import dev.understudy.cli.Command;
import dev.understudy.cli.FatalException;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.net.client.RpcConnection;
import dev.understudy.net.client.SystemError;
import dev.understudy.net.wire.JsonRpcMessage;
import dev.understudy.store.storage.DiscardedFile;
import dev.understudy.store.storage.DiscardedTransaction;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;

/**
 * The command that does again what a server had to discard: "replay FILE [SERVER]". Without a server it prints the transactions, one a line, as
 * "transact" of ovsdb-client takes them. It ends at the first that a server refuses; those before it are done.
 */
final class ReplayCommand {
    private final Connecting connecting;
    private final PrintStream out;

    /** How a server is reached. */
    @FunctionalInterface
    interface Connecting {
        RpcConnection connect(String server) throws IOException;
    }

    ReplayCommand(Connecting connecting, PrintStream out) {
        this.connecting = connecting;
        this.out = out;
    }

    Command command() {
        return new Command("replay", "FILE [SERVER]", 1, 2, arguments -> {
            try (DiscardedFile file = DiscardedFile.open(Path.of(arguments.getFirst()))) {
                if (arguments.size() == 1) {
                    print(file);
                } else {
                    replay(file, arguments.get(1));
                }
                return 0;
            } catch (OvsdbException e) {
                throw new FatalException(e.getMessage());
            } finally {
                out.flush();
            }
        });
    }

    private void print(DiscardedFile file) {
        for (DiscardedTransaction next = next(file); next != null; next = next(file)) {
            out.println(PlainText.line(parameters(next).toString()));
        }
    }

    /** The next one that changes anything. */
    private static DiscardedTransaction next(DiscardedFile file) {
        DiscardedTransaction next = file.next();
        while (next != null && next.rowCount() == 0) {
            next = file.next();
        }
        return next;
    }

    private static JsonWriter parameters(DiscardedTransaction transaction) {
        JsonWriter writer = new JsonWriter();
        transaction.writeOperations(writer);
        return writer;
    }

    private void replay(DiscardedFile file, String server) {
        int sent = 0;
        int done = 0;
        int missing = 0;
        try (RpcConnection connection = connecting.connect(server)) {
            for (DiscardedTransaction next = next(file); next != null; next = next(file)) {
                sent++;
                JsonRpcMessage answer = connection.call("transact", parameters(next));
                missing += TransactResults.missingRows(answer, after(done));
                done++;
            }
        } catch (IOException e) {
            throw new FatalException(server + ": " + SystemError.text(e) + after(done)
                    + (sent > done ? "; the next transaction may also have committed, so check the database before you replay again" : ""));
        } catch (OvsdbException e) {
            throw new FatalException(e.getMessage() + after(done));
        }
        out.println(done + " transactions replayed" + (missing == 0 ? "" : "; " + missing + " operations had no effect because their rows no longer exist"));
    }

    private static String after(int done) {
        return " (after " + done + " transactions)";
    }
}
