package dev.understudy.net.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonText;
import dev.understudy.data.json.JsonToken;
import dev.understudy.support.Json;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Long messages are cut between their rows, wherever the reads end. */
class RowCutterTest implements MessageAssembler.Sink {
    private static final int[] READ_BYTES = {1, 7, 4_001, 64 << 10};
    private static final int HELD_LIMIT_BYTES = 128 << 10;
    private static final int ROWS = 3_000;

    private final List<MessagePart> parts = new ArrayList<>();
    private final List<JsonRpcMessage> messages = new ArrayList<>();

    private void receive(String text, int readBytes, int limitBytes) {
        parts.clear();
        messages.clear();
        MessageAssembler assembler = new MessageAssembler(() -> limitBytes);
        assembler.cutRows(parts::add);
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        for (int at = 0; at < bytes.length; at += readBytes) {
            assembler.accept(bytes, at, Math.min(at + readBytes, bytes.length), this);
        }
    }

    private static ObjectNode tables(int rowsPerTable) {
        ObjectNode tables = Json.NODES.objectNode();
        tables.putObject("Empty");
        for (int i = 0; i < ROWS; i++) {
            tables.withObjectProperty("T" + i / rowsPerTable).putObject(new UUID(1, i).toString()).putObject("initial").put("s", "\\\"},{[-\u20ac" + i + "\\")
                    .set("m", Json.of("['map',[['a',1],['b',2]]]"));
        }
        return tables;
    }

    private static void addRows(JsonReader value, ObjectNode to) {
        if (value.peek() == JsonToken.ARRAY) {
            value.beginArray();
            while (value.nextElement() && value.peek() != JsonToken.OBJECT) {
                value.skipValue();
            }
        }
        Json.parse(new String(JsonText.canonical(value), StandardCharsets.UTF_8)).forEachEntry((table, rows) -> {
            ObjectNode known = to.withObjectProperty(table);
            rows.forEachEntry((uuid, row) -> assertEquals(null, known.replace(uuid, row)));
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"{'id':4,'result':[false,'a-b',ROWS],'error':null}", " {'error':null,'result':ROWS,'id':4}",
        "{'params':[['monid','D'],'a-b',ROWS],'id':null,'method':'update3'}", "{ 'id': null, 'method': 'update', 'params': [ null, ROWS ] }"})
    void everyRowComesOnceAndLittleIsHeld(String frame) {
        for (JsonNode tables : List.of(tables(1), tables(1_000))) {
            for (int readBytes : READ_BYTES) {
                String text = frame.replace('\'', '"').replace("ROWS", readBytes == 7 ? tables.toPrettyString() : tables.toString());
                receive(text + "{\"id\":5,\"result\":{}}", readBytes, HELD_LIMIT_BYTES);
                assertEquals(2, messages.size());
                JsonRpcMessage end = messages.getFirst();
                assertTrue(parts.stream().allMatch(part -> part.isReply() == end.hasResult()));
                ObjectNode all = Json.NODES.objectNode();
                parts.forEach(part -> addRows(part.value(), all));
                addRows(end.hasResult() ? end.result() : end.params(), all);
                assertEquals(tables, all);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"[{'rows':[<{'name':'a-b'},>{}]}]", "[<{'uuid':['uuid','a-b']},>{}]", "{'tables':{<'T':{'columns':{'a':{'enum':'a-b'}}},>'U':{}}}",
        "{'rows':{<'T a-b':1,>'U':2}}"})
    void otherRepliesStayWhole(String result) {
        String[] pieces = result.replace('\'', '"').split("[<>]");
        String text = "{\"id\":1,\"result\":" + pieces[0] + pieces[1].repeat(10_000) + pieces[2] + "}";
        receive(text, 4_001, Integer.MAX_VALUE);
        assertEquals(List.of(), parts);
        assertEquals(text, new String(messages.getFirst().text(), StandardCharsets.UTF_8));
    }

    @Override
    public boolean text(byte[] text) {
        return messages.add(JsonRpcMessage.parse(text));
    }

    @Override
    public boolean largeText(MessageAssembler.LargeText text) {
        return text(text.join());
    }

    @Override
    public void tooLong() {
        throw new AssertionError("too much is held");
    }

    @Override
    public void held(long deltaBytes) {}
}
