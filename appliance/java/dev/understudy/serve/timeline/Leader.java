package dev.understudy.serve.timeline;

import dev.understudy.serve.role.ClientService;
import dev.understudy.serve.transact.Copies;
import dev.understudy.serve.transact.ServedDatabase;
import dev.understudy.store.archive.ArchiveException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** The server that decides on writes, which may be this one, as one command deals with it. Used by the thread of that command. */
final class Leader {
    private static final int CATCH_UP_LIMIT_SECONDS = 10;
    /** How often a command that waits checks that its operator is still there. */
    private static final int POLL_MS = 50;
    /** After how many of those a request to catch up is repeated, in case it was lost. */
    private static final int REPEAT_POLLS = 50;

    private final Copies copies;
    private final Supplier<ServedDatabase> served;
    private final BooleanSupplier isAbandoned;
    /** Null before the first {@link #catchUp}. */
    private ServedDatabase database;
    private boolean isReserved;

    Leader(Copies copies, Supplier<ServedDatabase> served, BooleanSupplier isAbandoned) {
        this.copies = copies;
        this.served = served;
        this.isAbandoned = isAbandoned;
    }

    /**
     * Returns the database once it shows every write that was acknowledged before the call.
     *
     * @param reserveMs for how long the leader admits the command's transaction, and has other writers wait for it; or 0
     */
    ServedDatabase catchUp(long reserveMs) {
        isReserved |= reserveMs > 0;
        CompletableFuture<Void> done = new CompletableFuture<>();
        CompletableFuture<Void> request = null;
        String obstacle = source() != null ? "the source does not respond" : "earlier writes are not committed yet, or have not reached this server";
        long endNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(CATCH_UP_LIMIT_SECONDS);
        for (int poll = 0; !done.isDone(); poll++) {
            requireEntitled();
            boolean hasFailed = request != null && request.isCompletedExceptionally();
            obstacle = hasFailed ? request.exceptionNow().getMessage() : obstacle;
            if (System.nanoTime() - endNs >= 0) {
                throw new ArchiveException("nothing was changed: " + (served.get().model().service() instanceof ClientService.Refusing refusing
                        ? refusing.reason() : obstacle) + "; see \"understudy status\"" + (source() != null ? "" : " for the server that accepts writes"));
            } else if (hasFailed || poll % REPEAT_POLLS == 0) {
                request = copies.catchUp(served.get(), reserveMs);
                request.thenRun(() -> done.complete(null));
            }
            pause(done);
        }
        requireEntitled();
        if (database != null && database != served.get()) {
            throw new ArchiveException("nothing was changed: the database was converted to another schema meanwhile; try again");
        }
        database = served.get();
        return database;
    }

    /** Null unless this server is a recorder. */
    Copies.Source source() {
        return copies.source();
    }

    private void requireEntitled() {
        if (source() == null && served.get().model().service() instanceof ClientService.Backup) {
            throw new ArchiveException("nothing was changed: this server is a backup or replica; run the command on the active server");
        } else if (isAbandoned.getAsBoolean()) {
            throw new ArchiveException("nothing was changed: the command was interrupted");
        }
    }

    /** Waits for the answer to the command's transaction. Returns null if the time runs out or the operator leaves. */
    <T> T await(CompletableFuture<T> answer, int limitSeconds) {
        long endNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(limitSeconds);
        do {
            pause(answer);
        } while (!answer.isDone() && System.nanoTime() - endNs < 0 && !isAbandoned.getAsBoolean());
        isReserved = !answer.isDone();
        return answer.getNow(null);
    }

    private static void pause(CompletableFuture<?> event) {
        event.copy().completeOnTimeout(null, POLL_MS, TimeUnit.MILLISECONDS).join();
    }

    /** Ends a reservation that was not used, by replacing it with the shortest one. */
    void release() {
        if (isReserved && source() == null) {
            copies.catchUp(served.get(), 1);
        }
    }
}
