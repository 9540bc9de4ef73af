package dev.understudy.cluster.raft;

import dev.understudy.data.value.UuidAtom;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.UserPrincipal;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.util.FileUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has the lead change hands in a cluster of two that nobody else knows of. Code takes several times as long when it runs for the first time, and writers wait
 * for that of an election. The two members have a private directory, in which their sockets are too, and which is removed afterwards.
 */
public final class ElectionWarmUp implements Callable<Void> {
    private static final int TERMS = 12;
    /** Long enough for no election to begin by itself on a busy machine. */
    private static final int ELECTION_TIMER_MS = 60_000;
    private static final int STEP_LIMIT_MS = 30_000;
    /** How long the end of the process waits for the directory to be removed. */
    private static final int END_LIMIT_MS = 2_000;
    private static final String PREFIX = "understudy-warm-up";
    /** A directory that has not changed for so long is that of a server which was killed. */
    private static final long ABANDONED_MS = TimeUnit.MINUTES.toMillis(10);
    private static final Logger LOG = LoggerFactory.getLogger("raft");

    private volatile CompletableFuture<Void> removed = CompletableFuture.completedFuture(null);
    private volatile boolean isEnded;

    /** Returns when it is over. */
    @Override
    public Void call() throws IOException, InterruptedException {
        removed = new CompletableFuture<>();
        try {
            if (!isEnded) {
                elect();
            }
            return null;
        } finally {
            removed.complete(null);
        }
    }

    /** Has it end early, or not begin. */
    public void end() {
        isEnded = true;
        removed.completeOnTimeout(null, END_LIMIT_MS, TimeUnit.MILLISECONDS).join();
    }

    private void elect() throws IOException, InterruptedException {
        Path directory = Files.createTempDirectory(PREFIX);
        Semaphore steps = new Semaphore(0);
        try (Member founder = start(directory, 1, steps); Member joiner = start(directory, 2, steps)) {
            await(steps, 1);
            founder.change(founder.members().with(joiner.settings().self(), joiner.settings().address(), true));
            for (int term = 0; term < TERMS && !isEnded; term++) {
                Member next = founder.leads() ? joiner : founder;
                (next == joiner ? founder : joiner).transfer(next.settings().self(), STEP_LIMIT_MS);
                await(steps, 1);
                next.propose(next.term(), new Entry.ElectionTimer(next.term(), ELECTION_TIMER_MS).encode());
                await(steps, 2);
            }
        } finally {
            removeAbandoned(directory);
            FileUtils.deleteFully(directory);
        }
    }

    /** Removes those of the same user beside a directory. Other servers may be doing the same. */
    static void removeAbandoned(Path own) {
        try (DirectoryStream<Path> others = Files.newDirectoryStream(own.getParent(), PREFIX + "[0-9]*")) {
            UserPrincipal user = Files.getOwner(own);
            for (Path other : others) {
                PosixFileAttributes facts = Files.readAttributes(other, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
                if (facts.isDirectory() && facts.owner().equals(user) && System.currentTimeMillis() - facts.lastModifiedTime().toMillis() > ABANDONED_MS) {
                    FileUtils.deleteFully(other);
                }
            }
        } catch (IOException | DirectoryIteratorException e) {
            LOG.debug("what earlier servers have left stays: {}", e.toString());
        }
    }

    private static Member start(Path directory, int number, Semaphore steps) throws IOException {
        boolean founds = number == 1;
        return new Member(new MemberSettings(UuidAtom.of(1, 0), UuidAtom.of(0, number), "unix:" + number + ".socket", directory,
                directory.resolve(Integer.toString(number)), false, founds, ELECTION_TIMER_MS, null), new Listener(founds, steps), Member.NOTHING_TOLD);
    }

    private static void await(Semaphore steps, int count) throws IOException, InterruptedException {
        if (!steps.tryAcquire(count, STEP_LIMIT_MS, TimeUnit.MILLISECONDS)) {
            throw new IOException("its sample cluster does not go on");
        }
    }

    /** Counts a step when its member leads, and for each entry. */
    private static final class Listener extends QuietListener {
        private final boolean founds;
        private final Semaphore steps;

        Listener(boolean founds, Semaphore steps) {
            this.founds = founds;
            this.steps = steps;
        }

        @Override
        public boolean begin(Path file) throws IOException {
            if (founds) {
                Files.writeString(file, "\n");
            }
            return founds;
        }

        @Override
        public void committed(long term, long index, byte[] entry) {
            steps.release();
        }

        @Override
        public void leads(long term) {
            steps.release();
        }

        @Override
        public void restored(Path file, long term, long index) {}

        @Override
        public void failed(String reason) {}
    }
}
