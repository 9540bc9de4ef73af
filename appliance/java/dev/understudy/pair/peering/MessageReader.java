package dev.understudy.pair.peering;

import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonToken;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.net.wire.BadMessageException;
import dev.understudy.net.wire.JsonRpcMessage;
import dev.understudy.pair.protocol.Ancestry;
import dev.understudy.pair.protocol.Message;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.ServerId;
import dev.understudy.store.record.HashChain;
import dev.understudy.store.record.LogRecord;
import dev.understudy.store.record.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/**
 * Reads what {@link MessageWriter} writes, value by value. Anything that is not as it should be is a {@link BadMessageException} or a JsonException, either
 * of which ends the connection. Used by one thread.
 */
final class MessageReader {
    /** No question names more positions. */
    private static final int PROBES_LIMIT = 1024;
    /** No register names more servers. */
    private static final int SERVERS_LIMIT = 1024;

    private final String method;
    private final JsonReader reader;

    MessageReader(JsonRpcMessage notification) {
        method = notification.method();
        reader = notification.params();
        reader.beginArray();
    }

    String database() {
        return string();
    }

    /** Reads the rest of a message of the protocol; the name of the database was read. */
    Message message() {
        Epoch epoch = epoch();
        return switch (method) {
            case PeerMethod.FOLLOW -> follow(epoch);
            case PeerMethod.COMMON -> common(epoch);
            case PeerMethod.START -> new Message.Start(epoch, bool(), position());
            case PeerMethod.COPY -> new Message.Copy(epoch, bool());
            case PeerMethod.RECORDS -> records(epoch);
            case PeerMethod.HELD -> new Message.Held(epoch, position());
            case PeerMethod.COMMITTED -> new Message.Committed(epoch, number(), bool(), register());
            case PeerMethod.ASK_AGAIN -> new Message.AskAgain(epoch);
            case PeerMethod.HAND_OVER -> new Message.HandOver(epoch, register(), position());
            case PeerMethod.RESIGNED -> new Message.Resigned(epoch, number(), register(), position());
            case PeerMethod.SUPERSEDED -> new Message.Superseded(epoch);
            default -> throw bad("unknown method");
        };
    }

    private Message.Follow follow(Epoch epoch) {
        long question = number();
        boolean replica = bool();
        List<Position> probes = probes();
        Position told = positionOrNull();
        return new Message.Follow(epoch, question, probes, replica, told, bool());
    }

    private Message.Common common(Epoch epoch) {
        long question = number();
        boolean behind = bool();
        Position position = positionOrNull();
        return new Message.Common(epoch, question, position, behind, branches());
    }

    private List<Ancestry.Branch> branches() {
        List<Ancestry.Branch> branches = new ArrayList<>();
        next();
        reader.beginArray();
        while (reader.nextElement()) {
            require(branches.size() < Ancestry.LIMIT, "more than " + Ancestry.LIMIT + " branches");
            reader.beginArray();
            branches.add(new Ancestry.Branch(epoch(), number(), number(), Ancestry.Basis.of(string())));
            require(!reader.nextElement(), "branch expected");
        }
        return branches;
    }

    private List<Position> probes() {
        List<Position> probes = new ArrayList<>();
        next();
        reader.beginArray();
        while (reader.nextElement()) {
            if (probes.size() == PROBES_LIMIT) {
                throw bad("more than " + PROBES_LIMIT + " positions");
            }
            probes.add(positionHere());
        }
        require(!probes.isEmpty(), "no position");
        return probes;
    }

    /** Reads records and finds their positions anew. */
    private Message.Records records(Epoch epoch) {
        Position before = position();
        Position last = position();
        long committed = number();
        HashChain chain = new HashChain(before);
        List<LogRecord> records = new ArrayList<>(Math.clamp(last.index() - before.index(), 1, MessageLimits.MESSAGE_RECORDS));
        next();
        reader.beginArray();
        while (reader.nextElement()) {
            if (reader.peek() != JsonToken.OBJECT) {
                throw bad("a record is not a JSON object");
            }
            int from = reader.position();
            reader.skipValue();
            records.add(chain.next(reader.text(), from, reader.position()));
        }
        if (records.isEmpty()) {
            throw bad("no record");
        }
        Position reached = records.getLast().position();
        if (!reached.equals(last)) {
            throw new BrokenChainException("record " + reached.index() + " has id " + reached.id() + " of lineage " + reached.lineage()
                    + " here, but the sender's record " + last.index() + " has id " + last.id() + " of lineage " + last.lineage());
        }
        return new Message.Records(epoch, before, records, committed);
    }

    // ---- values ----

    private void next() {
        if (!reader.nextElement()) {
            throw bad("too few params");
        }
    }

    private BadMessageException bad(String what) {
        return new BadMessageException(method + ": " + what);
    }

    private void require(boolean holds, String what) {
        if (!holds) {
            throw bad(what);
        }
    }

    /** The reader, before the next param. */
    JsonReader value() {
        next();
        return reader;
    }

    String string() {
        next();
        return stringHere();
    }

    byte[] utf8() {
        next();
        require(reader.peek() == JsonToken.STRING, "string expected");
        reader.readStringSpan();
        return reader.spanUtf8();
    }

    private String stringHere() {
        require(reader.peek() == JsonToken.STRING, "string expected");
        return reader.readString();
    }

    long number() {
        next();
        return numberHere();
    }

    private long numberHere() {
        require(reader.peek() == JsonToken.NUMBER, "integer expected");
        return reader.readLong();
    }

    boolean bool() {
        next();
        require(reader.peek() == JsonToken.BOOLEAN, "boolean expected");
        return reader.readBoolean();
    }

    Position position() {
        next();
        return positionHere();
    }

    private Position positionOrNull() {
        next();
        if (reader.peek() == JsonToken.NULL) {
            reader.readNull();
            return null;
        }
        return positionHere();
    }

    private Position positionHere() {
        require(reader.peek() == JsonToken.ARRAY, "position expected");
        reader.beginArray();
        UuidAtom lineage = uuid();
        long index = number();
        UuidAtom id = uuid();
        require(!reader.nextElement() && index >= 0, "position expected");
        return new Position(lineage, index, id);
    }

    private UuidAtom uuid() {
        next();
        require(reader.peek() == JsonToken.STRING, "UUID expected");
        reader.readStringSpan();
        UuidAtom uuid = UuidAtom.parse(reader.text(), reader.spanStart(), reader.spanEnd());
        require(uuid != null, "UUID expected");
        return uuid;
    }

    Epoch epoch() {
        next();
        require(reader.peek() == JsonToken.ARRAY, "epoch expected");
        reader.beginArray();
        Epoch epoch = new Epoch(number(), new ServerId(string()));
        require(!reader.nextElement() && epoch.number() >= 0, "epoch expected");
        return epoch;
    }

    private Register register() {
        next();
        require(reader.peek() == JsonToken.ARRAY, "register expected");
        reader.beginArray();
        long version = number();
        Epoch epoch = epoch();
        TreeSet<ServerId> inSync = new TreeSet<>();
        next();
        reader.beginArray();
        while (reader.nextElement()) {
            require(inSync.size() < SERVERS_LIMIT, "more than " + SERVERS_LIMIT + " servers");
            inSync.add(new ServerId(stringHere()));
        }
        Position held = positionOrNull();
        require(!reader.nextElement() && version >= 0, "register expected");
        require(version == 0 || inSync.contains(epoch.active()), "the active server is not in sync");
        return new Register(version, epoch, inSync, held);
    }
}
