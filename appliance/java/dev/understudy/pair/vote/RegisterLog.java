package dev.understudy.pair.vote;

import dev.understudy.cluster.raft.LogListener;
import dev.understudy.cluster.raft.Member;
import dev.understudy.cluster.raft.MemberSupervisor;
import dev.understudy.serve.role.Register;
import dev.understudy.store.disk.LocalDisk;
import dev.understudy.store.disk.LogFile;
import dev.understudy.store.record.Pace;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies the voters' log to a {@link RegisterTable}, and answers the commands that this voter has put into it. A snapshot is a file with the whole table. */
final class RegisterLog implements LogListener {
    private static final int SNAPSHOT_EVERY_COMMANDS = 2_000;
    private static final int WAITING_LIMIT_COMMANDS = 1_024;

    private static final Logger LOG = LoggerFactory.getLogger("vote");

    /** Ends the text of a failure from which the voter does not recover by itself. */
    private static final String NEEDS_RESTART = "; the voter stays stopped until you restart this process";
    private final MemberSupervisor supervisor;
    /** The answers that are owed, by the index of their command. Filled with this object's lock held, so that no commit comes first. */
    private final Map<Long, Waiting> waiting = new ConcurrentHashMap<>();
    /** Guarded by this object, as are the three fields that follow. */
    private final RegisterTable table = new RegisterTable();
    private long term;
    private long index;
    private long snapshotIndex;
    /** The table as other threads see it. */
    private volatile Map<String, Register> shown = Map.of();

    private record Waiting(long term, CompletableFuture<byte[]> answer) {}

    RegisterLog(MemberSupervisor supervisor) {
        this.supervisor = supervisor;
    }

    /** All registers, as far as this voter knows. */
    Map<String, Register> registers() {
        return shown;
    }

    /** Puts a command into the log. The answer fails when this voter does not lead, or stops leading before the command is committed. */
    @Override
    public synchronized CompletableFuture<byte[]> asked(byte[] command) {
        try {
            RegisterCodec.command(command);
            Member member = supervisor.member();
            long ledTerm = member == null ? 0 : member.term();
            long proposed = member == null || waiting.size() >= WAITING_LIMIT_COMMANDS ? Member.NOT_TAKEN : member.propose(ledTerm, command);
            if (proposed == Member.NOT_TAKEN) {
                throw new IOException("this voter is not the leader, or has too many pending requests");
            }
            Waiting owed = new Waiting(ledTerm, new CompletableFuture<>());
            waiting.put(proposed, owed);
            return owed.answer;
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    @Override
    public boolean begin(Path file) {
        return false;
    }

    @Override
    public synchronized void restored(Path file, long lastTerm, long lastIndex) throws IOException {
        table.restore(Files.readAllBytes(file));
        shown = table.all();
        term = lastTerm;
        index = lastIndex;
        snapshotIndex = lastIndex;
    }

    @Override
    public boolean isIdle() {
        return true;
    }

    @Override
    public synchronized void committed(long entryTerm, long entryIndex, byte[] command) {
        Map<String, Register> answer;
        try {
            answer = table.apply(RegisterCodec.command(command));
        } catch (IOException e) {
            supervisor.failed("the voter's log has an entry that this release cannot read (" + e.getMessage() + ")"
                    + "; run the same release on all voters" + NEEDS_RESTART, false);
            throw new UncheckedIOException(e);
        }
        shown = table.all();
        term = entryTerm;
        index = entryIndex;
        Waiting owed = waiting.remove(entryIndex);
        if (owed != null && owed.term == entryTerm) {
            owed.answer.complete(RegisterCodec.encode(answer));
        } else if (owed != null) {
            owed.answer.completeExceptionally(new IOException("another voter has become the leader"));
        }
        if (index - snapshotIndex >= SNAPSHOT_EVERY_COMMANDS) {
            compact();
        }
    }

    private synchronized void compact() {
        Member member = supervisor.member();
        if (member == null) {
            return;
        }
        snapshotIndex = index;
        long lastTerm = term;
        long lastIndex = index;
        byte[] contents = table.snapshot();
        Thread.ofPlatform().daemon().name("vote-compact").start(() -> {
            try {
                member.compact(lastTerm, lastIndex, Pace.full(), file -> write(file, contents));
            } catch (IOException e) {
                LOG.warn("cannot compact the voter's log: {}; check the disk and its free space", e.getMessage());
            }
        });
    }

    private static void write(Path file, byte[] contents) throws IOException {
        try (FileChannel channel = LocalDisk.channel(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING)) {
            new LogFile(new LocalDisk(), file, channel, 0, null).write(contents, contents.length);
            channel.force(true);
        }
    }

    @Override
    public void termBegan(long newTerm, long firstIndex) {}

    @Override
    public void leads(long ledTerm) {}

    @Override
    public void leadsNoMore() {
        waiting.values().removeIf(owed -> {
            owed.answer.completeExceptionally(new IOException("this voter is no longer the leader of the voters"));
            return true;
        });
    }

    @Override
    public void leaderChanged() {}

    @Override
    public void membersChanged(SortedMap<String, String> members) {}

    @Override
    public void needsRestart() {
        supervisor.restartSoon();
    }

    @Override
    public void needsCompaction() {
        compact();
    }

    @Override
    public void violated(String invariant) {
        supervisor.failed("an invariant is violated: " + invariant + "; please report this bug" + NEEDS_RESTART, false);
    }

    @Override
    public void failed(String reason) {
        supervisor.failed(reason, true);
    }
}
