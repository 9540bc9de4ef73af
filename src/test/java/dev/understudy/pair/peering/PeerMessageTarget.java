package dev.understudy.pair.peering;

import dev.understudy.data.json.JsonException;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.fuzz.FuzzTarget;
import dev.understudy.fuzz.Inputs;
import dev.understudy.net.wire.BadMessageException;
import dev.understudy.net.wire.JsonRpcMessage;
import dev.understudy.net.wire.JsonRpcWriter;
import dev.understudy.pair.protocol.Ancestry;
import dev.understudy.pair.protocol.Message;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.ServerId;
import dev.understudy.store.record.HashChain;
import dev.understudy.store.record.Position;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** A hello or a notification from another server. An accepted one must read back as it is written. */
public final class PeerMessageTarget implements FuzzTarget {
    @Override
    public List<byte[]> seeds() {
        Position position = new Position(UuidAtom.of(1, 2), 3, UuidAtom.of(4, 5));
        Epoch epoch = new Epoch(2, new ServerId("a"));
        Register register = new Register(1, epoch, new TreeSet<>(Set.of(epoch.active(), new ServerId("b"))), position);
        byte[] record = Inputs.json("{'_date':1}");
        Stream<Message> messages = Stream.of(new Message.Follow(epoch, 1, List.of(position), false, position, true),
                new Message.Common(epoch, 1, null, true, List.of(new Ancestry.Branch(epoch, 0, 1, Ancestry.Basis.ASSUMED))),
                new Message.Start(epoch, false, position), new Message.Copy(epoch, true), new Message.Held(epoch, position),
                new Message.Records(epoch, position, List.of(new HashChain(position).next(record, 0, record.length)), 3),
                new Message.Committed(epoch, 3, true, register), new Message.AskAgain(epoch), new Message.HandOver(epoch, register, position),
                new Message.Superseded(epoch));
        Hello hello = new Hello(Hello.PROTOCOL, epoch.active(), position.id().toString(), "key", "fingerprint", Map.of(epoch.active(), "another"),
                Map.of("db", new Hello.Described(position, "sum", "1.0.0", epoch, "active", "refusal")));
        return Stream.concat(messages.map(message -> MessageWriter.text("db", message)), Stream.of(text(hello))).toList();
    }

    @Override
    public boolean accepts(byte[] input) {
        byte[] written;
        try {
            written = rewrite(input);
        } catch (JsonException | BadMessageException | BrokenChainException refused) {
            return false;
        }
        FuzzTarget.check(Arrays.equals(written, rewrite(written)), "a message reads back as it was written");
        return true;
    }

    private static byte[] rewrite(byte[] text) {
        JsonRpcMessage message = JsonRpcMessage.parse(text);
        if (!message.hasParams()) {
            throw new BadMessageException("a reply has no parameters");
        }
        MessageReader reader = new MessageReader(message);
        return message.method().equals(PeerMethod.HELLO) ? text(Hello.read(reader.value())) : MessageWriter.text(reader.database(), reader.message());
    }

    private static byte[] text(Hello hello) {
        JsonWriter out = new JsonWriter();
        JsonRpcWriter.beginNotification(out, PeerMethod.HELLO);
        hello.write(out.beginArray());
        JsonRpcWriter.endNotification(out.endArray());
        return out.toByteArray();
    }
}
