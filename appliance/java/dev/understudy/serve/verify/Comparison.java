package dev.understudy.serve.verify;

import dev.understudy.data.json.JsonException;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.serve.transact.Copies;
import dev.understudy.store.archive.Contents;
import dev.understudy.store.archive.RowKey;
import dev.understudy.store.archive.TransactionId;
import dev.understudy.store.record.Pace;
import dev.understudy.store.record.PastRows;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The result of comparing with one other server.
 *
 * @param delta by how much its digest exceeds the one here. Servers with the same delta agree with each other
 * @param isMajority whether it says that a majority has its contents
 */
record Comparison(Check check, long delta, boolean isMajority, Retry retry) {
    private static final int ANSWER_LIMIT_SECONDS = 5;
    /** The other server reads all its rows for this. */
    private static final int ROWS_LIMIT_SECONDS = 60;
    private static final int LAG_LIMIT_MS = 1_000;
    private static final int LAG_POLL_MS = 10;

    /** What a later attempt would wait for. */
    enum Retry { NONE, DIGEST, COMMON_TRANSACTION }

    private Comparison(Check check, long delta, boolean isMajority) {
        this(check, delta, isMajority, Retry.NONE);
    }

    private static Comparison unknown(String server, String reason, Retry retry) {
        return new Comparison(new Check(server, Check.Outcome.UNKNOWN, reason), 0, false, retry);
    }

    private static Comparison apart(String server) {
        return unknown(server, "has no recent transaction in common with this server; try again when both are in sync", Retry.COMMON_TRANSACTION);
    }

    private static Comparison same(String server, UuidAtom position) {
        return new Comparison(new Check(server, Check.Outcome.SAME, "has the same contents at " + TransactionId.of(position)), 0, false);
    }

    boolean differs() {
        return check.outcome() == Check.Outcome.DIFFERENT;
    }

    /**
     * Compares the digests, and the rows if those differ in a new way. Blocks.
     *
     * @param last the result before, or null
     * @param isThorough whether the other server is to read all its rows in any case
     * @param onDataLimit gets the data limit of the other server, if that reports one
     */
    static Comparison with(String server, Copies.Channel channel, LiveDigest digest, Comparison last, boolean isThorough, LongConsumer onDataLimit) {
        try {
            LiveDigest.Mark own = digest.current();
            DigestMessage answer = ask(channel, DigestMessage.question(own, isThorough, List.of()), ANSWER_LIMIT_SECONDS);
            if (answer.dataLimitBytes() > 0) {
                onDataLimit.accept(answer.dataLimitBytes());
            }
            Long here = answer.mark() == null ? null : answer.totalThere() != null ? Long.valueOf(own.total()) : digest.totalAt(answer.mark().id());
            if (here == null) {
                return answer.mark() == null ? unknown(server, "has not computed the checksum of its contents yet; try again later", Retry.DIGEST)
                        : apart(server);
            }
            long delta = Objects.requireNonNullElse(answer.totalThere(), answer.mark().total()) - here;
            if (!isThorough && last != null && last.differs() && last.delta == delta) {
                return new Comparison(last.check, delta, answer.isMajority());
            }
            Comparison ofRows = delta != 0 || isThorough ? compareRows(server, channel, digest) : null;
            return ofRows != null ? ofRows : delta == 0 ? same(server, answer.totalThere() != null ? own.id() : answer.mark().id())
                    : unknown(server, "has a different checksum, but its rows could not be compared; try again", Retry.COMMON_TRANSACTION);
        } catch (CompletionException e) {
            return unknown(server, (e.getCause() instanceof TimeoutException ? "does not answer" : "cannot be queried: " + e.getCause().getMessage())
                    + "; try again, or see \"understudy status\"", Retry.NONE);
        } catch (JsonException e) {
            return unknown(server, "sent an answer that this server cannot use; check that both have the same release and schema", Retry.NONE);
        }
    }

    private static DigestMessage ask(Copies.Channel channel, DigestMessage question, int limitSeconds) {
        return DigestMessage.decode(channel.ask(question.encode()).orTimeout(limitSeconds, TimeUnit.SECONDS).join());
    }

    /** Null if they could not be compared. */
    private static Comparison compareRows(String server, Copies.Channel channel, LiveDigest digest) {
        LiveDigest.State own = digest.state();
        if (own == null) {
            return null;
        }
        try (SnapshotCharge _ = new SnapshotCharge(digest.database(), own.contents())) {
            return compareRows(server, channel, digest, own);
        }
    }

    private static Comparison compareRows(String server, Copies.Channel channel, LiveDigest digest, LiveDigest.State own) {
        DigestMessage answer = ask(channel, DigestMessage.question(own.mark(), true, own.sums()), ROWS_LIMIT_SECONDS);
        if (answer.differing() == null || answer.totalThere() == null) {
            return null;
        } else if (answer.differing().isEmpty()) {
            return same(server, own.mark().id());
        }
        Map<String, Long> here = Buckets.rows(new PastRows(own.contents(), List.of(), Pace.full()), DigestMessage.listed(answer.differing()));
        List<RowKey> rows = Stream.concat(here.keySet().stream(), answer.rows().keySet().stream()).distinct()
                .filter(row -> !Objects.equals(here.get(row), answer.rows().get(row))).map(row -> key(row, own.contents().schema())).toList();
        if (rows.isEmpty()) {
            digest.scan(() -> true);
            return null;
        }
        Map<RowKey, Datum[]> found = Contents.of(own.contents()).find(Set.copyOf(rows), _ -> { });
        String named = Check.list(rows.stream().map(row -> Check.describe(row.table(), row.uuid(), found.get(row))).toList(),
                answer.differing().size() > DigestMessage.LISTED_BUCKETS);
        return new Comparison(new Check(server, Check.Outcome.DIFFERENT, "differs in " + named), answer.totalThere() - own.mark().total(), answer.isMajority());
    }

    private static RowKey key(String row, DatabaseSchema schema) {
        String[] parts = row.split(" ", 2);
        if (parts.length < 2 || schema.table(parts[0]) == null || UuidAtom.parse(parts[1]) == null) {
            throw new JsonException("not a row of this database");
        }
        return new RowKey(schema.table(parts[0]), UuidAtom.parse(parts[1]));
    }

    /** The other side of {@link #with}. Blocks. */
    static DigestMessage answer(DigestMessage question, LiveDigest digest, boolean isMajority) {
        UuidAtom position = question.mark().id();
        PastRows rows = question.sums().size() == Buckets.COUNT ? awaitRows(digest, position) : null;
        if (rows == null) {
            return new DigestMessage(digest.current(), false, List.of(), digest.totalAt(position), null, Map.of(), isMajority);
        }
        Buckets scanned = Buckets.scan(rows, Pace.full());
        Long incremental = digest.totalAt(position);
        if (incremental != null && incremental != scanned.total()) {
            digest.scan(() -> true);
        }
        List<Long> sums = scanned.sums();
        List<Long> differing = IntStream.range(0, Buckets.COUNT).filter(i -> !sums.get(i).equals(question.sums().get(i))).mapToObj(i -> (long) i).toList();
        return new DigestMessage(digest.current(), false, List.of(), scanned.total(), differing, Buckets.rows(rows, DigestMessage.listed(differing)),
                isMajority);
    }

    /** The server that asks may be a little ahead. */
    private static PastRows awaitRows(LiveDigest digest, UuidAtom position) {
        PastRows rows = digest.rowsAt(position);
        for (int waitedMs = 0; rows == null && waitedMs < LAG_LIMIT_MS; waitedMs += LAG_POLL_MS) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(LAG_POLL_MS));
            rows = digest.rowsAt(position);
        }
        return rows;
    }
}
