package dev.understudy.net.group;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * What members send each other through JGroups, as bytes: a kind, and for {@link Kind#PUBLICATION} the publication. Nothing read here is larger than
 * the limits of {@link Publication} and {@link DatabaseReport}; what is longer is left out when it is written.
 */
final class PublicationCodec {
    private static final int VERSION = 1;

    private PublicationCodec() {
    }

    /** What a message is. */
    enum Kind {
        /** What the sender tells of itself. */
        PUBLICATION,
        /** The sender leaves. */
        GOODBYE
    }

    /**
     * A message.
     *
     * @param publication {@link Publication#NONE} unless it is one
     */
    record Told(Kind kind, Publication publication) {
    }

    static byte[] goodbye() {
        return new byte[] {VERSION, (byte) Kind.GOODBYE.ordinal()};
    }

    static byte[] encode(Publication publication) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeByte(VERSION);
            out.writeByte(Kind.PUBLICATION.ordinal());
            List<String> remotes = publication.remotes().subList(0, Math.min(publication.remotes().size(), Publication.REMOTES_LIMIT));
            out.writeByte(remotes.size());
            for (String remote : remotes) {
                write(out, remote);
            }
            write(out, publication.failover());
            int count = Math.min(publication.databases().size(), Publication.DATABASES_LIMIT);
            out.writeByte(count);
            for (DatabaseReport report : publication.databases().subList(0, count)) {
                write(out, report);
            }
            // Version 1.0.0 skips the authentication of a member that sends false.
            out.writeBoolean(true);
            for (DatabaseReport report : publication.databases().subList(0, count)) {
                write(out, report.source());
                out.writeBoolean(report.isFit());
            }
        } catch (IOException impossible) {
            throw new AssertionError(impossible);
        }
        return bytes.toByteArray();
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

    /** @throws IOException when the bytes are something else */
    static Told decode(byte[] bytes, int offset, int length) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes, offset, length));
        int version = in.readUnsignedByte();
        if (version != VERSION) {
            throw new IOException("the message has version " + version + ", but this server supports only version " + VERSION);
        }
        Kind kind = constant(Kind.values(), in);
        return new Told(kind, switch (kind) {
            case PUBLICATION -> publication(in);
            case GOODBYE -> Publication.NONE;
        });
    }

    private static Publication publication(DataInputStream in) throws IOException {
        List<String> remotes = new ArrayList<>();
        for (int left = count(in, Publication.REMOTES_LIMIT); left > 0; left--) {
            remotes.add(text(in));
        }
        String failover = text(in);
        List<DatabaseReport> databases = new ArrayList<>();
        for (int left = count(in, Publication.DATABASES_LIMIT); left > 0; left--) {
            databases.add(report(in));
        }
        in.readBoolean();
        for (int i = 0; i < databases.size(); i++) {
            databases.set(i, databases.get(i).with(text(in), in.readBoolean()));
        }
        return new Publication(remotes, failover, databases);
    }

    /** Reads all but the source and the fitness, which follow at the end of the message. */
    private static DatabaseReport report(DataInputStream in) throws IOException {
        return new DatabaseReport(text(in), constant(DatabaseReport.Role.values(), in), text(in), in.readLong(), text(in), in.readLong(),
                in.readLong(), in.readBoolean(), text(in), constant(Health.values(), in), text(in), in.readLong(), text(in), "", false);
    }

    private static int count(DataInputStream in, int limit) throws IOException {
        int count = in.readUnsignedByte();
        if (count > limit) {
            throw new IOException("the message has " + count + " entries, but the limit is " + limit);
        }
        return count;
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
        byte[] bytes = in.readNBytes(length);
        if (bytes.length < length) {
            throw new IOException("the message is truncated");
        }
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
