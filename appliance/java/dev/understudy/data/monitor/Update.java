package dev.understudy.data.monitor;

import dev.understudy.data.value.UuidAtom;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/**
 * What a client is told about a range of transactions. Monitors share updates and their pieces, so neither may be changed.
 *
 * @param pieces together the JSON text of the &lt;table-updates&gt; or &lt;table-updates2&gt;
 * @param lastId the transaction id from which a client that has this update may continue
 */
public record Update(List<byte[]> pieces, UuidAtom lastId) {
    private static final List<byte[]> NOTHING = List.of("{}".getBytes(StandardCharsets.US_ASCII));

    /** An update about no row. */
    static Update nothing(UuidAtom lastId) {
        return new Update(NOTHING, lastId);
    }

    /** The length of the text. */
    public long sizeBytes() {
        long bytes = 0;
        for (byte[] piece : pieces) {
            bytes += piece.length;
        }
        return bytes;
    }

    /** The text between two others, as the pieces of one message. */
    public ByteBuffer[] between(ByteBuffer opening, ByteBuffer closing) {
        ByteBuffer[] message = new ByteBuffer[pieces.size() + 2];
        Arrays.setAll(message, i -> i == 0 ? opening : i > pieces.size() ? closing : ByteBuffer.wrap(pieces.get(i - 1)));
        return message;
    }
}
