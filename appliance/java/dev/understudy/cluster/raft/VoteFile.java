package dev.understudy.cluster.raft;

import dev.understudy.store.disk.DamagedFileException;
import dev.understudy.store.disk.LocalDisk;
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
 * all. So an election waits for one short sync, and a vote needs no free space. Thread-safe; only a save waits for the disk.
 */
final class VoteFile implements Votes {
    /** One sector: more than any vote takes, also with the comments that Ratis writes. Empty lines fill the rest. */
    private static final int LENGTH_BYTES = 512;

    private final Path file;
    private final LogKind kind;
    /** Null until the file is read. */
    private volatile RaftStorageMetadata vote;
    private volatile long savedAtMs;

    /** @param directory that of the member's cluster */
    VoteFile(Path directory, LogKind kind) {
        this.kind = kind;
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
        return text.endsWith("\n") && term.matches("\\d{1,18}") && (member.isEmpty() || kind.isMemberId(member))
                ? RaftStorageMetadata.valueOf(Long.parseLong(term), RaftPeerId.valueOf(member)) : null;
    }

    /** Null when it is for nobody. */
    static String member(RaftStorageMetadata vote) {
        String id = vote.getVotedFor().toString();
        return id.isEmpty() ? null : id;
    }

    @Override
    public RaftStorageMetadata get() throws IOException {
        if (vote == null) {
            vote = read();
        }
        if (vote == null) {
            throw new DamagedFileException(file, "is damaged");
        }
        return vote;
    }

    @Override
    public long savedAtMs() {
        return savedAtMs;
    }

    static String text(RaftStorageMetadata vote) {
        String text = "term=" + vote.getTerm() + "\nvotedFor=" + vote.getVotedFor() + "\n";
        return text + "\n".repeat(LENGTH_BYTES - text.length());
    }

    @Override
    public synchronized void save(RaftStorageMetadata next) throws IOException {
        if (vote == null || !next.equals(vote) && next.getTerm() >= vote.getTerm()) {
            try (FileChannel channel = LocalDisk.channel(file, StandardOpenOption.WRITE)) {
                if (channel.write(ByteBuffer.wrap(text(next).getBytes(StandardCharsets.ISO_8859_1))) < LENGTH_BYTES) {
                    throw new IOException(file + ": cannot save this server's vote: incomplete write; check the disk");
                }
                channel.force(false);
            }
            vote = next;
            savedAtMs = System.currentTimeMillis();
        }
    }
}
