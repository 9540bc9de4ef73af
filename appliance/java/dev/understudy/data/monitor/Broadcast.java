package dev.understudy.data.monitor;

import dev.understudy.base.memory.SharedMemory;
import dev.understudy.data.engine.RowChange;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.monitor.Subscriptions.Group;
import dev.understudy.data.monitor.Subscriptions.Subscriber;
import dev.understudy.data.schema.TableSchema;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * Makes the updates of all subscribers for one range of commits. Rows that match the same clauses have the same recipients, so they are encoded together, once
 * for each set of columns. An update is a list of such shared texts. Used once.
 */
final class Broadcast {
    private static final byte[] OPEN = {'{'};
    private static final byte[] COMMA = {','};
    private static final byte[] NEXT_TABLE = {'}', ','};
    private static final byte[] END = {'}', '}'};
    private static final int FIRST_BUFFER_BYTES = 512;
    /** What a broadcast may take when the budget has nothing left. */
    private static final int LIMIT_MIN_BYTES = 256 << 10;
    /** What a text takes in each update, and a clause in each match. */
    private static final int REFERENCE_BYTES = 12;
    // Which versions of a row a subscriber sees, as bits.
    private static final int BEFORE = 1;
    private static final int AFTER = 2;

    private final Subscriptions subscriptions;
    private final List<Subscriber> concerned = new ArrayList<>();
    private final long limitBytes;
    private final long limitRows;
    private JsonWriter scratch;
    private long usedBytes;
    private long rowCount;

    /** The clauses that hold for a row before and after its change. */
    private record Match(List<Group> before, List<Group> after) {}

    private record Text(RowWriter writer, int seen) {}

    /** The update of one subscriber so far. */
    static final class Draft {
        private final List<byte[]> pieces = new ArrayList<>();
        private TableSchema openTable;
        /** Which versions of the rows at hand the subscriber sees. */
        private int seen;

        private void add(TableSchema table, byte[] rows) {
            if (table == openTable) {
                pieces.add(COMMA);
            } else {
                pieces.add(openTable == null ? OPEN : NEXT_TABLE);
                pieces.add(table.encodedName());
                pieces.add(OPEN);
                openTable = table;
            }
            pieces.add(rows);
        }
    }

    Broadcast(Subscriptions subscriptions, long limitBytes, long limitRows) {
        this.limitRows = limitRows;
        this.limitBytes = Math.max(limitBytes, LIMIT_MIN_BYTES);
        this.subscriptions = subscriptions;
    }

    /**
     * Passes each subscriber that has an update to the consumer, for the commits after {@code from} up to {@code to}.
     *
     * @return false if the updates would exceed a limit. None is passed on then
     */
    boolean run(Commit from, Commit to, BiConsumer<Subscriber, Update> consumer) {
        try {
            Map<TableSchema, List<List<RowChange>>> changes = changes(from, to);
            if (rowCount > limitRows) {
                return false;
            }
            changes.forEach(this::addTable);
            if (isOverLimit()) {
                return false;
            }
            SharedMemory memory = new SharedMemory(usedBytes);
            for (Subscriber subscriber : concerned) {
                if (subscriber.draft.openTable != null) {
                    subscriber.draft.pieces.add(END);
                    consumer.accept(subscriber, Update.shared(subscriber.draft.pieces, memory, subscriber.view.lastId(to)));
                }
            }
            return true;
        } finally {
            concerned.forEach(subscriber -> subscriber.draft = null);
        }
    }

    private boolean isOverLimit() {
        return usedBytes + (scratch == null ? 0 : 2L * scratch.array().length) > limitBytes;
    }

    /** The changes of the watched tables, in the order in which clients get them. */
    private Map<TableSchema, List<List<RowChange>>> changes(Commit from, Commit to) {
        Map<TableSchema, List<List<RowChange>>> tables = new TreeMap<>(Comparator.comparingInt(TableSchema::referenceRank));
        for (Commit commit = from; commit != to; ) {
            commit = commit.next();
            for (Commit.Touched touched : commit.touched()) {
                if (subscriptions.isWatched(touched.changes().table())) {
                    tables.computeIfAbsent(touched.changes().table(), any -> new ArrayList<>()).add(touched.changes().rows());
                    rowCount += touched.changes().rows().size();
                }
            }
        }
        return tables;
    }

    private void addTable(TableSchema table, List<List<RowChange>> byCommit) {
        Collection<RowChange> rows = byCommit.getFirst();
        if (byCommit.size() > 1) {
            NetChanges net = new NetChanges();
            byCommit.forEach(changes -> changes.forEach(net::add));
            rows = net.rows();
        }
        Map<Match, List<RowChange>> matches = new LinkedHashMap<>();
        for (RowChange row : rows) {
            Match match = new Match(subscriptions.groups(table, row.before()), subscriptions.groups(table, row.after()));
            List<RowChange> matching = matches.computeIfAbsent(match, any -> new ArrayList<>());
            usedBytes += matching.isEmpty() ? (long) (match.before().size() + match.after().size()) * REFERENCE_BYTES : 0;
            if (isOverLimit()) {
                return;
            }
            matching.add(row);
        }
        matches.forEach((match, matching) -> addRows(table, match, matching));
    }

    private void addRows(TableSchema table, Match match, List<RowChange> rows) {
        List<Subscriber> recipients = new ArrayList<>();
        mark(match.before(), BEFORE, recipients);
        mark(match.after(), AFTER, recipients);
        Map<Text, byte[]> texts = new HashMap<>();
        for (Subscriber subscriber : recipients) {
            RowWriter writer = subscriber.view.writer(subscriber.view.spec().position(table));
            byte[] text = texts.computeIfAbsent(new Text(writer, subscriber.draft.seen), wanted -> encode(wanted, rows));
            subscriber.draft.seen = 0;
            if (text.length > 0) {
                usedBytes += REFERENCE_BYTES;
                subscriber.draft.add(table, text);
            }
        }
    }

    private void mark(List<Group> groups, int version, List<Subscriber> recipients) {
        for (Group group : groups) {
            for (Subscriber subscriber : group.subscribers) {
                if (subscriber.draft == null) {
                    subscriber.draft = new Draft();
                    concerned.add(subscriber);
                }
                if (subscriber.draft.seen == 0) {
                    recipients.add(subscriber);
                }
                subscriber.draft.seen |= version;
            }
        }
    }

    private byte[] encode(Text text, List<RowChange> rows) {
        scratch = scratch == null ? new JsonWriter(FIRST_BUFFER_BYTES) : scratch;
        scratch.truncate(0);
        for (RowChange row : rows) {
            if (isOverLimit()) {
                return new byte[0];
            }
            text.writer().writeChange(scratch, (text.seen() & BEFORE) != 0 ? row.before() : null, (text.seen() & AFTER) != 0 ? row.after() : null);
        }
        usedBytes += scratch.length();
        return scratch.toByteArray();
    }
}
