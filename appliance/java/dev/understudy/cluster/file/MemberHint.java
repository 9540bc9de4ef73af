package dev.understudy.cluster.file;

import dev.understudy.data.json.JsonReader;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.store.disk.Disk;
import dev.understudy.store.disk.FilePaths;
import dev.understudy.store.disk.IoErrors;
import dev.understudy.store.disk.LocalDisk;
import dev.understudy.store.record.FileKind;
import dev.understudy.store.record.RecordFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A small hidden file beside a member's file, {@code .NAME.member}, that helps when that file is damaged. It says who the member is, and how far its log and
 * its term were synced: a file that has lost its end could not tell. It may be deleted at any time, so an error here only ends its use. It is written in
 * place, and synced only with a new identity; after a power cut it may say too little, and never too much. Used by one thread at a time.
 *
 * <p>The last line is the hint's own {@link Disk#birthmark}, which exposes a hint that was restored together with the file. It is {@link #UNPROVEN} while
 * the member may lack something that it has promised.
 */
public final class MemberHint implements AutoCloseable {
    private static final HexFormat HEX = HexFormat.of();
    private static final int DIGITS = 2 * Long.BYTES;
    private static final int MARK_BYTES = 2 * (DIGITS + 1);
    private static final String UNPROVEN = "unproven";
    private static final Logger LOG = LoggerFactory.getLogger("raft");

    private final Path path;
    private final Disk disk;
    /** Null while it is not being written. */
    private FileChannel channel;
    private MemberIdentity identity;
    private long index = -1;
    private long term = -1;
    /** As it was read. Empty in a hint of release 1.0.0. */
    private String birthmark = UNPROVEN;
    /** Any thread may read it. */
    private volatile boolean isProven;

    /** Reads the hint of a member's file, if there is one. */
    MemberHint(Path file, Disk disk) {
        this.path = of(file);
        this.disk = disk;
        try {
            // One that cannot be written may be out of date.
            if (Files.isWritable(path)) {
                byte[] bytes = Files.readAllBytes(path);
                String mark = new String(bytes, 0, MARK_BYTES, StandardCharsets.US_ASCII);
                index = HexFormat.fromHexDigitsToLong(mark, 0, DIGITS);
                term = HexFormat.fromHexDigitsToLong(mark, DIGITS + 1, 2 * DIGITS + 1);
                identity = MemberIdentity.parse(new JsonReader(bytes, MARK_BYTES, bytes.length));
                birthmark = new String(bytes, StandardCharsets.UTF_8).lines().skip(2).findFirst().orElse("");
            }
        } catch (IOException | RuntimeException e) {
            LOG.debug("{}: ignoring this optional file, which cannot be read: {}", path, e.toString());
        }
    }

    /** The name of the hint of a member's file. */
    public static Path of(Path file) {
        Path target = FilePaths.followLinks(file);
        return target.resolveSibling("." + target.getFileName() + ".member");
    }

    /** Whether a file that is missing, or has no readable first line, was that of a member which has not left. */
    public static boolean namesMemberOf(Path file) {
        try (RecordFile _ = RecordFile.open(file, EnumSet.allOf(FileKind.class))) {
            return false;
        } catch (OvsdbException unreadable) {
            try (MemberHint hint = new MemberHint(file, new LocalDisk())) {
                return hint.identity != null && ClusterFile.mayBeDamaged(file);
            }
        }
    }

    /** The file is no member's any more. */
    public static void remove(Path file) {
        try (MemberHint hint = new MemberHint(file, new LocalDisk())) {
            hint.delete();
        }
    }

    Path path() {
        return path;
    }

    /** Null when it is not known. */
    MemberIdentity identity() {
        return identity;
    }

    /** Whether this is the very hint that a server wrote last, so that it exposes an old copy of the file. Call before the first save. */
    boolean vouchesFor(ClusterHeader server) {
        try {
            return isOf(server) && identity.header().serverId().equals(server.serverId()) && (birthmark.isEmpty() || birthmark.equals(disk.birthmark(path)));
        } catch (IOException e) {
            LOG.debug("{}: cannot tell whether the file is a copy: {}", path, IoErrors.reason(e));
            return false;
        }
    }

    boolean isProven() {
        return isProven;
    }

    /** The member's file holds all that it has promised. The next save records that. */
    void setProven() {
        isProven = true;
        close();
    }

    /** What the hint knows of the same server; else what was given. */
    MemberIdentity identityOr(MemberIdentity known) {
        return isOf(known.header()) ? identity : known;
    }

    /** The last entry that a server is known to have synced; -1 when none is. */
    long index(ClusterHeader server) {
        return isOf(server) ? index : -1;
    }

    /** The same for its term. */
    long term(ClusterHeader server) {
        return isOf(server) ? term : -1;
    }

    /** A server that has repaired itself has a new id at the same address. The files of its earlier ids are old copies too. */
    private boolean isOf(ClusterHeader server) {
        return identity != null && Objects.equals(identity.header().clusterId(), server.clusterId())
                && (identity.header().serverId().equals(server.serverId()) || identity.header().localAddress().equals(server.localAddress()));
    }

    /** The member's file is on the disk with this identity, log and term. */
    void save(MemberIdentity member, long lastIndex, long lastTerm) {
        index = lastIndex;
        term = lastTerm;
        try {
            boolean isNews = channel == null || !member.equals(identity);
            identity = member;
            if (channel == null) {
                channel = LocalDisk.channel(path, StandardOpenOption.WRITE, StandardOpenOption.CREATE);
            }
            String mark = HEX.toHexDigits(index) + " " + HEX.toHexDigits(term) + "\n";
            String text = isNews ? mark + member.text() + "\n" + (isProven ? disk.birthmark(path) : UNPROVEN) + "\n" : mark;
            int length = channel.write(ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)), 0);
            if (isNews) {
                channel.truncate(length);
                channel.force(false);
            }
        } catch (IOException e) {
            giveUp(e);
        }
    }

    /** The log is about to lose the entries after an index. */
    void lower(long lastIndex) {
        if (identity != null && lastIndex < index) {
            save(identity, lastIndex, term);
            try {
                if (channel != null) {
                    channel.force(false);
                }
            } catch (IOException e) {
                giveUp(e);
            }
        }
    }

    private void giveUp(IOException cause) {
        LOG.debug("{}: cannot write this optional file: {}", path, IoErrors.reason(cause));
        delete();
    }

    void delete() {
        close();
        identity = null;
        try {
            Files.deleteIfExists(path);
        } catch (IOException e) {
            LOG.debug("{}: cannot remove the file: {}", path, IoErrors.reason(e));
        }
    }

    @Override
    public void close() {
        try (FileChannel _ = channel) {
            channel = null;
        } catch (IOException e) {
            LOG.debug("{}: cannot close the file: {}", path, IoErrors.reason(e));
        }
    }
}
