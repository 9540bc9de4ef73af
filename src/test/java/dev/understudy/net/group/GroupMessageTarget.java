package dev.understudy.net.group;

import dev.understudy.fuzz.FuzzTarget;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;

/** Reads the input as a publication, as a greeting and as the answer to one. */
public final class GroupMessageTarget implements FuzzTarget {
    private interface Decoder<T> {
        T decode(byte[] bytes) throws IOException;
    }

    @Override
    public List<byte[]> seeds() {
        Incarnation run = new Incarnation(1, 2);
        return List.of(PublicationCodec.goodbye(), PublicationCodec.encode(Lab.publication("b", 1, "a", 2)),
                new Greeting(Greeting.Purpose.QUESTION, "a", run, "a=192.0.2.1:6650,b=192.0.2.2:6650", "b").encode(),
                new GreetingAnswer("b", run, true, "refusal", "profile").encode());
    }

    @Override
    public boolean accepts(byte[] input) throws IOException {
        boolean isPublication = accepts(input, bytes -> PublicationCodec.decode(bytes, 0, bytes.length).publication(), PublicationCodec::encode);
        boolean isGreeting = accepts(input, Greeting::decode, Greeting::encode);
        return accepts(input, GreetingAnswer::decode, GreetingAnswer::encode) || isPublication || isGreeting;
    }

    private static <T> boolean accepts(byte[] input, Decoder<T> decoder, Function<T, byte[]> encoder) throws IOException {
        T message;
        try {
            message = decoder.decode(input);
        } catch (IOException refused) {
            return false;
        }
        // A publication's writer may shorten a text whose bad bytes were replaced.
        byte[] written = encoder.apply(message);
        FuzzTarget.check(Arrays.equals(written, encoder.apply(decoder.decode(written))), "a message reads back as it was written");
        return true;
    }
}
