package dev.understudy.cli.tool;

import dev.understudy.cli.Command;
import dev.understudy.cli.JsonArguments;
import dev.understudy.cli.Option;
import dev.understudy.data.engine.Changes;
import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.EffortLimit;
import dev.understudy.data.engine.Provenance;
import dev.understudy.data.engine.RoleBasedAccess;
import dev.understudy.data.engine.TransactOutcome;
import dev.understudy.data.engine.TransactRequest;
import dev.understudy.data.engine.TransactionContext;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonText;
import dev.understudy.data.json.JsonToken;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.json.PartwiseText;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.store.record.HistoryLimits;
import dev.understudy.store.storage.DatabaseFile;
import dev.understudy.store.storage.FileOptions;
import java.nio.file.Path;
import java.util.List;

/** The commands that execute a transaction on a standalone file: query, and transact, which keeps what it changes. */
final class TransactionCommands {
    private static final int PRINTED_BYTES = 64 << 10;
    /** The array of results, the object of a select, and its array. */
    private static final int LEVELS_ABOVE_ROWS = 3;

    private final ToolEnvironment surroundings;
    private String role;

    TransactionCommands(ToolEnvironment surroundings) {
        this.surroundings = surroundings;
    }

    /** {@code --rbac-role}: whose rights the transaction has. */
    Option role() {
        return Option.required("rbac-role", value -> role = value);
    }

    Command query() {
        return new Command("query", "[db] trns", 1, 2, arguments -> run(arguments, FileOptions.readOnly(surroundings.uuids())));
    }

    Command transact() {
        return new Command("transact", "[db] trns", 1, 2,
                arguments -> run(arguments, FileOptions.readWrite(surroundings.locks(), HistoryLimits.NONE, surroundings.uuids())));
    }

    private int run(List<String> arguments, FileOptions options) {
        Path path = arguments.size() > 1 ? Path.of(arguments.getFirst()) : surroundings.directories().defaultDatabase();
        try (DatabaseFile file = DatabaseFile.openWhole(path, options.on(surroundings.disk()))) {
            byte[] transaction = JsonArguments.json(arguments.getLast()).text();
            JsonWriter results = new JsonWriter();
            execute(file, path, transaction, options.access() instanceof FileOptions.ReadWrite, results);
            PartwiseText sorted = new PartwiseText(PRINTED_BYTES, (text, from, to) -> surroundings.out().write(text, from, to - from));
            JsonText.writeSorted(new JsonReader(results.array(), 0, results.length()), sorted, LEVELS_ABOVE_ROWS);
            sorted.writer().put('\n');
            sorted.part();
            return 0;
        }
    }

    private void execute(DatabaseFile file, Path path, byte[] transaction, boolean writable, JsonWriter results) {
        Database database = file.database();
        OvsdbException mistake = mistakeInParameters(database, new JsonReader(transaction));
        if (mistake != null) {
            mistake.write(results);
            return;
        }
        TransactionContext context = new TransactionContext(false, false, lock -> false, RoleBasedAccess.of(database, role, null),
                TransactionContext.NO_WAITING, EffortLimit.UNLIMITED);
        if (!(TransactRequest.execute(database, context, new JsonReader(transaction), results) instanceof TransactOutcome.Committed committed)) {
            return;
        }
        Changes changes = committed.changes();
        if (writable) {
            file.append(changes, new Provenance(surroundings.clock().millis(), "", committed.comment()));
            file.flush();
            file.sync();
        } else if (changes.isPersistent()) {
            results.truncate(results.length() - 1);
            OvsdbException.io(path + ": cannot truncate to length " + file.sizeBytes(), "Invalid argument").write(results);
            results.endArray();
        }
    }

    /** Why an array is not the parameters of "transact" for a database, or null. */
    private static OvsdbException mistakeInParameters(Database database, JsonReader reader) {
        int start = reader.position();
        if (reader.peek() != JsonToken.ARRAY) {
            return OvsdbException.syntax(reader, start, "array expected");
        }
        reader.beginArray();
        boolean named = reader.nextElement() && reader.peek() == JsonToken.STRING && reader.readString().equals(database.schema().name());
        return named ? null : OvsdbException.syntax(reader, start, "database name expected as first parameter");
    }
}
