package dev.understudy.cluster.raft;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;

/** The bytes of a file of the log, as Ratis has them: a header, then entries, then perhaps zeros. An entry is a length, its text, and the checksum of both. */
final class LogFormat {
    private static final byte[] HEADER = "RaftLog1".getBytes(StandardCharsets.US_ASCII);
    static final int HEADER_BYTES = HEADER.length;
    private static final int CHECKSUM_BYTES = 4;

    /**
     * An entry that is whole.
     *
     * @param end the offset behind it
     */
    record Found(LogEntryProto entry, int end) {}

    private LogFormat() {}

    static ByteBuffer header() {
        return ByteBuffer.wrap(HEADER).asReadOnlyBuffer();
    }

    static ByteBuffer write(LogEntryProto entry) throws IOException {
        int checked = CodedOutputStream.computeMessageSizeNoTag(entry);
        byte[] text = new byte[checked + CHECKSUM_BYTES];
        CodedOutputStream.newInstance(text).writeMessageNoTag(entry);
        return ByteBuffer.wrap(text).putInt(checked, checksum(text, 0, checked));
    }

    /**
     * Reads the entries of a file for as long as they are whole and follow each other.
     *
     * @param first the index of the first one
     * @return the offset behind the last one; 0 when the file does not even begin as it should
     */
    static int readAll(byte[] text, long first, Consumer<Found> reader) {
        if (text.length < HEADER_BYTES || !Arrays.equals(text, 0, HEADER_BYTES, HEADER, 0, HEADER_BYTES)) {
            return 0;
        }
        int end = HEADER_BYTES;
        for (long index = first; true; index++) {
            Found found = read(text, end);
            if (found == null || found.entry().getIndex() != index) {
                return end;
            }
            reader.accept(found);
            end = found.end();
        }
    }

    /** The entry at an offset; null when there is none, or it is damaged. */
    static Found read(byte[] text, int offset) {
        try {
            CodedInputStream in = CodedInputStream.newInstance(text, offset, text.length - offset);
            int length = in.readRawVarint32();
            int begin = offset + in.getTotalBytesRead();
            if (length <= 0 || length > text.length - begin - CHECKSUM_BYTES
                    || checksum(text, offset, begin + length) != ByteBuffer.wrap(text).getInt(begin + length)) {
                return null;
            }
            return new Found(LogEntryProto.parser().parseFrom(text, begin, length), begin + length + CHECKSUM_BYTES);
        } catch (IOException damaged) {
            return null;
        }
    }

    private static int checksum(byte[] text, int from, int to) {
        CRC32C checksum = new CRC32C();
        checksum.update(text, from, to - from);
        return (int) checksum.getValue();
    }
}
