package dev.understudy.cluster.raft;

import dev.understudy.cluster.file.LogMark;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.fuzz.FuzzTarget;
import java.io.IOException;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;

/** The envelope of a request between members, and the challenge that may answer it. */
public final class EnvelopeTarget implements FuzzTarget {
    @Override
    public List<byte[]> seeds() throws IOException {
        return List.of(seal(new Envelope("a", "tcp:192.0.2.1:6643", 1, 2, new Envelope.Subject("b", 3, new LogMark(3, 4, 5, UuidAtom.of(6, 7))))),
                seal(new Envelope("", "", 1, 0, new Envelope.Subject("", Envelope.ANY_TERM, null))));
    }

    @Override
    public boolean accepts(byte[] input) throws IOException {
        Envelope envelope;
        try {
            envelope = Envelope.ticketIn(input).isPresent() ? Envelope.of(input) : null;
        } catch (IOException refused) {
            return false;
        }
        FuzzTarget.check(envelope == null || envelope.equals(Envelope.of(seal(envelope))), "an envelope reads back as it was written");
        return envelope != null;
    }

    private static byte[] seal(Envelope envelope) throws IOException {
        return envelope.seal(RaftRpcReplyProto.getDefaultInstance());
    }
}
