package dev.understudy.server.assembly;

import dev.understudy.data.json.JsonException;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonToken;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.monitor.OlderHistory;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.serve.transact.Copies;
import dev.understudy.store.storage.HistoryFiles;
import java.io.IOException;
import java.util.Base64;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/**
 * Copies the history files between servers, so that clients can resume on a server that has started from a copy of the database. A request is
 * {@code {"history": [id, age, offset]}}, and its answer {@code {"history": base64}}. Any other answer means that the server lacks the history before that id.
 */
final class HistoryTransfer {
    static final byte[] NONE = {'{', '}'};

    private static final String MEMBER = "history";
    private static final int ANSWER_LIMIT_MS = 5_000;

    private HistoryTransfer() {}

    /** Returns a reader at the value, or null if the message is of another kind. */
    private static JsonReader open(byte[] message) {
        JsonReader in = new JsonReader(message);
        if (in.peek() != JsonToken.OBJECT) {
            return null;
        }
        in.beginObject();
        return in.nextMember() && in.name().equals(MEMBER) ? in : null;
    }

    static boolean isRequest(byte[] message) {
        return open(message) != null;
    }

    /** On the thread that writes the files. */
    static byte[] answer(byte[] request, OlderHistory history, HistoryFiles files) {
        JsonReader in = open(request);
        in.beginArray();
        UuidAtom id = in.nextElement() ? UuidAtom.parse(in.readString()) : null;
        long age = in.nextElement() ? in.readLong() : -1;
        long offset = in.nextElement() ? in.readLong() : -1;
        if (id == null || offset < 0 || offset == 0 && !history.prepareExport(id)) {
            return NONE;
        }
        try {
            return new JsonWriter().beginObject().name(MEMBER).value(Base64.getEncoder().encodeToString(files.exportPart(age, offset))).endObject()
                    .toByteArray();
        } catch (IOException e) {
            return NONE; // An error would end a relay's comparisons too.
        }
    }

    /** The files of a server, which must have the history before an id. */
    static HistoryFiles.Source source(Copies.Channel server, UuidAtom id) {
        return (age, offset) -> {
            JsonWriter request = new JsonWriter().beginObject().name(MEMBER).beginArray().value(id.toString()).value(age).value(offset).endArray().endObject();
            try {
                JsonReader in = open(server.ask(request.toByteArray()).orTimeout(ANSWER_LIMIT_MS, TimeUnit.MILLISECONDS).join());
                if (in == null) {
                    throw new IOException("it has none before transaction " + id);
                }
                return Base64.getDecoder().decode(in.readString());
            } catch (CompletionException | JsonException | IllegalArgumentException e) {
                throw new IOException(e.getMessage(), e);
            }
        };
    }
}
