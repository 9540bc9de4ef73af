package dev.understudy.serve.verify;

import dev.understudy.data.json.JsonException;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.fuzz.FuzzTarget;
import java.util.List;
import java.util.Map;

/** The questions and answers by which servers compare their contents. */
public final class DigestMessageTarget implements FuzzTarget {
    @Override
    public List<byte[]> seeds() {
        LiveDigest.Mark mark = new LiveDigest.Mark(UuidAtom.of(1, 2), -3);
        return List.of(DigestMessage.NOT_READY.encode(), DigestMessage.question(mark, true, List.of(1L, 2L)).encode(),
                new DigestMessage(mark, false, List.of(), 4L, List.of(5L), Map.of("row", 6L), true).withDataLimit(7).encode());
    }

    @Override
    public boolean accepts(byte[] input) {
        DigestMessage message;
        try {
            message = DigestMessage.decode(input);
        } catch (JsonException refused) {
            return false;
        }
        FuzzTarget.check(message.equals(DigestMessage.decode(message.encode())), "a message reads back as it was written");
        return true;
    }
}
