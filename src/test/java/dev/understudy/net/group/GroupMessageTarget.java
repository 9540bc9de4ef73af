package dev.understudy.net.group;

import dev.understudy.fuzz.FuzzTarget;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/** Reads the input as a heartbeat and as a greeting. */
public final class GroupMessageTarget implements FuzzTarget {
    private interface Decoder<T> {
        T decode(byte[] bytes) throws IOException;
    }

    @Override
    public List<byte[]> seeds() {
        return List.of(GroupCodec.encode(new Heartbeat(1, Lab.publication("b", 1, "a", 2), Set.of("c"), false)),
                GroupCodec.encode(new Greeting("a", 2, List.of("a=192.0.2.1:6650", "b=192.0.2.2:6650"), "b")));
    }

    @Override
    public boolean accepts(byte[] input) throws IOException {
        boolean isHeartbeat = accepts(input, GroupCodec::heartbeat, GroupCodec::encode);
        return accepts(input, GroupCodec::greeting, GroupCodec::encode) || isHeartbeat;
    }

    private static <T> boolean accepts(byte[] input, Decoder<T> decoder, Function<T, byte[]> encoder) throws IOException {
        T message;
        try {
            message = decoder.decode(input);
        } catch (IOException refused) {
            return false;
        }
        // The writer may shorten a text whose bad bytes were replaced.
        byte[] written = encoder.apply(message);
        FuzzTarget.check(Arrays.equals(written, encoder.apply(decoder.decode(written))), "a message reads back as it was written");
        return true;
    }
}
