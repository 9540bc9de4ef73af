package dev.understudy.pair.peering;

import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.net.wire.JsonRpcWriter;
import dev.understudy.pair.protocol.Message;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.ServerId;
import dev.understudy.store.record.LogEntry;
import dev.understudy.store.record.LogRecord;
import dev.understudy.store.record.Position;

/**
 * The texts of what servers say to each other: notifications, the first param of which is the name of the database and the second the epoch, {@code [NUMBER,
 * SERVER]}. A position is {@code [LINEAGE, INDEX, ID]}, a register {@code [VERSION, EPOCH, [SERVER...]]}. Records are written as they stand in the file.
 */
final class MessageWriter {
    private static final int FRAME_BYTES = 512;

    private MessageWriter() {}

    /** The whole notification; {@link Message.Contents} is not one, it goes in parts. */
    static byte[] text(String database, Message message) {
        JsonWriter out = new JsonWriter(message instanceof Message.Records records ? sizeBytes(records) : FRAME_BYTES);
        JsonRpcWriter.beginNotification(out, method(message));
        out.beginArray().value(database);
        epoch(out, message.epoch());
        arguments(out, message);
        out.endArray();
        JsonRpcWriter.endNotification(out);
        return out.length() == out.array().length ? out.array() : out.toByteArray();
    }

    private static int sizeBytes(Message.Records records) {
        int bytes = FRAME_BYTES;
        for (LogEntry entry : records.entries()) {
            bytes += entry.size() + 1;
        }
        return bytes;
    }

    private static String method(Message message) {
        return switch (message) {
            case Message.Follow follow -> PeerMethod.FOLLOW;
            case Message.Common common -> PeerMethod.COMMON;
            case Message.Start start -> PeerMethod.START;
            case Message.Copy copy -> PeerMethod.COPY;
            case Message.Contents contents -> throw new IllegalArgumentException("contents go in parts");
            case Message.Records records -> PeerMethod.RECORDS;
            case Message.Held held -> PeerMethod.HELD;
            case Message.Committed committed -> PeerMethod.COMMITTED;
            case Message.AskAgain askAgain -> PeerMethod.ASK_AGAIN;
            case Message.HandOver handOver -> PeerMethod.HAND_OVER;
            case Message.Resigned resigned -> PeerMethod.RESIGNED;
            case Message.Superseded superseded -> PeerMethod.SUPERSEDED;
        };
    }

    private static void arguments(JsonWriter out, Message message) {
        switch (message) {
            case Message.Follow follow -> {
                out.value(follow.question()).value(follow.replica()).beginArray();
                follow.probes().forEach(probe -> position(out, probe));
                positionOrNull(out.endArray(), follow.told()).value(follow.isPromoting());
            }
            case Message.Common common -> {
                positionOrNull(out.value(common.question()).value(common.behind()), common.position()).beginArray();
                common.branches().forEach(branch ->
                        epoch(out.beginArray(), branch.epoch()).value(branch.parent()).value(branch.beganMs()).value(branch.basis().word()).endArray());
                out.endArray();
            }
            case Message.Start start -> position(out.value(start.replica()), start.from());
            case Message.Copy copy -> out.value(copy.replica());
            case Message.Contents contents -> throw new IllegalArgumentException("contents go in parts");
            case Message.Records records -> records(out, records);
            case Message.Held held -> position(out, held.upTo());
            case Message.Committed committed -> register(out.value(committed.index()).value(committed.isSure()), committed.register());
            case Message.AskAgain askAgain -> { }
            case Message.HandOver handOver -> {
                register(out, handOver.register());
                position(out, handOver.end());
            }
            case Message.Resigned resigned -> {
                register(out.value(resigned.question()), resigned.register());
                position(out, resigned.end());
            }
            case Message.Superseded superseded -> { }
        }
    }

    private static void records(JsonWriter out, Message.Records records) {
        position(out, records.before());
        position(out, records.entries().getLast().position());
        out.value(records.committed()).beginArray();
        for (LogEntry entry : records.entries()) {
            ((LogRecord) entry).writeTo(out);
        }
        out.endArray();
    }

    static JsonWriter position(JsonWriter out, Position position) {
        uuid(out.beginArray(), position.lineage());
        return uuid(out.value(position.index()), position.id()).endArray();
    }

    private static JsonWriter positionOrNull(JsonWriter out, Position position) {
        return position == null ? out.nullValue() : position(out, position);
    }

    private static JsonWriter uuid(JsonWriter out, UuidAtom uuid) {
        out.value("");
        out.truncate(out.length() - 1);
        return out.uuidDigits(uuid.high(), uuid.low()).put('"');
    }

    static JsonWriter epoch(JsonWriter out, Epoch epoch) {
        return out.beginArray().value(epoch.number()).value(epoch.active().name()).endArray();
    }

    private static void register(JsonWriter out, Register register) {
        epoch(out.beginArray().value(register.version()), register.epoch());
        out.beginArray();
        for (ServerId server : register.inSync()) {
            out.value(server.name());
        }
        out.endArray();
        positionOrNull(out, register.held()).endArray();
    }
}
