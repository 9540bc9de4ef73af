package dev.understudy.net.group;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/**
 * What a member says first on a connection that it made.
 *
 * @param purpose what the connection is for
 * @param name its own name
 * @param incarnation which run of it this is
 * @param members its list of members, as text
 * @param subject for {@link Purpose#QUESTION} the member that it asks about; for {@link Purpose#PROBE} its own name if it is leaving,
 *        {@link #PROFILE} or {@link #PUBLICATION}; else empty
 */
record Greeting(Purpose purpose, String name, Incarnation incarnation, String members, String subject) {
    /** No greeting is longer. */
    static final int LIMIT_BYTES = 8_192;
    /** The subject of a probe that requests the member's profile. */
    static final String PROFILE = "?";
    /** The subject of a probe that requests the member's latest publication. */
    static final String PUBLICATION = "!";

    /** The first bytes, with the version of all that is said here. */
    private static final int MAGIC = 0x55_53_47_31;

    /** What a connection is for. */
    enum Purpose {
        /** Messages of JGroups, until it is closed. */
        CHANNEL,
        /** To hear whether the other process lives: the answer is all. */
        PROBE,
        /** To hear whether the other reaches a third member: the answer is all. */
        QUESTION
    }

    /** The same for another purpose. */
    Greeting with(Purpose other, String otherSubject) {
        return new Greeting(other, name, incarnation, members, otherSubject);
    }

    /** Whether the member is leaving. */
    boolean isGoodbye() {
        return purpose == Purpose.PROBE && subject.equals(name);
    }

    byte[] encode() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeInt(MAGIC);
            out.writeByte(purpose.ordinal());
            out.writeUTF(name);
            out.writeLong(incarnation.high());
            out.writeLong(incarnation.low());
            out.writeUTF(members);
            out.writeUTF(subject);
        } catch (IOException impossible) {
            throw new AssertionError(impossible);
        }
        return bytes.toByteArray();
    }

    static Greeting decode(byte[] bytes) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
        if (in.readInt() != MAGIC) {
            throw new IOException("uses an incompatible version of the group protocol");
        }
        int purpose = in.readUnsignedByte();
        if (purpose >= Purpose.values().length) {
            throw new IOException("sent an unknown request type " + purpose);
        }
        return new Greeting(Purpose.values()[purpose], in.readUTF(), new Incarnation(in.readLong(), in.readLong()), in.readUTF(),
                in.readUTF());
    }
}
