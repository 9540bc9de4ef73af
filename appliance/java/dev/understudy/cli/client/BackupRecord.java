package dev.understudy.cli.client;

import dev.understudy.cli.FatalException;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.json.PartwiseText;
import dev.understudy.net.client.SystemError;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * The text of a record of a database file (ovsdb(5)) while it is made. The record begins with the length and the hash of its text: so a long one is kept in a
 * file without a name until it is complete.
 */
final class BackupRecord implements AutoCloseable {
    /** How much is held in memory. */
    private static final int PART_BYTES = 4 << 20;
    private static final Path OUTPUT = Path.of("/proc/self/fd/1");

    private final PartwiseText text = new PartwiseText(PART_BYTES, this::keep);
    private final MessageDigest digest;
    private FileChannel file;
    /** What is not in the file, once the text is complete. */
    private byte[] rest = new byte[0];
    private long bytes;

    BackupRecord() {
        try {
            digest = MessageDigest.getInstance("SHA-1");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Where the text is written; {@link #mayPart} has to be called now and then. */
    JsonWriter writer() {
        return text.writer();
    }

    /** Moves the text to the file if it has become long. */
    void mayPart() {
        text.mayPart();
    }

    private void keep(byte[] part, int from, int to) {
        digest.update(part, from, to - from);
        bytes += to - from;
        if (to < PART_BYTES) {
            rest = Arrays.copyOfRange(part, from, to);
            return;
        }
        try {
            if (file == null) {
                file = open();
            }
            for (ByteBuffer left = ByteBuffer.wrap(part, from, to - from); left.hasRemaining();) {
                file.write(left);
            }
        } catch (IOException e) {
            throw new FatalException("cannot write the backup's temporary file (" + SystemError.text(e)
                    + "); check the free space in the output file's directory and in TMPDIR");
        }
    }

    /** A file beside the one that standard output is, as there is room for it, or else where temporary files are; its name is gone at once. */
    private static FileChannel open() throws IOException {
        Path name;
        try {
            name = Files.isRegularFile(OUTPUT) ? Files.createTempFile(OUTPUT.toRealPath().getParent(), "ovsdb-client", ".tmp") : null;
        } catch (IOException readOnly) {
            name = null;
        }
        if (name == null) {
            name = Files.createTempFile("ovsdb-client", ".tmp");
        }
        return FileChannel.open(name, StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE);
    }

    /** Ends the text and prints the record. */
    void print(StandardOutput out) {
        text.writer().put('\n');
        text.part();
        out.text("OVSDB JSON " + bytes + " " + HexFormat.of().formatHex(digest.digest())).line();
        if (file != null) {
            printFile(out);
        }
        out.bytes(rest);
    }

    private void printFile(StandardOutput out) {
        ByteBuffer part = ByteBuffer.allocate(1 << 20);
        try {
            file.position(0);
            while (file.read(part.clear()) > 0) {
                out.bytes(part.array(), 0, part.position());
            }
        } catch (IOException e) {
            throw new FatalException("cannot read the backup's temporary file (" + SystemError.text(e)
                    + "), so the output is incomplete; check the disks for errors (dmesg), then repeat the backup");
        }
    }

    @Override
    public void close() {
        try {
            if (file != null) {
                file.close();
            }
        } catch (IOException e) {
            ClientProgram.LOG.warn("cannot close the backup's temporary file ({}); the backup is not affected", SystemError.text(e));
        }
    }
}
