package dev.understudy.data.monitor;

import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.value.UuidAtom;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.stream.IntStream;

/**
 * One monitor of one session: a place in the {@link History} up to which its client knows what it may see. Used by one thread at a time, that of
 * its session; the exceptions say so.
 *
 * <p>Its life: {@link #begin}, and if that says so a {@link #dump}; then {@link #flush} whenever the client can take more, and {@link #hold} when it
 * cannot; {@link #prepare} to change conditions; {@link #close}. Once it has {@link #join joined} an audience, that makes its updates while it keeps up.
 */
public final class Monitor {
    /** What ends the notification that {@link #opening} begins. Must not be changed. */
    public static final byte[] CLOSING = "]}".getBytes(StandardCharsets.US_ASCII);
    /** What a monitor takes beside its conditions and its id. */
    private static final int MONITOR_BYTES = 1 << 10;

    private final Monitors monitors;
    private final MonitorMethod method;
    private final UuidAtom requestedId;
    private final boolean tellsIds;
    private byte[] id;
    private SharedView view;
    /** While the audience carries this: the commit before the updates that are ready, or null if none is. */
    private Commit place;
    private Audience audience;
    private Runnable onDue;
    private Runnable waker;
    private boolean isCarried;
    private final ArrayDeque<Update> ready = new ArrayDeque<>(1);
    /** Whether an update has been sent since the last {@link #refreshId}. */
    private boolean isRecent = true;
    private MergedChanges backlog;
    /** The earlier versions of rows in the backlog as last measured, and the size of the commits that were merged since. */
    private long measuredBytes;
    private long unmeasuredBytes;
    /** The transaction id that the client was told last. */
    private UuidAtom toldId;
    /** Up to which commit the client was told everything. */
    private long toldSequence;
    private Phase phase = Phase.NEW;

    /** Where a monitor is in its life. */
    private enum Phase {
        /** Its client has been told nothing. */
        NEW,
        /** It follows the history. */
        FOLLOWING,
        /** Its conditions are to change at a moment that is not known yet: it stays where it is. */
        AWAITING_MOMENT,
        /** Its conditions change at its place, and what comes after is not told yet. */
        CHANGING,
        /** Nobody listens. */
        CLOSED
    }

    Monitor(Monitors monitors, MonitorRequest request) {
        this.monitors = monitors;
        this.method = request.method();
        this.requestedId = request.lastId();
        this.id = request.id();
        this.tellsIds = request.tellsIds();
        this.view = monitors.acquire(request.key());
    }

    /** How a monitor begins. */
    public sealed interface Beginning {
        /** The transaction id that the client learns with it. */
        UuidAtom lastId();
    }

    /** The client needs the contents: a {@link Monitor#dump} of the same moment. */
    public record Whole(UuidAtom lastId) implements Beginning {}

    /**
     * The client knows the contents up to a transaction that is remembered.
     *
     * @param update the rest, which may be nothing
     * @param correction an update that must follow the reply at once, or null
     */
    public record Continued(Update update, Update correction) implements Beginning {
        @Override
        public UuidAtom lastId() {
            return update.lastId();
        }
    }

    /**
     * Finds out what the client needs to know as much as a moment tells. For a client that continues from a transaction id this takes a time that
     * grows with what happened since; any one thread may then do it, before the monitor is used otherwise.
     */
    public Beginning begin(HistorySnapshot moment) {
        place = moment.commit();
        toldSequence = place.sequence();
        phase = Phase.FOLLOWING;
        toldId = view.lastId(place);
        Continued continued = resumes() ? new Resumption(monitors, view, requestedId, moment).run() : null;
        if (continued == null) {
            return new Whole(tellsIds ? toldId : UuidAtom.ZERO);
        }
        monitors.statistics().resumed.increment();
        return continued;
    }

    /** Takes back a {@link #begin} whose dump has to wait, so that the history since then need not be kept. */
    public void postpone() {
        place = null;
        phase = Phase.NEW;
    }

    private boolean resumes() {
        return method.hasTransactionIds() && !UuidAtom.ZERO.equals(requestedId);
    }

    /** Whether the client wants to continue from a transaction that is not remembered, or has not arrived yet. */
    public boolean asksSinceUnknown() {
        return resumes() && monitors.history().find(requestedId) == null;
    }

    /** Whether {@link #begin} may take long, so that it should not run on a session's thread. */
    public boolean beginMayTakeLong() {
        Commit known = resumes() ? monitors.history().find(requestedId) : null;
        return resumes() && (known == null || !Resumption.isExact(view, known, requestedId) || monitors.limits().isFar(known, monitors.history().head()));
    }

    /** Whether {@link #dump} reads so few rows that it may run on a session's thread. */
    public boolean isSmall(HistorySnapshot moment) {
        return IntStream.range(0, view.spec().size()).map(i -> view.table(moment, i).rowCount()).sum() <= monitors.limits().scannedRows();
    }

    /** The contents at the moment with which this began. Any one thread may call. */
    public Update dump(HistorySnapshot moment, UuidAtom lastId) {
        monitors.dumps().begin(view.spec());
        Update contents = Update.now(new Dump(monitors, view, dump -> {
            for (int i = 0; i < view.spec().size(); i++) {
                dump.add(moment, i, MonitorSelect.INITIAL, view.filter(i), RowFilter.NONE);
            }
        }), lastId);
        return contents != null ? contents : Update.nothing(lastId);
    }

    /** Counts a dump that is sent. */
    public void countDump() {
        monitors.statistics().dumps.increment();
        if (resumes()) {
            monitors.statistics().forgotten.increment();
        }
    }

    /** The memory that this holds for its conditions, and for changes that the history has forgotten. */
    public long heldBytes() {
        return MONITOR_BYTES + id.length + view.heldBytes() + (backlog == null ? 0 : (long) backlog.rowCount() * MergedChanges.ROW_BYTES + measuredBytes);
    }

    /** Whether the client is told transaction ids. It then needs an update even if that turns out to have no row. */
    public boolean tellsIds() {
        return tellsIds;
    }

    /** Equal for monitors of the same tables and columns, whatever their conditions. */
    public Object kind() {
        return view.spec();
    }

    /**
     * Joins the audience of the session's loop, after {@link #begin}.
     *
     * @param noteDue runs now, and whenever {@link #isDue} becomes true
     * @param wake what the audience hands out when this should be flushed or held
     */
    public void join(Audience ofLoop, Runnable noteDue, Runnable wake) {
        onDue = noteDue;
        audience = ofLoop;
        waker = wake;
        audience.add(this, view);
        onDue.run();
    }

    /** Whether {@link #flush} or {@link #hold} may have something to do at the audience's place. */
    public boolean isDue() {
        return !isCarried || !ready.isEmpty();
    }

    Runnable waker() {
        return waker;
    }

    /** Lets the audience make the updates from now on, if this has caught up with it. */
    public void keepUp() {
        if (!isCarried && phase == Phase.FOLLOWING && backlog == null && place == audience.place()) {
            isCarried = true;
            place = null;
            audience.setBehind(this, false);
        }
    }

    /** Continues from a place of its own. The updates that are ready will be made again. */
    public void fallBehind() {
        if (isCarried) {
            isCarried = false;
            place = place != null ? place : audience.place();
            toldSequence = place.sequence();
            ready.clear();
            audience.setBehind(this, true);
            onDue.run();
        }
    }

    /** Takes the audience's update for the commits after {@code from}; returns false if this has a place of its own. */
    boolean take(Commit from, Update update) {
        if (isCarried) {
            place = ready.isEmpty() ? from : place;
            ready.addLast(update);
            onDue.run();
        }
        return isCarried;
    }

    /** As {@link Audience#refreshIds}; returns whether there is an update to send. */
    boolean refreshId() {
        boolean isStale = isCarried && !isRecent && ready.isEmpty() && tellsIds && !MonitorRequest.isUnnamed(id)
                && !view.lastId(audience.place()).equals(toldId);
        isRecent = false;
        return isStale && take(audience.place(), Update.nothing(view.lastId(audience.place())));
    }

    public MonitorMethod method() {
        return method;
    }

    /** The JSON text by which the client calls this monitor, in canonical form; must not be changed. */
    public byte[] id() {
        return id;
    }

    /**
     * Moves on to a commit, unless it is there already. While an audience carries this, that must be its place. Repeat until it returns null.
     *
     * @return what the client is to be told, or null when that is nothing
     */
    public Update flush(Commit head) {
        if (!isCarried) {
            return phase == Phase.FOLLOWING ? advance(head) : null;
        }
        Update update = ready.pollFirst();
        place = ready.isEmpty() ? null : place;
        return told(update);
    }

    /**
     * The commit to {@link #flush} next so that the client is told of each transaction by itself; null when nothing is left up to the head, or so much
     * that it is better told at once.
     */
    public Commit next(Commit head) {
        fallBehind();
        boolean apart = phase == Phase.FOLLOWING && backlog == null && place.sequence() < head.sequence() && !monitors.limits().isFar(place, head);
        return apart ? place.next() : null;
    }

    /** Moves on to the head of the history without its audience, at a cost that does not depend on the other members. Returns as {@link #flush}. */
    public Update flushAlone() {
        Commit head = monitors.history().head();
        if (isCarried && ready.isEmpty() && audience.place() == head) {
            return null;
        }
        fallBehind();
        return flush(head);
    }

    private Update advance(Commit head) {
        Commit from = place;
        if (head.sequence() < from.sequence() || head == from && backlog == null) {
            return null;
        }
        place = head;
        toldSequence = head.sequence();
        if (backlog == null && !monitors.limits().isFar(from, head)) {
            return told(view.update(from, head, merged -> merged.addSeen(view, from, head)));
        }
        MergedChanges merged = backlog != null ? backlog : new MergedChanges(view.spec());
        SharedView seen = view;
        backlog = null;
        return told(Update.later(new Dump(monitors, seen, dump -> {
            ChangeSegment.addSeen(merged, seen, from, head, monitors);
            dump.add(merged);
        }), from, seen.lastId(head)));
    }

    /** How many transactions up to a commit the client was not told of. */
    public long untold(Commit head) {
        long told = !isCarried ? toldSequence : place != null ? place.sequence() : audience.place().sequence();
        return Math.max(0, head.sequence() - told);
    }

    /** Tells the last transaction id once more, without a change; null when there is nothing to tell. */
    public Update repeatLastId() {
        return phase == Phase.FOLLOWING && method.hasTransactionIds() && tellsIds ? Update.nothing(toldId) : null;
    }

    /**
     * An update without rows that replaces the transaction id which the client asked for in vain. Call it after the dump. Null when the client asked for
     * none, or is ovsdb-client, which would only print it.
     */
    public Update replaceRequestedId() {
        return UuidAtom.ZERO.equals(requestedId) || MonitorRequest.isUnnamed(id) ? null : repeatLastId();
    }

    private Update told(Update update) {
        if (update != null) {
            toldId = update.lastId();
            isRecent = true;
        }
        return update;
    }

    /**
     * Must be called in place of {@link #flush} for a client that cannot take more now. What it has missed and the history has forgotten is merged, so
     * that it keeps no more in memory than the rows that differ.
     */
    public void hold(Commit head) {
        if (!ready.isEmpty()) {
            fallBehind();
        }
        Commit oldest = monitors.history().oldest();
        Commit upTo = oldest.sequence() < head.sequence() ? oldest : head;
        if (isCarried || phase != Phase.FOLLOWING && phase != Phase.CHANGING || !monitors.limits().isFar(place, upTo)) {
            return;
        }
        if (backlog == null) {
            backlog = new MergedChanges(view.spec());
            measuredBytes = 0;
            monitors.statistics().backlogs.increment();
        }
        if (phase == Phase.CHANGING) {
            backlog.addAll(view.spec(), place, upTo);
        } else {
            backlog.addSeen(view, place, upTo);
        }
        // Measuring reads the whole backlog, so it waits for changes of a similar size.
        unmeasuredBytes += upTo.retainedBytes() - place.retainedBytes();
        if (unmeasuredBytes > heldBytes() / 2) {
            measuredBytes = backlog.retainedBytes();
            unmeasuredBytes = 0;
        }
        place = upTo;
    }

    /**
     * Begins to change conditions; until {@link ConditionSwitch#finish} this tells nothing.
     *
     * @throws dev.understudy.data.schema.OvsdbException when the change does not fit; nothing has changed then
     */
    public ConditionSwitch prepare(ConditionChange change) {
        if (phase != Phase.FOLLOWING) {
            throw new IllegalStateException("cannot change a monitor during its initial download or another change");
        }
        ConditionSwitch result = new ConditionSwitch(monitors, this, change, change.filters(view.key()));
        fallBehind();
        phase = Phase.AWAITING_MOMENT;
        return result;
    }

    /** The last update of before a change of conditions: the client then knows as much as the moment tells. */
    Update catchUp(HistorySnapshot moment) {
        phase = Phase.CHANGING;
        return advance(moment.commit());
    }

    void keepConditions() {
        phase = phase == Phase.CLOSED ? phase : Phase.FOLLOWING;
    }

    SharedView view() {
        return view;
    }

    /**
     * Ends a change of conditions.
     *
     * @param at the commit at which they changed
     * @param body the rows that come into sight or go, or null when there are none
     * @return what the client is to be told
     */
    Update change(ConditionChange change, SharedViewKey key, Commit at, Update body) {
        if (phase == Phase.CLOSED) {
            return null;
        }
        phase = Phase.FOLLOWING;
        id = change.newId();
        if (key.equals(view.key())) {
            return null;
        }
        SharedView old = view;
        view = monitors.acquire(key);
        if (audience != null) {
            audience.changeView(this, old, view);
        }
        monitors.release(old);
        UuidAtom lastId = view.lastId(at);
        if (body != null) {
            return told(body.withLastId(lastId));
        }
        // An older id would not do any more: what happened since was told under the old conditions, and would be told again under the new.
        return tellsIds && !lastId.equals(toldId) ? told(Update.nothing(lastId)) : null;
    }

    /** The text of the notification with an update up to its body; {@link #CLOSING} follows the body. */
    public byte[] opening(Update update) {
        JsonWriter writer = new JsonWriter(128);
        writeOpening(writer, update);
        return writer.toByteArray();
    }

    /** Writes a whole notification; for updates that are better copied than sent in parts. */
    public void write(JsonWriter writer, Update update) {
        writeOpening(writer, update);
        for (int i = 0; i < update.pieces().size(); i++) {
            byte[] piece = update.pieces().get(i);
            writer.append(piece, 0, piece.length);
        }
        writer.append(CLOSING, 0, CLOSING.length);
    }

    private void writeOpening(JsonWriter writer, Update update) {
        byte[] opening = method.notificationOpening();
        writer.append(opening, 0, opening.length);
        writer.append(id, 0, id.length);
        writer.put(',');
        if (method.hasTransactionIds()) {
            UuidAtom lastId = tellsIds ? update.lastId() : UuidAtom.ZERO;
            writer.put('"').uuidDigits(lastId.high(), lastId.low()).put('"').put(',');
        }
    }

    /** Ends this monitor. Must be called, even if it never began. */
    public void close() {
        if (phase != Phase.CLOSED) {
            phase = Phase.CLOSED;
            if (audience != null) {
                audience.remove(this, view);
            }
            monitors.release(view);
            isCarried = false;
            ready.clear();
            backlog = null;
            place = null;
        }
    }
}
