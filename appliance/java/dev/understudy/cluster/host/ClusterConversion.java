package dev.understudy.cluster.host;

import dev.understudy.cluster.raft.Entry;
import dev.understudy.cluster.raft.Member;
import dev.understudy.cluster.raft.MemberSupervisor;
import dev.understudy.data.engine.Conversion;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.ErrorTag;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.schema.SchemaReader;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.serve.transact.ServedDatabase;
import dev.understudy.serve.transact.Transactor;
import dev.understudy.store.record.Position;
import dev.understudy.store.storage.LoggedDatabase;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Brings a clustered database under another schema: whoever is asked tries it, and if the contents fit, the leader has the log say so and every member does it.
 * Used on the database's writer, but for {@link #convert}.
 */
final class ClusterConversion {
    /** Names the index of the position at which another member has tried a conversion. */
    static final String TRIED_AT = "tried_at";

    /** How long a conversion waits for transactions that came before it to be committed, while those that come after it wait. */
    private static final int WAIT_LIMIT_MS = 5_000;

    private final ClusterIdentity self;
    private final ClusterWriter writer;
    private final CommitProgress progress;
    private final ClusterStateMachine copy;
    private final MemberSupervisor supervisor;
    /** What this server has tried last, and where; or null. */
    private Conversion tried;
    private UuidAtom triedAt;
    /** Who waits for that; or null. */
    private Wish asked;
    /** The index of the position after the last conversion. */
    private long convertedIndex;
    private volatile boolean isClosed;

    /**
     * What somebody wants.
     *
     * @param before what was served when he asked
     * @param isPassedOn whether another member asked for a client of its own
     * @param seenIndex the position that the other member had reached; a conversion after it makes the request stale
     * @param deadlineMs when it is given up if it has not begun
     * @param term in which it was requested
     */
    private record Wish(ServedDatabase before, DatabaseSchema schema, boolean isPassedOn, long seenIndex, long deadlineMs, long term, BooleanSupplier hasLeft,
            CompletableFuture<ServedDatabase> done) {
        boolean isFor(DatabaseSchema other) {
            return Arrays.equals(schema.text(), other.text());
        }
    }

    ClusterConversion(ClusterIdentity self, ClusterWriter writer, CommitProgress progress, ClusterStateMachine copy, MemberSupervisor supervisor) {
        this.self = self;
        this.writer = writer;
        this.progress = progress;
        this.copy = copy;
        this.supervisor = supervisor;
    }

    /**
     * Has the database converted. Any thread.
     *
     * @param expected what serves it now
     * @param installed gets what serves it then, on the writer; unless another request has brought the same schema meanwhile
     * @return done after that; or fails with an {@link OvsdbException}
     */
    CompletableFuture<Void> convert(ServedDatabase expected, DatabaseSchema schema, BooleanSupplier hasLeft, Consumer<ServedDatabase> installed) {
        return begin(expected, schema, false, Long.MAX_VALUE, hasLeft, installed);
    }

    /** The same for another member, which has tried it; returns what is to be said to that. */
    CompletableFuture<byte[]> convert(DatabaseSchema schema, long seenIndex) {
        return begin(writer.served(), schema, true, seenIndex, () -> false, _ -> { })
                .handle((_, failure) -> failure == null ? ClusterMessage.YES : ClusterMessage.NO);
    }

    private CompletableFuture<Void> begin(ServedDatabase expected, DatabaseSchema schema, boolean isPassedOn, long seenIndex, BooleanSupplier hasLeft,
            Consumer<ServedDatabase> installed) {
        Wish wish = new Wish(expected, schema, isPassedOn, seenIndex, writer.nowMs() + WAIT_LIMIT_MS, progress.term(), hasLeft, new CompletableFuture<>());
        // Attached before the writer starts: otherwise it could run on the caller's thread, after the next conversion.
        CompletableFuture<Void> result = wish.done.thenAccept(converted -> Optional.ofNullable(converted).ifPresent(installed));
        writer.execution().executeLong(() -> attempt(wish));
        return result;
    }

    private void attempt(Wish wish) {
        Transactor transactor = writer.transactor();
        try {
            boolean isOvertaken = writer.served() != wish.before || wish.seenIndex < convertedIndex;
            if (isOvertaken && wish.isFor(writer.served().schema())) {
                transactor.setPaused(asked != null);
                wish.done.complete(null);
            } else if (isClosed || isOvertaken) {
                throw overtaken(wish);
            } else if (wish.term != progress.term() && wish.hasLeft.getAsBoolean()) {
                throw abandoned();
            } else if (wish.isPassedOn && progress.leading() == 0) {
                throw new OvsdbException(ErrorTag.NOT_ALLOWED, "cannot convert database " + wish.before.name() + ": this server is not the leader; try again");
            } else if (asked != null || !copy.isSettled()) {
                retry(wish, "cannot convert the database: earlier transactions are not committed yet; check \"understudy status\" and try again");
            } else {
                requireLasting(wish.schema);
                tried = Conversion.prepare(copy.database(), wish.schema, writer.budget(), wish.before.dataBytes());
                triedAt = progress.committed().id();
                transactor.setPaused(true);
                asked = wish;
                if (!progress.leads()) {
                    passOn(wish);
                } else if (!propose(new Entry.Conversion(progress.leading(), triedAt, wish.schema.text()))) {
                    asked = null;
                    tried = null;
                    retry(wish, "cannot convert the database: the cluster has no stable leader; check \"understudy status\" and try again");
                }
            }
        } catch (RuntimeException | Error e) {
            asked = asked == wish ? null : asked;
            transactor.setPaused(asked != null);
            wish.done.completeExceptionally(e);
        }
    }

    /** A conversion to the same schema is waited for, however long it takes. */
    private void retry(Wish wish, String obstacle) {
        if (writer.nowMs() >= wish.deadlineMs && (asked == null || !asked.isFor(wish.schema))) {
            throw new OvsdbException(ErrorTag.TIMED_OUT, obstacle);
        }
        writer.transactor().setPaused(true);
        writer.later(() -> writer.execution().executeLong(() -> attempt(wish)));
    }

    private static OvsdbException overtaken(Wish wish) {
        return new OvsdbException(ErrorTag.ABORTED, "database " + wish.before.name() + " was removed or converted by another request during this conversion"
                + "; check its schema version before you retry");
    }

    private static OvsdbException abandoned() {
        return new OvsdbException(ErrorTag.ABORTED, "the client closed its connection before a cluster leader confirmed the conversion"
                + "; check the schema version before you retry");
    }

    private boolean propose(Entry entry) {
        Member member = supervisor.member();
        return member != null && member.propose(entry.term(), entry.encode()) != Member.NOT_TAKEN;
    }

    /** Asks the leader, until the log says that it is done. One that says nothing may be busy with it. */
    private void passOn(Wish wish) {
        if (asked != wish) {
            return;
        } else if (progress.leading() != 0) {
            asked = null;
            tried = null;
            writer.execution().executeLong(() -> attempt(wish));
            return;
        }
        String leader = supervisor.leader();
        byte[] request = new JsonWriter().beginObject().name(ClusterMessage.CONVERT.word()).raw(wish.schema.text())
                .name(TRIED_AT).value(progress.committed().index()).endObject().toByteArray();
        Member member = supervisor.member();
        CompletableFuture<byte[]> answer = member == null || leader == null || leader.equals(self.id()) ? CompletableFuture.completedFuture(ClusterMessage.NO)
                : member.ask(leader, request);
        answer.whenComplete((said, failure) -> writer.run(() -> {
            if (failure == null && Arrays.equals(said, ClusterMessage.NO) && asked == wish && writer.nowMs() >= wish.deadlineMs) {
                fail(new OvsdbException(ErrorTag.TIMED_OUT, "no cluster leader confirmed the conversion; check \"understudy status\" and try again"));
            } else if (failure != null || !Arrays.equals(said, ClusterMessage.YES)) {
                writer.later(() -> passOnAgain(wish));
            }
        }));
    }

    private void passOnAgain(Wish wish) {
        if (asked == wish && wish.hasLeft.getAsBoolean()) {
            fail(abandoned());
        } else {
            passOn(wish);
        }
    }

    /** As Open vSwitch does: what is ephemeral on one server is not so on the others. */
    private static void requireLasting(DatabaseSchema schema) {
        for (TableSchema table : schema.tables()) {
            for (ColumnSchema column : table.columns()) {
                if (column.isEphemeral()) {
                    throw new OvsdbException(ErrorTag.SYNTAX_ERROR, "Table " + table.name() + " column " + column.name()
                            + " is ephemeral but clustered databases do not support ephemeral columns.");
                }
            }
        }
    }

    private void fail(OvsdbException reason) {
        Wish wish = asked;
        asked = null;
        tried = null;
        if (wish != null) {
            writer.transactor().setPaused(false);
            wish.done.completeExceptionally(reason);
        }
    }

    /** A conversion that is not in the log now will never be, so it starts again. */
    void termBegan() {
        Wish wish = asked;
        asked = null;
        tried = null;
        if (wish != null) {
            writer.execution().executeLong(() -> attempt(wish));
        }
    }

    /** The log says that a database is converted; returns what it is then. */
    LoggedDatabase apply(LoggedDatabase log, byte[] schemaText) {
        boolean isTried = tried != null && log.position().id().equals(triedAt) && Arrays.equals(tried.schema().text(), schemaText);
        // A member cannot refuse what is committed.
        Conversion conversion = isTried ? tried : Conversion.prepare(log.database(), SchemaReader.read(new JsonReader(schemaText)));
        Position position = log.positionAfterConversion(conversion.schema());
        convertedIndex = position.index();
        tried = null;
        // Caches would keep the old rows in memory.
        writer.budget().dropCaches();
        return new LoggedDatabase(conversion.apply(), log.ephemeral().in(conversion.schema()), position);
    }

    /** Another database is served now; returns whether who waits for that tells everybody. */
    boolean isAnswered(ServedDatabase last, ServedDatabase now) {
        Wish wish = asked;
        if (wish == null || wish.before != last) {
            return false;
        } else if (!wish.isFor(now.schema())) {
            fail(overtaken(wish));
            return false;
        }
        asked = null;
        wish.done.complete(now);
        return !wish.isPassedOn;
    }

    /** Begins no further conversion. Thread-safe. */
    void close() {
        isClosed = true;
    }
}
