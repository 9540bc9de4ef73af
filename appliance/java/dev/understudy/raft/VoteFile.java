package dev.understudy.raft;

import dev.understudy.value.UuidAtom;
import java.io.IOException;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Properties;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.storage.RaftStorageMetadata;

/**
 * The term that a member has come to, and for whom it has voted in it. The file is overwritten in place with one sector, which a disk writes whole or not at
 * all. So an election waits for one short sync, and a vote needs no free space. Any thread may call.
 */
final class VoteFile {
    /** More than any vote takes, also with the comments that Ratis writes. Empty lines fill the rest. */
    private static final int LENGTH_BYTES = 128;

    private final Path file;
    /** Null until the file is read. */
    private RaftStorageMetadata vote;
    private long savedAtMs;

    /** @param directory that of the member's cluster */
    VoteFile(Path directory) {
        this.file = directory.resolve("current").resolve("raft-meta");
    }

    Path path() {
        return file;
    }

    /** What the file says; null when it is damaged. */
    RaftStorageMetadata read() throws IOException {
        String text = Files.readString(file, StandardCharsets.ISO_8859_1);
        Properties state = new Properties();
        state.load(new StringReader(text));
        String term = state.getProperty("term", "");
        String member = state.getProperty("votedFor", "?");
        return text.endsWith("\n") && term.matches("\\d{1,18}") && (member.isEmpty() || UuidAtom.parse(member) != null)
                ? RaftStorageMetadata.valueOf(Long.parseLong(term), RaftPeerId.valueOf(member)) : null;
    }

    /** Null when it is for nobody. */
    static UuidAtom member(RaftStorageMetadata vote) {
        return UuidAtom.parse(vote.getVotedFor().toString());
    }

    /** What was saved last. */
    synchronized RaftStorageMetadata get() throws IOException {
        vote = vote == null ? read() : vote;
        if (vote == null) {
            throw MemberFiles.damage(file, "is damaged");
        }
        return vote;
    }

    /** When that was, in ms since 1970; 0 when it was before this member's start. */
    synchronized long savedAtMs() {
        return savedAtMs;
    }

    static String text(RaftStorageMetadata vote) {
        String text = "term=" + vote.getTerm() + "\nvotedFor=" + vote.getVotedFor() + "\n";
        return text + "\n".repeat(LENGTH_BYTES - text.length());
    }

    synchronized void save(RaftStorageMetadata next) throws IOException {
        if (!next.equals(vote)) {
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                if (channel.write(ByteBuffer.wrap(text(next).getBytes(StandardCharsets.ISO_8859_1))) < LENGTH_BYTES) {
                    throw new IOException(file + ": was written in part");
                }
                channel.force(false);
            }
            vote = next;
            savedAtMs = System.currentTimeMillis();
        }
    }
}
