package dev.understudy.net.wire;

import dev.understudy.data.json.JsonException;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonText;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.fuzz.FuzzTarget;
import dev.understudy.fuzz.Inputs;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** A connection's byte stream. How it is divided into reads must not change its messages. */
public final class JsonRpcTarget implements FuzzTarget {
    private static final int SHORT_READ_BYTES = 3;

    @Override
    public List<byte[]> seeds() {
        JsonWriter notification = new JsonWriter();
        JsonRpcWriter.beginNotification(notification, "update");
        notification.beginArray().value("\"\n\u20ac\ud83c\udfad").value(-1.5e-300).value(Long.MIN_VALUE).value(true).nullValue().endArray();
        JsonRpcWriter.endNotification(notification);
        return List.of(notification.toByteArray(), Inputs.json("{'id':'echo','method':'echo','params':[{'b':'\\ud83c\\udfad\\u00e9','a':[1E2,0.10]}]}"),
                Inputs.json(" {'id':[1],'result':{},'error':null}\n{'id':2,'result':null,'error':{'error':'canceled'}}"));
    }

    @Override
    public boolean accepts(byte[] input) {
        List<String> messages = read(input, input.length);
        FuzzTarget.check(messages.equals(read(input, SHORT_READ_BYTES)), "short reads give the same messages");
        return !messages.isEmpty();
    }

    /** The messages up to the first bad one. */
    private static List<String> read(byte[] input, int readBytes) {
        MessageAssembler assembler = new MessageAssembler(() -> Integer.MAX_VALUE);
        Messages messages = new Messages();
        try {
            for (int at = 0; at < input.length; at += readBytes) {
                assembler.accept(input, at, Math.min(at + readBytes, input.length), messages);
            }
        } catch (JsonException | BadMessageException refused) {
            FuzzTarget.check(!refused.getMessage().isEmpty(), "a refusal has a reason");
        }
        return messages.parsed.stream().map(JsonRpcTarget::canonical).toList();
    }

    /** A message that was accepted must be readable to its end. */
    private static String canonical(JsonRpcMessage message) {
        byte[] text = JsonText.canonical(new JsonReader(message.text()));
        FuzzTarget.check(JsonRpcMessage.parse(text).kind() == message.kind(), "the canonical text is the same kind of message");
        return new String(text, StandardCharsets.UTF_8);
    }

    private static final class Messages implements MessageAssembler.Sink {
        final List<JsonRpcMessage> parsed = new ArrayList<>();

        @Override
        public boolean text(byte[] text) {
            return parsed.add(JsonRpcMessage.parse(text));
        }

        @Override
        public boolean largeText(MessageAssembler.LargeText text) {
            return text(text.join());
        }

        @Override
        public void tooLong() {
            throw new AssertionError("there is no limit");
        }

        @Override
        public void held(long deltaBytes) {}
    }
}
