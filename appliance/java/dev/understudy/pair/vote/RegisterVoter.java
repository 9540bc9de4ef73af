package dev.understudy.pair.vote;

import dev.understudy.cluster.raft.EmptyMember;
import dev.understudy.cluster.raft.Member;
import dev.understudy.cluster.raft.MemberClient;
import dev.understudy.cluster.raft.MemberSettings;
import dev.understudy.cluster.raft.MemberSupervisor;
import dev.understudy.serve.role.Register;
import dev.understudy.store.disk.DamagedFileException;
import dev.understudy.store.disk.IoErrors;
import dev.understudy.store.disk.LocalDisk;
import dev.understudy.store.disk.PrivateDirectory;
import dev.understudy.store.disk.Quarantine;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.util.FileUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One voter's part in keeping the registers: a {@link Member} of their log, from its first start through restarts and repairs. Thread-safe. */
final class RegisterVoter implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("vote");

    private static final long JOIN_EVERY_MS = 300;

    private final VoteSettings settings;
    private final MemberSupervisor supervisor;
    private volatile RegisterLog log;
    private volatile boolean isJoining;
    /** Not done while an operator's reset waits for the restart. */
    private volatile CompletableFuture<Void> reset = CompletableFuture.completedFuture(null);

    /** Why the log cannot be used; or null. */
    private volatile DamagedFileException damage;

    /**
     * Opens the directory. Begins to vote if this voter has done so before, and else to join.
     *
     * @throws IOException when the directory cannot be used
     */
    RegisterVoter(VoteSettings settings) throws IOException {
        this.settings = settings;
        this.supervisor = new MemberSupervisor(settings.directory(), new Owner());
        this.log = new RegisterLog(supervisor);
        try {
            PrivateDirectory.make(settings.directory());
        } catch (AccessDeniedException e) {
            throw new IOException(e.getFile() + ": Permission denied", e);
        }
        if (VoteDirectory.isInUse(settings.directory())) {
            throw new IOException("another process is using the vote directory " + settings.directory() + "; give each group its own directory");
        }
        try {
            isJoining = !resume();
            if (isJoining) {
                supervisor.restartSoon();
            }
        } catch (IOException e) {
            if (!MemberSupervisor.mayPass(IoErrors.reason(e))) {
                throw e;
            }
            supervisor.failed(e.getMessage(), true);
        }
        supervisor.start();
    }

    /**
     * Whether this directory's voter takes part. What it holds otherwise is left from an attempt to, and worth nothing.
     *
     * @throws IOException when that cannot be found out. A directory that may not be read must not be taken for an empty one
     */
    static boolean isMember(VoteSettings settings) throws IOException {
        try {
            return Files.readAttributes(settings.directory().resolve(VoteDirectory.MEMBER_FILE), BasicFileAttributes.class).isRegularFile()
                    && Files.readAttributes(settings.logDirectory(), BasicFileAttributes.class).isDirectory();
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    /** Returns false when the voter has to join, because it has no log or a damaged one. */
    private boolean resume() throws IOException {
        damage = null;
        try {
            VoteDirectory.restoreAccess(settings.directory());
            if (isMember(settings)) {
                start(true, true);
                return true;
            }
        } catch (AccessDeniedException e) {
            throw denied(e);
        } catch (DamagedFileException e) {
            if (!settings.repairsItself()) {
                throw e;
            }
            LOG.warn("{}; this voter repairs itself once the other voters have removed it, which is automatic; keep them running", e.getMessage());
            damage = e;
        }
        return false;
    }

    private IOException denied(AccessDeniedException e) {
        return new IOException(e.getFile() + ": Permission denied; give this user access: " + VoteDirectory.remedy(settings.directory()), e);
    }

    /** @param founds whether all voters are members until the log says otherwise */
    private void start(boolean wasMember, boolean founds) throws IOException {
        log = new RegisterLog(supervisor);
        supervisor.adopt(new Member(settings.member(wasMember, founds), log, Member.NOTHING_TOLD));
    }

    private void join() throws IOException, InterruptedException {
        isJoining = true;
        MemberSettings empty = settings.member(false, false);
        try (MemberClient others = new MemberClient(empty)) {
            VoterJoining joining = new VoterJoining(settings, others);
            VoterJoining.Way way;
            try (EmptyMember standIn = new EmptyMember(empty)) {
                for (way = joining.findWay(standIn::wasAskedBy); way == null; way = joining.findWay(standIn::wasAskedBy)) {
                    Thread.sleep(JOIN_EVERY_MS);
                }
            }
            discardLog();
            if (way == VoterJoining.Way.FOUND) {
                remember();
                start(false, true);
            } else {
                start(false, false);
                while (!joining.askToBeAdded()) {
                    if (supervisor.isRestartDue()) {
                        return;
                    }
                    Thread.sleep(JOIN_EVERY_MS);
                }
                remember();
            }
        }
        isJoining = false;
    }

    /** Call only once the other voters count on nothing in it. */
    private void discardLog() throws IOException {
        if (damage != null) {
            Quarantine.report("the vote", damage.getMessage(), Quarantine.keep(settings.logDirectory(), System.currentTimeMillis()),
                    "joining the other voters again");
            damage = null;
        }
        // Else the log that an unfinished attempt leaves would count after the next start.
        if (Files.deleteIfExists(settings.directory().resolve(VoteDirectory.MEMBER_FILE))) {
            new LocalDisk().syncDirectory(settings.directory());
        }
        FileUtils.deleteFully(settings.logDirectory());
    }

    /** Says that what is in the directory from now on counts. */
    private void remember() throws IOException {
        Path file = settings.directory().resolve(VoteDirectory.MEMBER_FILE);
        try (FileChannel channel = LocalDisk.channel(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            channel.force(true);
        }
        new LocalDisk().syncDirectory(settings.directory());
    }

    /** Quarantines the log, and joins the others again. The result is done when the log is gone. */
    CompletableFuture<Void> reset() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        reset = done;
        supervisor.restartSoon();
        return done;
    }

    /** Whether this voter has no log that counts, and has not been added by the others yet. */
    boolean isJoining() {
        return isJoining;
    }

    /** Null while it is stopped. */
    Member member() {
        return supervisor.member();
    }

    /** Why it is stopped; or null. */
    String failure() {
        return supervisor.failure();
    }

    /** Who leads the voters now, as far as this one knows; or null. */
    String leader() {
        return supervisor.leader();
    }

    /** The voters' addresses by name, as the log has them. They differ from the configured ones while a voter is being replaced. */
    Map<String, String> voters() {
        try {
            Member member = member();
            return member == null ? Map.of() : member.members().voters();
        } catch (IOException stopping) {
            return Map.of();
        }
    }

    Map<String, Register> registers() {
        return log.registers();
    }

    /** Puts a command into the log without a connection, as {@link RegisterLog#asked}. May block. */
    CompletableFuture<byte[]> submit(byte[] command) {
        return log.asked(command);
    }

    @Override
    public void close() {
        supervisor.close();
    }

    private final class Owner implements MemberSupervisor.Owner {
        @Override
        public void restart() throws IOException, InterruptedException {
            if (!reset.isDone()) {
                isJoining = true;
                Path kept = Quarantine.keep(settings.logDirectory(), System.currentTimeMillis());
                LOG.warn("an operator has reset the votes{}; to confirm that failover works again, run: understudy check",
                        kept == null ? "" : "; the old files are in " + kept);
                reset.complete(null);
            }
            if (!resume()) {
                join();
            }
        }

        @Override
        public void stopped() {
            log.leadsNoMore();
        }

        @Override
        public void report(String failure) {
            if (failure == null) {
                LOG.info("this voter has recovered and is voting again");
            } else {
                LOG.warn("this voter has stopped voting: {}; for advice, run: understudy status", failure);
            }
        }
    }
}
