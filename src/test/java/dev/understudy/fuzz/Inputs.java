package dev.understudy.fuzz;

import dev.understudy.store.record.AppendBuffer;
import dev.understudy.store.record.FileKind;
import dev.understudy.support.Program;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Converts between the fuzzer's inputs and what the parsers read. */
public final class Inputs {
    /** Begins a line that goes into a file without a record header, so that headers and torn records are tested too. */
    private static final byte RAW = '!';

    private Inputs() {}

    /** Single quotes stand for double ones. */
    public static byte[] json(String text) {
        return text.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
    }

    public static List<byte[]> texts(String... texts) {
        return Stream.of(texts).map(text -> text.getBytes(StandardCharsets.UTF_8)).toList();
    }

    public static List<byte[]> split(byte[] input, String separator) {
        return Stream.of(new String(input, StandardCharsets.ISO_8859_1).split(separator)).map(part -> part.getBytes(StandardCharsets.ISO_8859_1)).toList();
    }

    /** A database file with one record for each line, with valid lengths and hashes. */
    public static byte[] records(FileKind kind, byte[] input) {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        AppendBuffer record = new AppendBuffer(kind);
        for (byte[] line : split(input, "\n")) {
            if (line.length > 0 && line[0] == RAW) {
                file.write(line, 1, line.length - 1);
                file.write('\n');
            } else {
                record.truncate(0);
                record.add(line);
                file.write(record.bytes(), 0, record.length());
            }
        }
        return file.toByteArray();
    }

    /** The inputs for which {@link #records} returns a database file: without its headers, and with them. */
    public static List<byte[]> ofDatabase(Path file) throws IOException {
        String text = Files.readString(file);
        return texts(text.replaceAll("(?m)^OVSDB .*\n", ""), text.replaceAll("(?m)^", Character.toString(RAW)));
    }

    /** Unpacks an archive of src/test/resources/stored. */
    public static void unpack(String stored, Path directory) {
        Program.of("tar", "--extract", "--file=" + Path.of("src/test/resources/stored", stored).toAbsolutePath(), "--directory=" + directory).output();
    }
}
