package dev.understudy.net.group;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * The group's messages as bytes. Nothing read here is larger than the limits of {@link Publication} and {@link DatabaseReport}; what is longer is left out
 * when it is written. A later release may append to a message.
 */
final class GroupCodec {
    private GroupCodec() {}

    private interface Writer {
        void write(DataOutputStream out) throws IOException;
    }

    private interface Reader<T> {
        T read(DataInputStream in) throws IOException;
    }

    static byte[] encode(Greeting greeting) {
        return encode(out -> {
            write(out, greeting.name());
            out.writeLong(greeting.run());
            write(out, greeting.members(), MemberAddress.MEMBERS_LIMIT);
            write(out, greeting.recipient());
        });
    }

    static Greeting greeting(byte[] bytes) throws IOException {
        return decode(bytes, in -> new Greeting(text(in), in.readLong(), list(in, MemberAddress.MEMBERS_LIMIT, GroupCodec::text), text(in)));
    }

    static byte[] encode(Heartbeat heartbeat) {
        Publication publication = heartbeat.publication();
        List<DatabaseReport> reports = publication.databases().stream().limit(Publication.DATABASES_LIMIT).toList();
        return encode(out -> {
            out.writeLong(heartbeat.run());
            write(out, publication.remotes(), Publication.REMOTES_LIMIT);
            write(out, publication.failover());
            out.writeByte(reports.size());
            for (DatabaseReport report : reports) {
                write(out, report);
            }
            write(out, heartbeat.missed().stream().sorted().toList(), MemberAddress.MEMBERS_LIMIT);
            out.writeBoolean(heartbeat.isLeaving());
        });
    }

    static Heartbeat heartbeat(byte[] bytes) throws IOException {
        return decode(bytes, in -> new Heartbeat(in.readLong(),
                new Publication(list(in, Publication.REMOTES_LIMIT, GroupCodec::text), text(in), list(in, Publication.DATABASES_LIMIT, GroupCodec::report)),
                Set.copyOf(list(in, MemberAddress.MEMBERS_LIMIT, GroupCodec::text)), in.readBoolean()));
    }

    private static byte[] encode(Writer writer) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            writer.write(new DataOutputStream(bytes));
        } catch (IOException impossible) {
            throw new AssertionError(impossible);
        }
        return bytes.toByteArray();
    }

    private static <T> T decode(byte[] bytes, Reader<T> reader) throws ProtocolException {
        try {
            return reader.read(new DataInputStream(new ByteArrayInputStream(bytes)));
        } catch (IOException e) {
            throw new ProtocolException((e instanceof EOFException ? "the message is truncated" : e.getMessage()) + "; run the same release on all members");
        }
    }

    private static void write(DataOutputStream out, List<String> texts, int limit) throws IOException {
        int count = Math.min(texts.size(), limit);
        out.writeByte(count);
        for (String text : texts.subList(0, count)) {
            write(out, text);
        }
    }

    private static void write(DataOutputStream out, DatabaseReport report) throws IOException {
        write(out, report.database());
        out.writeByte(report.role().ordinal());
        write(out, report.lineage());
        out.writeLong(report.epoch());
        write(out, report.active());
        out.writeLong(report.durable());
        out.writeLong(report.released());
        out.writeBoolean(report.isInSync());
        write(out, report.policy());
        out.writeByte(report.health().ordinal());
        write(out, report.state());
        out.writeLong(report.sinceMs());
        write(out, report.reason());
        write(out, report.source());
        out.writeBoolean(report.isFit());
    }

    private static void write(DataOutputStream out, String text) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        int length = Math.min(bytes.length, DatabaseReport.TEXT_LIMIT_BYTES);
        while (length < bytes.length && length > 0 && (bytes[length] & 0xc0) == 0x80) {
            length--;
        }
        out.writeShort(length);
        out.write(bytes, 0, length);
    }

    private static DatabaseReport report(DataInputStream in) throws IOException {
        return new DatabaseReport(text(in), constant(DatabaseReport.Role.values(), in), text(in), in.readLong(), text(in), in.readLong(),
                in.readLong(), in.readBoolean(), text(in), constant(Health.values(), in), text(in), in.readLong(), text(in), text(in), in.readBoolean());
    }

    private static <T> List<T> list(DataInputStream in, int limit, Reader<T> element) throws IOException {
        int count = in.readUnsignedByte();
        if (count > limit) {
            throw new IOException("the message has " + count + " entries, but the limit is " + limit);
        }
        List<T> list = new ArrayList<>();
        while (list.size() < count) {
            list.add(element.read(in));
        }
        return list;
    }

    private static <T> T constant(T[] constants, DataInputStream in) throws IOException {
        int ordinal = in.readUnsignedByte();
        if (ordinal >= constants.length) {
            throw new IOException("the message contains the unknown type code " + ordinal);
        }
        return constants[ordinal];
    }

    private static String text(DataInputStream in) throws IOException {
        int length = in.readUnsignedShort();
        if (length > DatabaseReport.TEXT_LIMIT_BYTES) {
            throw new IOException("a string of " + length + " bytes in the message is too long");
        }
        byte[] bytes = new byte[length];
        in.readFully(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
