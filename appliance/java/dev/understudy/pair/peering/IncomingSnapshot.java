package dev.understudy.pair.peering;

import dev.understudy.base.vlog.LongWork;
import dev.understudy.data.json.JsonException;
import dev.understudy.data.json.JsonReader;
import dev.understudy.store.record.Position;
import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A copy of a database that comes in parts. Any thread may call; what is long is done by workers, one part after the other. */
final class IncomingSnapshot {
    /** Who is told how it goes, by workers. */
    interface Owner {
        /** So many parts are in. */
        void taken(IncomingSnapshot copy, long parts);

        /** All of it is there. */
        void complete(IncomingSnapshot copy, ReceivedCopy contents);

        /** It cannot be used. */
        void unusable(IncomingSnapshot copy, String why);
    }

    private static final Logger LOG = LoggerFactory.getLogger("failover");

    private final long number;
    private final Position position;
    private final ReceivedCopy contents;
    private final Owner owner;
    private final Executor workers;
    private final ArrayDeque<Runnable> work = new ArrayDeque<>();
    /** How far it is, for whoever waits for it. */
    private final LongWork progress;
    private boolean working;
    private boolean over;
    /** Used by the worker. */
    private long parts;

    /** @param progress counts rows; closed by this */
    IncomingSnapshot(long number, Position position, ReceivedCopy contents, Owner owner, LongWork progress, Executor workers) {
        this.progress = progress;
        this.number = number;
        this.position = position;
        this.contents = contents;
        this.owner = owner;
        this.workers = workers;
    }

    long number() {
        return number;
    }

    /** Of what moment it is. */
    Position position() {
        return position;
    }

    /** Takes the next rows. */
    void add(JsonReader rows) {
        later(() -> {
            contents.add(rows);
            progress.reach(contents.rowCount());
            owner.taken(this, ++parts);
        });
    }

    /** There are no more rows. */
    void end(long expectedParts) {
        later(() -> {
            if (parts == expectedParts) {
                progress.close();
                owner.complete(this, contents);
            } else {
                fail("the sender announced " + expectedParts + " parts, but " + parts + " arrived; please report this bug");
            }
        });
    }

    /** Nobody wants it any more. */
    synchronized void cancel() {
        work.clear();
        later(contents::close);
        over = true;
        progress.close();
    }

    private synchronized void later(Runnable task) {
        if (over) {
            return;
        } else if (work.size() > MessageLimits.COPY_WINDOW_PARTS) {
            workers.execute(() -> fail("the sender exceeded the flow control window"));
            return;
        }
        work.add(task);
        if (!working) {
            working = true;
            workers.execute(this::work);
        }
    }

    private void work() {
        Runnable next = next();
        while (next != null) {
            try {
                next.run();
            } catch (JsonException e) {
                fail(e.getMessage());
            } catch (RuntimeException | Error bug) {
                LOG.error("internal error while receiving a full copy; please report this bug", bug);
                fail("internal error: " + bug);
            }
            next = next();
        }
    }

    private synchronized Runnable next() {
        Runnable next = work.poll();
        working = next != null;
        return next;
    }

    private void fail(String why) {
        cancel();
        owner.unusable(this, why);
    }
}
