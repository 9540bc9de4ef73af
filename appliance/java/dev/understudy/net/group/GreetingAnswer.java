package dev.understudy.net.group;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/**
 * What a member says to a {@link Greeting}.
 *
 * @param name its own name
 * @param incarnation which run of it this is
 * @param isSuspected what it says to a question: whether it cannot reach the member asked about
 * @param refusal why it will have nothing to do with the other, or empty
 * @param content its profile or its publication, if the greeting's subject requested one; else empty
 */
record GreetingAnswer(String name, Incarnation incarnation, boolean isSuspected, String refusal, String content) {
    /** No answer is longer. */
    static final int LIMIT_BYTES = 60_000;

    boolean isRefusal() {
        return !refusal.isEmpty();
    }

    byte[] encode() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeUTF(name);
            out.writeLong(incarnation.high());
            out.writeLong(incarnation.low());
            out.writeBoolean(isSuspected);
            out.writeUTF(refusal);
            out.writeUTF(content);
        } catch (IOException impossible) {
            throw new AssertionError(impossible);
        }
        return bytes.toByteArray();
    }

    static GreetingAnswer decode(byte[] bytes) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
        return new GreetingAnswer(in.readUTF(), new Incarnation(in.readLong(), in.readLong()), in.readBoolean(), in.readUTF(),
                in.available() > 0 ? in.readUTF() : "");
    }
}
