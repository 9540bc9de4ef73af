package dev.understudy.pair.vote;

import dev.understudy.data.value.UuidAtom;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.ServerId;
import dev.understudy.store.record.Position;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * How registers and questions about them are written: numbers with the highest byte first, texts as UTF-8 behind their length in two bytes, lists
 * behind their length in two bytes. Everything begins with the version of this form, so that a later server can tell.
 */
final class RegisterCodec {
    /** The only version of the form so far. */
    static final int VERSION = 1;

    static final int NAME_LIMIT_BYTES = 1_024;
    static final int DATABASES_LIMIT = 1_024;
    static final int SERVERS_LIMIT = 256;

    private static final int ASK = 1;
    private static final int PROPOSE = 2;

    private RegisterCodec() {}

    /** Writes to memory, where nothing fails. */
    private interface Writing {
        void to(DataOutputStream out) throws IOException;
    }

    private interface Reading<T> {
        T from(DataInputStream in) throws IOException;
    }

    static byte[] encode(RegisterCommand command) {
        return written(out -> {
            switch (command) {
                case RegisterCommand.Ask(List<String> databases) -> {
                    out.writeByte(ASK);
                    out.writeShort(databases.size());
                    for (String database : databases) {
                        writeText(out, database);
                    }
                }
                case RegisterCommand.Propose(String database, Register next) -> {
                    out.writeByte(PROPOSE);
                    writeText(out, database);
                    writeRegister(out, next);
                }
            }
        });
    }

    /** @throws IOException when this is no command */
    static RegisterCommand command(byte[] bytes) throws IOException {
        return read(bytes, in -> switch (in.readUnsignedByte()) {
            case ASK -> {
                int count = count(in, DATABASES_LIMIT);
                List<String> databases = new ArrayList<>(count);
                for (int i = 0; i < count; i++) {
                    databases.add(readText(in));
                }
                yield new RegisterCommand.Ask(databases);
            }
            case PROPOSE -> new RegisterCommand.Propose(readText(in), readRegister(in));
            default -> throw new IOException("unknown type of failover register command");
        });
    }

    static byte[] encode(Map<String, Register> registers) {
        return written(out -> {
            out.writeShort(registers.size());
            for (Map.Entry<String, Register> entry : registers.entrySet()) {
                writeText(out, entry.getKey());
                writeRegister(out, entry.getValue());
            }
        });
    }

    /** @throws IOException when these are no registers */
    static TreeMap<String, Register> registers(byte[] bytes) throws IOException {
        return read(bytes, in -> {
            TreeMap<String, Register> registers = new TreeMap<>();
            for (int left = count(in, DATABASES_LIMIT); left > 0; left--) {
                registers.put(readText(in), readRegister(in));
            }
            return registers;
        });
    }

    private static byte[] written(Writing writing) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeByte(VERSION);
            writing.to(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    private static <T> T read(byte[] bytes, Reading<T> reading) throws IOException {
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
            int version = in.readUnsignedByte();
            if (version != VERSION) {
                throw new IOException("unsupported version " + version + " of the failover register format");
            }
            T value = reading.from(in);
            if (in.read() >= 0) {
                throw new IOException("trailing bytes after a failover register value");
            }
            return value;
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static void writeRegister(DataOutputStream out, Register register) throws IOException {
        out.writeLong(register.version());
        out.writeLong(register.epoch().number());
        writeText(out, register.epoch().active().name());
        out.writeShort(register.inSync().size());
        for (ServerId server : register.inSync()) {
            writeText(out, server.name());
        }
        out.writeBoolean(register.held() != null);
        if (register.held() != null) {
            writeUuid(out, register.held().lineage());
            out.writeLong(register.held().index());
            writeUuid(out, register.held().id());
        }
    }

    private static void writeUuid(DataOutputStream out, UuidAtom uuid) throws IOException {
        out.writeLong(uuid.high());
        out.writeLong(uuid.low());
    }

    private static UuidAtom readUuid(DataInputStream in) throws IOException {
        return UuidAtom.of(in.readLong(), in.readLong());
    }

    private static Register readRegister(DataInputStream in) throws IOException {
        long version = in.readLong();
        Epoch epoch = new Epoch(in.readLong(), new ServerId(readText(in)));
        TreeSet<ServerId> inSync = new TreeSet<>();
        for (int left = count(in, SERVERS_LIMIT); left > 0; left--) {
            inSync.add(new ServerId(readText(in)));
        }
        Position held = in.readBoolean() ? new Position(readUuid(in), in.readLong(), readUuid(in)) : null;
        return new Register(version, epoch, inSync, held);
    }

    private static int count(DataInputStream in, int limit) throws IOException {
        int count = in.readUnsignedShort();
        if (count > limit) {
            throw new IOException("a count of " + count + " in failover register data exceeds the limit of " + limit);
        }
        return count;
    }

    private static void writeText(DataOutputStream out, String text) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        if (bytes.length > NAME_LIMIT_BYTES) {
            throw new IllegalArgumentException("a name of " + bytes.length + " bytes is too long");
        }
        out.writeShort(bytes.length);
        out.write(bytes);
    }

    private static String readText(DataInputStream in) throws IOException {
        byte[] bytes = new byte[count(in, NAME_LIMIT_BYTES)];
        in.readFully(bytes);
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        } catch (CharacterCodingException e) {
            throw new IOException("a name in failover register data is not valid UTF-8", e);
        }
    }
}
