package dev.understudy.cli.understudy;

import dev.understudy.cli.FatalException;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonText;
import dev.understudy.data.json.JsonToken;
import dev.understudy.data.schema.ErrorTag;
import dev.understudy.net.wire.JsonRpcMessage;
import java.nio.charset.StandardCharsets;

/** What a server has answered to a transaction. */
final class TransactResults {
    private TransactResults() {}

    /** How many operations had no row to work on. If it was refused, the program ends with the error and a hint. */
    static int missingRows(JsonRpcMessage answer, String hint) {
        if (answer.kind() == JsonRpcMessage.Kind.ERROR) {
            throw new FatalException("transaction refused: " + text(answer.error()) + hint);
        }
        int missing = 0;
        JsonReader results = answer.result();
        results.beginArray();
        while (results.nextElement()) {
            if (results.peek() == JsonToken.OBJECT) {
                int start = results.position();
                missing += hasNoRow(results, start, hint) ? 1 : 0;
            } else {
                results.skipValue();
            }
        }
        return missing;
    }

    /** Whether an Understudy server has refused a transaction because of its data limit. */
    static boolean isDatabaseFull(JsonRpcMessage answer) {
        return answer.kind() != JsonRpcMessage.Kind.ERROR && text(answer.result()).contains("the databases would exceed their limit");
    }

    private static boolean hasNoRow(JsonReader result, int start, String hint) {
        boolean none = false;
        boolean refused = false;
        boolean isWaitUnmet = false;
        result.beginObject();
        while (result.nextMember()) {
            String name = result.name();
            refused |= name.equals("error");
            if (name.equals("count") && result.peek() == JsonToken.NUMBER) {
                none = result.readLong() == 0;
            } else if (name.equals("error") && result.peek() == JsonToken.STRING) {
                isWaitUnmet = result.readString().equals(ErrorTag.TIMED_OUT.word());
            } else {
                result.skipValue();
            }
        }
        if (refused) {
            result.seek(start);
            throw new FatalException("transaction refused: " + (isWaitUnmet ? "the database has rows that were not expected" : text(result)) + hint);
        }
        return none;
    }

    static String text(JsonReader value) {
        return new String(JsonText.canonical(value), StandardCharsets.UTF_8);
    }
}
