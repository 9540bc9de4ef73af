package dev.understudy.cluster.raft;

import dev.understudy.cluster.file.ClusterFile;
import dev.understudy.cluster.file.MemberLogFile;
import dev.understudy.cluster.file.StoredEntry;
import dev.understudy.net.rpc.Address;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/** A member's state in its database file, which {@link FileConversion} has opened. */
final class FileStorage implements MemberStorage {
    private final ClusterFile file;
    private final LogOutline outline = new LogOutline();
    private final RatisScratch scratch;
    private final FileLog log;
    private final FileSnapshots snapshots;

    FileStorage(MemberSettings settings, LogListener listener) throws IOException {
        this.file = settings.file();
        this.scratch = new RatisScratch(file.path(), settings.cluster());
        EntryCodec codec = new EntryCodec(new Address(settings.address()));
        this.log = new FileLog(file, codec, listener::needsCompaction);
        this.snapshots = new FileSnapshots(file, codec, scratch);
        MemberLogFile open = file.log();
        for (long index = open == null ? 0 : open.snapshot().index() + 1; open != null && index <= open.lastIndex(); index++) {
            StoredEntry entry = open.stored(index);
            outline.add(entry.members() == null ? LogEntryProto.newBuilder().setTerm(entry.term()).setIndex(index).build()
                    : LogEntryProto.parseFrom(entry.members()));
        }
        try {
            scratch.create();
        } catch (IOException e) {
            scratch.remove();
            throw e;
        }
    }

    @Override
    public LogOutline outline() {
        return outline;
    }

    @Override
    public LogStore log() {
        return log;
    }

    @Override
    public Votes votes() {
        return log;
    }

    @Override
    public Snapshots snapshots() {
        return snapshots;
    }

    @Override
    public Path ratisDirectory() {
        return scratch.directory();
    }

    @Override
    public void started() {
        snapshots.removeScratch();
    }

    @Override
    public boolean isProven() {
        return file.isProven();
    }

    @Override
    public void saveProven() {
        file.saveProven();
    }

    @Override
    public boolean isInPlace() {
        return file.isInPlace();
    }
}
