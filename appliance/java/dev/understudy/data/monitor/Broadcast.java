package dev.understudy.data.monitor;

import dev.understudy.base.memory.SharedMemory;
import dev.understudy.data.engine.RowChange;
import dev.understudy.data.engine.TableChanges;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.monitor.Subscriptions.Group;
import dev.understudy.data.monitor.Subscriptions.Subscriber;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.UuidAtom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Makes the updates of all subscribers for a range of commits. Rows that match the same clauses have the same recipients, so they are encoded together, once
 * for each set of columns. An update is a list of such shared texts, and subscribers with the same texts share the update too. Not thread safe.
 */
final class Broadcast {
    private static final byte[] OPEN = {'{'};
    private static final byte[] COMMA = {','};
    private static final byte[] NEXT_TABLE = {'}', ','};
    private static final byte[] END = {'}', '}'};
    /** A buffer or a table that has grown beyond this is not kept for the next run. */
    private static final int KEPT_LIMIT_BYTES = 8 << 10;
    private static final int KEPT_LIMIT_MATCHES = 12;
    /** What a broadcast may take when the budget has nothing left. */
    private static final int LIMIT_MIN_BYTES = 256 << 10;
    /** What a text takes in each update, and a clause in each match. */
    private static final int REFERENCE_BYTES = 12;
    private static final int DRAFT_BYTES = 40;
    // Which versions of a row a subscriber sees, as bits.
    private static final int BEFORE = 1;
    private static final int AFTER = 2;
    /** In a match, this follows the clauses that hold for a row before its change, and precedes those that hold after it. */
    private static final Group CHANGE = new Group();
    private static final Comparator<TableChanges> BY_REFERENCES = Comparator.comparingInt(changes -> changes.table().referenceRank());

    private final Subscriptions subscriptions;
    // The collections are empty between runs.
    private final List<TableChanges> changes = new ArrayList<>();
    private final List<Group> match = new ArrayList<>();
    private final List<Subscriber> concerned = new ArrayList<>();
    private final List<Subscriber> recipients = new ArrayList<>();
    private final Map<Text, byte[]> texts = new HashMap<>();
    private Map<List<Group>, List<RowChange>> matches = new LinkedHashMap<>();
    private JsonWriter scratch = new JsonWriter();
    private Draft empty;
    private long limitBytes;
    private long usedBytes;
    private long draftBytes;

    private record Text(RowWriter writer, int seen) {
        boolean isFor(RowWriter other, int otherSeen) {
            return seen == otherSeen && writer.watched() == other.watched() && writer.format() == other.format();
        }
    }

    /** The texts of an update so far, linked from the last to the first. */
    static final class Draft {
        private final Draft previous;
        /** Null for the empty draft. */
        private final TableSchema table;
        private final byte[] rows;
        private final int pieceCount;
        /** The draft that was last made from this one. The next subscriber with this draft probably gets the same text. */
        private Draft next;
        private Update update;

        private Draft(Draft previous, TableSchema table, byte[] rows) {
            this.previous = previous;
            this.table = table;
            this.rows = rows;
            this.pieceCount = previous == null ? 0 : previous.pieceCount + (previous.table == table ? 2 : 4);
        }

        private Update finish(SharedMemory memory, UuidAtom lastId) {
            if (update == null) {
                update = Update.shared(pieces(), memory, lastId);
            } else if (!update.lastId().equals(lastId)) {
                update = update.withLastId(lastId);
            }
            return update;
        }

        private List<byte[]> pieces() {
            byte[][] pieces = new byte[pieceCount + 1][];
            pieces[pieceCount] = END;
            for (Draft draft = this; draft.previous != null; draft = draft.previous) {
                int at = draft.previous.pieceCount;
                if (draft.table == draft.previous.table) {
                    pieces[at] = COMMA;
                } else {
                    pieces[at] = at == 0 ? OPEN : NEXT_TABLE;
                    pieces[at + 1] = draft.table.encodedName();
                    pieces[at + 2] = OPEN;
                }
                pieces[draft.pieceCount - 1] = draft.rows;
            }
            return Arrays.asList(pieces);
        }
    }

    Broadcast(Subscriptions subscriptions) {
        this.subscriptions = subscriptions;
    }

    /**
     * Passes each subscriber that has an update to the consumer, for the commits after {@code from} up to {@code to}.
     *
     * @return false if the updates would exceed a limit. None is passed on then
     */
    boolean run(Commit from, Commit to, long allowedBytes, long limitRows, BiConsumer<Subscriber, Update> consumer) {
        limitBytes = Math.max(allowedBytes, LIMIT_MIN_BYTES);
        empty = new Draft(null, null, null);
        try {
            if (collectChanges(from, to) > limitRows) {
                return false;
            }
            for (int first = 0; first < changes.size(); ) {
                first = addTable(first);
            }
            if (isOverLimit()) {
                return false;
            }
            SharedMemory memory = new SharedMemory(usedBytes);
            for (int i = 0; i < concerned.size(); i++) {
                Subscriber subscriber = concerned.get(i);
                if (subscriber.draft != empty) {
                    consumer.accept(subscriber, subscriber.draft.finish(memory, subscriber.view.lastId(to)));
                }
            }
            return true;
        } finally {
            reset();
        }
    }

    private void reset() {
        for (int i = 0; i < concerned.size(); i++) {
            concerned.get(i).draft = null;
            concerned.get(i).seen = 0;
        }
        concerned.clear();
        recipients.clear();
        changes.clear();
        match.clear();
        texts.clear();
        clearMatches();
        scratch = scratch.array().length > KEPT_LIMIT_BYTES ? new JsonWriter() : scratch;
        empty = null;
        usedBytes = 0;
        draftBytes = 0;
    }

    private void clearMatches() {
        matches = matches.size() > KEPT_LIMIT_MATCHES ? new LinkedHashMap<>() : matches;
        matches.clear();
    }

    private boolean isOverLimit() {
        return usedBytes + draftBytes + 2L * scratch.array().length > limitBytes;
    }

    /** Collects the changes of the watched tables, in the order in which clients get the tables, and then oldest first. Returns the number of rows. */
    private long collectChanges(Commit from, Commit to) {
        long rowCount = 0;
        for (Commit commit = from; commit != to; ) {
            commit = commit.next();
            for (Commit.Touched touched : commit.touched()) {
                if (subscriptions.isWatched(touched.changes().table())) {
                    changes.add(touched.changes());
                    rowCount += touched.changes().rows().size();
                }
            }
        }
        changes.sort(BY_REFERENCES);
        return rowCount;
    }

    /** Adds the table whose changes begin at an index. Returns the index at which they end. */
    private int addTable(int first) {
        TableSchema table = changes.get(first).table();
        int end = first + 1;
        while (end < changes.size() && changes.get(end).table() == table) {
            end++;
        }
        for (RowChange row : end == first + 1 ? changes.get(first).rows() : merge(changes.subList(first, end))) {
            addToMatches(table, row);
            if (isOverLimit()) {
                return changes.size();
            }
        }
        matches.forEach((groups, rows) -> addRows(table, groups, rows));
        clearMatches();
        return end;
    }

    private static Collection<RowChange> merge(List<TableChanges> byCommit) {
        NetChanges net = new NetChanges();
        Consumer<RowChange> adder = net::add;
        byCommit.forEach(one -> one.rows().forEach(adder));
        return net.rows();
    }

    private void addToMatches(TableSchema table, RowChange row) {
        match.clear();
        subscriptions.addGroups(table, row.before(), match);
        match.add(CHANGE);
        subscriptions.addGroups(table, row.after(), match);
        if (match.size() == 1) {
            return;
        }
        List<RowChange> rows = matches.get(match);
        if (rows == null) {
            rows = new ArrayList<>(1);
            matches.put(new ArrayList<>(match), rows);
            usedBytes += (long) match.size() * REFERENCE_BYTES;
        }
        rows.add(row);
    }

    private void addRows(TableSchema table, List<Group> groups, List<RowChange> rows) {
        findRecipients(groups);
        Text wanted = null;
        byte[] text = null;
        for (int i = 0; i < recipients.size(); i++) {
            Subscriber subscriber = recipients.get(i);
            RowWriter writer = subscriber.view.writer(subscriber.view.spec().position(table));
            if (wanted == null || !wanted.isFor(writer, subscriber.seen)) {
                // Mostly all recipients get one text, and the table stays empty.
                if (wanted != null) {
                    texts.put(wanted, text);
                }
                wanted = new Text(writer, subscriber.seen);
                text = texts.isEmpty() ? null : texts.get(wanted);
                text = text == null ? encode(wanted, rows) : text;
            }
            subscriber.seen = 0;
            if (text.length > 0 && !isOverLimit()) {
                subscriber.draft = extend(subscriber.draft, table, text);
            }
        }
        recipients.clear();
        texts.clear();
    }

    private void findRecipients(List<Group> groups) {
        int version = BEFORE;
        for (int g = 0; g < groups.size(); g++) {
            version = groups.get(g) == CHANGE ? AFTER : version;
            List<Subscriber> subscribers = groups.get(g).subscribers;
            for (int i = 0; i < subscribers.size(); i++) {
                Subscriber subscriber = subscribers.get(i);
                if (subscriber.draft == null) {
                    subscriber.draft = empty;
                    concerned.add(subscriber);
                }
                if (subscriber.seen == 0) {
                    recipients.add(subscriber);
                }
                subscriber.seen |= version;
            }
        }
    }

    private Draft extend(Draft draft, TableSchema table, byte[] text) {
        usedBytes += REFERENCE_BYTES;
        if (draft.next == null || draft.next.rows != text) {
            draft.next = new Draft(draft, table, text);
            draftBytes += DRAFT_BYTES;
        }
        return draft.next;
    }

    private byte[] encode(Text text, List<RowChange> rows) {
        scratch.truncate(0);
        for (int i = 0; i < rows.size(); i++) {
            if (isOverLimit()) {
                return new byte[0];
            }
            RowChange row = rows.get(i);
            text.writer().writeChange(scratch, (text.seen() & BEFORE) != 0 ? row.before() : null, (text.seen() & AFTER) != 0 ? row.after() : null);
        }
        usedBytes += scratch.length();
        return scratch.toByteArray();
    }
}
