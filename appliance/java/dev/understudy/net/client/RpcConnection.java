package dev.understudy.net.client;

import dev.understudy.data.json.JsonDiagnosis;
import dev.understudy.data.json.JsonException;
import dev.understudy.data.json.JsonFramer;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonStream;
import dev.understudy.data.json.JsonToken;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.json.PartwiseText;
import dev.understudy.net.wire.BadMessageException;
import dev.understudy.net.wire.JsonRpcMessage;
import dev.understudy.net.wire.JsonRpcWriter;
import dev.understudy.net.wire.MessageLog;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A JSON-RPC connection whose user waits. One thread receives; any thread may send. After an {@link IOException} it is of no further use.
 */
public final class RpcConnection implements Closeable {
    /** What the system's word list of the field has for the end of a stream. */
    public static final String END_OF_FILE = "End of file";
    /** What it has for a message that is not as the protocol wants it. */
    public static final String PROTOCOL_ERROR = "Protocol error";

    /** The longest message that is accepted; an array cannot be longer. */
    private static final int MESSAGE_LIMIT_BYTES = Integer.MAX_VALUE - 64;
    private static final int FIRST_BUFFER_BYTES = 16 << 10;
    private static final int CHUNK_MOST_BYTES = 256 << 10;

    private static final Logger LOG = LoggerFactory.getLogger("jsonrpc");

    /** Writes the parameters of a request. */
    @FunctionalInterface
    public interface LongParams {
        void write(PartwiseText text);
    }

    /** Gives the next message. */
    private interface MessageSource {
        JsonRpcMessage next() throws IOException;
    }

    private final String name;
    private final ByteStream stream;
    private final JsonFramer framer = new JsonFramer();
    private byte[] buffer = new byte[FIRST_BUFFER_BYTES];
    private int start;
    private int scanned;
    private int filled;
    private long requests;

    /**
     * Takes over a stream.
     *
     * @param name what the connection is called in log lines
     */
    public RpcConnection(String name, ByteStream stream) {
        this.name = name;
        this.stream = stream;
    }

    /** What the connection is called in log lines. */
    public String name() {
        return name;
    }

    /**
     * Sends a request and waits for what answers it: a message of kind REPLY or ERROR. What else arrives meanwhile is dropped.
     *
     * @param params the parameters: an array
     */
    public JsonRpcMessage call(String method, JsonWriter params) throws IOException {
        return answerTo(send(method, params));
    }

    private JsonRpcMessage answerTo(long id) throws IOException {
        while (true) {
            JsonRpcMessage message = receive();
            if (answers(message, id)) {
                return message;
            }
        }
    }

    /**
     * As {@link #call}, for a result that may be too long to be held: it is read while it comes. No other request may be unanswered.
     *
     * @param result reads the result, all of it; not called when the answer is an error
     * @return the answer, whose result is an empty object now
     */
    public JsonRpcMessage call(String method, JsonWriter params, Consumer<JsonStream> result) throws IOException {
        long id = send(method, params);
        while (true) {
            JsonRpcMessage message = receive(result);
            if (answers(message, id)) {
                return message;
            }
        }
    }

    /** As {@link #receive()}, but if the message is a reply, {@code result} reads its result while it arrives. */
    public JsonRpcMessage receive(Consumer<JsonStream> result) throws IOException {
        if (!LOG.isDebugEnabled()) {
            return parsed(() -> JsonRpcMessage.parse(nextText(result)));
        }
        // The log shows messages whole.
        JsonRpcMessage message = receive();
        if (message.kind() == JsonRpcMessage.Kind.REPLY) {
            result.accept(JsonStream.of(message.text(), message.result().position()));
        }
        return message;
    }

    /** The text of the next message without its result, if it has one, which is given away. */
    private byte[] nextText(Consumer<JsonStream> result) {
        JsonStream message = new JsonStream(stream::read, buffer, start, filled);
        JsonWriter text = new JsonWriter().beginObject();
        message.beginObject();
        while (message.nextMember()) {
            text.name(message.name());
            if (message.name().equals("result") && message.peek() != JsonToken.NULL) {
                result.accept(message);
                text.beginObject().endObject();
            } else {
                JsonReader value = message.value();
                int from = value.position();
                value.skipValue();
                text.raw(value.text(), from, value.position());
            }
        }
        buffer = message.buffer();
        start = message.position();
        scanned = start;
        filled = message.limit();
        return text.endObject().toByteArray();
    }

    /** Whether a message is the answer to the request with the given id. */
    public static boolean answers(JsonRpcMessage message, long id) {
        return switch (message.kind()) {
            case REPLY, ERROR -> isNumber(message, id);
            case REQUEST, NOTIFICATION -> false;
        };
    }

    private static boolean isNumber(JsonRpcMessage message, long id) {
        byte[] digits = ascii(id);
        return Arrays.equals(message.text(), message.idFrom(), message.idTo(), digits, 0, digits.length);
    }

    private static byte[] ascii(long number) {
        return new JsonWriter(20).value(number).toByteArray();
    }

    /** Sends a request and does not wait; returns its id. */
    public synchronized long send(String method, JsonWriter params) throws IOException {
        long id = requests++;
        JsonWriter out = new JsonWriter(params.length() + 64);
        JsonRpcWriter.beginRequest(out, ascii(id), method);
        out.raw(params.array(), 0, params.length());
        JsonRpcWriter.endRequest(out);
        write(out);
        return id;
    }

    /**
     * Sends a request whose parameters may be too long to be held, and waits for what answers it.
     *
     * @param params writes the parameters, an array
     */
    public JsonRpcMessage call(String method, LongParams params) throws IOException {
        if (LOG.isDebugEnabled()) {
            // The log shows messages whole.
            PartwiseText whole = new PartwiseText(Integer.MAX_VALUE, (text, from, to) -> { });
            params.write(whole);
            return call(method, whole.writer());
        }
        long id = requests++;
        PartwiseText text = new PartwiseText(CHUNK_MOST_BYTES, (part, from, to) -> stream.write(part, from, to - from));
        try {
            JsonRpcWriter.beginRequest(text.writer(), ascii(id), method);
            params.write(text);
            JsonRpcWriter.endRequest(text.writer());
            text.part();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        return answerTo(id);
    }

    /** Sends a message whose text is complete. */
    public synchronized void write(JsonWriter message) throws IOException {
        MessageLog.sent(name, message.array(), 0, message.length());
        stream.write(message.array(), 0, message.length());
    }

    /** If the message is an echo request, answers it and returns true. */
    public boolean echo(JsonRpcMessage message) throws IOException {
        if (!message.isEchoRequest()) {
            return false;
        }
        JsonWriter out = new JsonWriter(message.text().length + 32);
        JsonRpcWriter.beginReply(out, message);
        out.raw(message.text(), message.paramsFrom(), message.paramsTo());
        JsonRpcWriter.endReply(out);
        write(out);
        return true;
    }

    /**
     * Waits for the next message.
     *
     * @throws EOFException when the other side has closed the connection
     */
    public JsonRpcMessage receive() throws IOException {
        JsonRpcMessage message = parsed(() -> JsonRpcMessage.parse(nextText()));
        MessageLog.received(name, message);
        return message;
    }

    private JsonRpcMessage parsed(MessageSource next) throws IOException {
        try {
            return next.next();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } catch (JsonException e) {
            LOG.warn("{}: error parsing stream: {}", name, e.getMessage());
            throw new IOException(PROTOCOL_ERROR, e);
        } catch (BadMessageException e) {
            LOG.warn("{}: received bad JSON-RPC message: {}", name, e.getMessage());
            throw new IOException(PROTOCOL_ERROR, e);
        }
    }

    private int scan() {
        try {
            return framer.scan(buffer, scanned, filled);
        } catch (JsonException refused) {
            throw JsonDiagnosis.of(buffer, start, filled, refused);
        }
    }

    private byte[] nextText() throws IOException {
        while (true) {
            int end = scan();
            if (end >= 0) {
                byte[] text = Arrays.copyOfRange(buffer, start, end);
                start = end;
                scanned = end;
                if (start == filled) {
                    forget();
                }
                return text;
            }
            scanned = filled;
            makeRoom();
            int count = stream.read(buffer, filled, Math.min(buffer.length - filled, CHUNK_MOST_BYTES));
            if (count < 0) {
                throw new EOFException(END_OF_FILE);
            }
            filled += count;
        }
    }

    /** Nothing is left; a buffer that one long message made long is given up. */
    private void forget() {
        start = 0;
        scanned = 0;
        filled = 0;
        if (buffer.length > CHUNK_MOST_BYTES) {
            buffer = new byte[FIRST_BUFFER_BYTES];
        }
    }

    private void makeRoom() throws IOException {
        if (filled < buffer.length) {
            return;
        }
        int length = filled - start;
        if (length >= MESSAGE_LIMIT_BYTES) {
            throw new IOException("Message too long");
        }
        byte[] roomy = start >= length && start > 0 ? buffer : new byte[(int) Math.min(Math.max(length * 2L, FIRST_BUFFER_BYTES), MESSAGE_LIMIT_BYTES)];
        System.arraycopy(buffer, start, roomy, 0, length);
        buffer = roomy;
        start = 0;
        scanned = length;
        filled = length;
    }

    @Override
    public void close() throws IOException {
        stream.close();
    }
}
