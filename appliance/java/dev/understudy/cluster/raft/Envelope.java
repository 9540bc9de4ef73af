package dev.understudy.cluster.raft;

import dev.understudy.cluster.file.LogMark;
import dev.understudy.data.value.UuidAtom;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.OptionalLong;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.WireFormat;

/**
 * What each request states beyond Ratis' own header, which names the cluster. It travels as a protobuf field in front of the request, which Ratis skips.
 * A later release may append to it.
 *
 * @param sender the sender's id; empty for a server that does not act as a member
 * @param address where the sender listens
 * @param run differs with each start of the sender
 * @param ticket what the recipient's {@link MessageGate} has given that run
 */
record Envelope(String sender, String address, long run, long ticket, Subject subject) {

    /** The term of a request that is valid in any. */
    static final long ANY_TERM = Long.MAX_VALUE;

    private static final int FIELD = 2_000;

    /**
     * The part that differs from request to request.
     *
     * @param recipient empty for any server at the address
     * @param mark the entry of the sender's log that the request builds on; or null
     */
    record Subject(String recipient, long term, LogMark mark) {}

    byte[] seal(MessageLite request) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeUTF(sender);
        out.writeUTF(address);
        out.writeLong(run);
        out.writeLong(ticket);
        out.writeUTF(subject.recipient);
        out.writeLong(subject.term);
        LogMark mark = subject.mark;
        out.writeBoolean(mark != null);
        if (mark != null) {
            for (long number : new long[] {mark.term(), mark.index(), mark.transactions(), mark.id().high(), mark.id().low()}) {
                out.writeLong(number);
            }
        }
        return prepend(bytes.toByteArray(), request);
    }

    /** Refuses a request that has none, since nothing shows that it is not stale. */
    static Envelope of(byte[] request) throws IOException {
        DataInputStream in = field(request);
        if (in == null) {
            throw new IOException("the request does not state its sender's run and term");
        }
        return new Envelope(in.readUTF(), in.readUTF(), in.readLong(), in.readLong(), new Subject(in.readUTF(), in.readLong(),
                in.readBoolean() ? new LogMark(in.readLong(), in.readLong(), in.readLong(), UuidAtom.of(in.readLong(), in.readLong())) : null));
    }

    /** The answer that has the sender repeat its request with another ticket. */
    static byte[] challenge(long ticket) throws IOException {
        return prepend(ByteBuffer.allocate(Long.BYTES).putLong(ticket).array(), RaftRpcReplyProto.getDefaultInstance());
    }

    /** Empty unless the answer is a {@link #challenge}. */
    static OptionalLong ticketIn(byte[] answer) throws IOException {
        DataInputStream in = field(answer);
        return in == null ? OptionalLong.empty() : OptionalLong.of(in.readLong());
    }

    private static byte[] prepend(byte[] field, MessageLite message) throws IOException {
        byte[] all = new byte[CodedOutputStream.computeByteArraySize(FIELD, field) + message.getSerializedSize()];
        CodedOutputStream out = CodedOutputStream.newInstance(all);
        out.writeByteArray(FIELD, field);
        message.writeTo(out);
        return all;
    }

    private static DataInputStream field(byte[] message) throws IOException {
        CodedInputStream in = CodedInputStream.newInstance(message);
        return WireFormat.getTagFieldNumber(in.readTag()) == FIELD ? new DataInputStream(new ByteArrayInputStream(in.readByteArray())) : null;
    }
}
