package dev.understudy.data.engine;

import dev.understudy.data.engine.Operation.Kind;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonToken;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.OvsdbException;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/** What can be told of a "transact" request without executing it. Any thread may ask; the readers stand at the parameters. */
public final class OperationSurvey {
    private OperationSurvey() {}

    /** Whether all operations only read, and do so at once. */
    public static boolean onlyReads(JsonReader reader) {
        return Operation.allAre(kind -> kind == Kind.SELECT || kind == Kind.COMMENT || kind == Kind.ASSERT, reader);
    }

    /** Whether there is a "wait" that does not time out at once. */
    public static boolean mayBlock(JsonReader reader) {
        return any(reader, operation -> operation.kind() == Kind.WAIT
                && !(operation.find(Operation.Member.TIMEOUT, JsonToken.NUMBER) && reader.readNumber() && reader.longValue() == 0));
    }

    /**
     * The tables whose changes can end a blocked request, as bits. Those are all if it writes or asserts a lock before a "wait", because such an operation
     * can begin to fail for other reasons.
     */
    public static long awaitedTables(JsonReader reader, Database database) {
        long[] tables = {0};
        boolean[] mayFail = {false};
        boolean awaitsAll = any(reader, operation -> {
            mayFail[0] |= operation.kind().modifies || operation.kind() == Kind.ASSERT;
            tables[0] |= operation.kind() == Kind.WAIT ? Database.bit(operation.table(database).schema()) : 0;
            return mayFail[0] && operation.kind() == Kind.WAIT;
        });
        return awaitsAll ? -1 : tables[0];
    }

    /** Whether there is an "assert" of a lock. */
    public static boolean asserts(JsonReader reader, String lock) {
        return any(reader, operation -> operation.kind() == Kind.ASSERT && lock.equals(operation.findId(Operation.Member.LOCK)));
    }

    private static boolean any(JsonReader reader, Predicate<Operation> matches) {
        Operation operation = new Operation(reader);
        reader.beginArray();
        reader.nextElement();
        reader.skipValue();
        try {
            for (int number = 1; reader.nextElement(); number++) {
                operation.read(number);
                if (matches.test(operation)) {
                    return true;
                }
                operation.leave();
            }
            return false;
        } catch (OvsdbException malformed) {
            return false;
        }
    }

    /** How many operations name each table of the schema. */
    public static SortedMap<String, Integer> countByTable(JsonReader reader, DatabaseSchema schema) {
        SortedMap<String, Integer> counts = new TreeMap<>();
        reader.beginArray();
        while (reader.nextElement()) {
            if (reader.peek() != JsonToken.OBJECT) {
                reader.skipValue();
                continue;
            }
            reader.beginObject();
            while (reader.nextMember()) {
                if (!reader.name().equals("table") || reader.peek() != JsonToken.STRING) {
                    reader.skipValue();
                } else if (reader.readStringIn(schema.tablesByName()) != null) {
                    counts.merge(reader.spanText(), 1, Integer::sum);
                }
            }
        }
        return counts;
    }

    /** Whether there is no operation that may change something. */
    public static boolean changesNothing(JsonReader reader) {
        return Operation.allAre(kind -> !kind.modifies, reader);
    }
}
