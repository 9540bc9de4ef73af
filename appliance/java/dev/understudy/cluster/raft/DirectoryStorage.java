package dev.understudy.cluster.raft;

import dev.understudy.store.disk.FileIdentity;
import dev.understudy.store.disk.PrivateDirectory;
import java.io.IOException;
import java.nio.file.Path;

/** A member's state in a directory, laid out as Ratis does it. */
final class DirectoryStorage implements MemberStorage {
    private final Path directory;
    private final LogOutline outline = new LogOutline();
    private final DirectoryProof proof;
    private final LogFiles log;
    private final VoteFile votes;
    private final SnapshotStore snapshots;
    /** Stands for the whole directory: it is the one file there that is never replaced. */
    private final FileIdentity mark;

    DirectoryStorage(MemberSettings settings) throws IOException {
        this.directory = settings.directory();
        PrivateDirectory.make(directory);
        this.proof = new DirectoryProof(settings);
        this.log = MemberFiles.open(settings.groupDirectory(), settings, outline);
        proof.opened();
        this.votes = new VoteFile(settings.groupDirectory(), settings.kind());
        this.snapshots = new SnapshotStore(settings.groupDirectory());
        this.mark = FileIdentity.of(settings.groupDirectory().resolve(SyncedMark.FILE));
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
        return votes;
    }

    @Override
    public Snapshots snapshots() {
        return snapshots;
    }

    @Override
    public Path ratisDirectory() {
        return directory;
    }

    @Override
    public void started() {
        // The directory stays.
    }

    @Override
    public boolean isProven() {
        return proof.isProven();
    }

    @Override
    public void saveProven() {
        proof.saveProven();
    }

    @Override
    public boolean isInPlace() {
        return mark.isInPlace();
    }
}
