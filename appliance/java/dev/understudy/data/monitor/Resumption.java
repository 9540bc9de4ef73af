package dev.understudy.data.monitor;

import dev.understudy.data.value.UuidAtom;

/** Works out what a client has missed since the transaction that it names. Used once, by any thread. */
final class Resumption {
    private final Monitors monitors;
    private final SharedView view;
    private final UuidAtom id;
    private final HistorySnapshot moment;

    Resumption(Monitors monitors, SharedView view, UuidAtom id, HistorySnapshot moment) {
        this.monitors = monitors;
        this.view = view;
        this.id = id;
        this.moment = moment;
    }

    /** Whether the client has this server's values of the ephemeral columns that it monitors. */
    static boolean isExact(SharedView view, Commit known, UuidAtom id) {
        return !view.hasEphemeral() || known.isLive() && known.exactId().equals(id);
    }

    /** Null if the client has to download everything. */
    Monitor.Continued run() {
        OlderHistory.Past past = find();
        if (past == null || past.anchor().sequence() > moment.commit().sequence()) {
            return null;
        }
        UuidAtom lastId = view.lastId(moment.commit());
        boolean isExact = isExact(view, past.known(), id);
        if (isExact && past.known() == past.anchor()) {
            return continued(view.update(past.known(), moment.commit(), merged -> merge(past, merged)), lastId, null);
        }
        EphemeralRefresh refresh = new EphemeralRefresh(view, moment, !past.known().isLive());
        if (!refresh.isPossible()) {
            return null;
        }
        MergedChanges missed = new MergedChanges(view.spec());
        merge(past, missed);
        Update correction = view.encode(refresh.apply(missed), lastId);
        // No server knows this id. A client that loses its connection between the two updates has blank values, and must not resume with them.
        UuidAtom firstId = correction == null ? lastId : UuidAtom.of(~lastId.high(), lastId.low());
        return continued(view.encode(missed, firstId), firstId, correction);
    }

    private OlderHistory.Past find() {
        Commit known = monitors.history().find(id);
        OlderHistory older = monitors.older();
        return known != null ? new OlderHistory.Past(known, known, known) : older == null ? null : older.find(id, moment);
    }

    private void merge(OlderHistory.Past past, MergedChanges merged) {
        ChangeSegment.addSeen(merged, view, past.known(), past.end(), monitors);
        ChangeSegment.addSeen(merged, view, past.anchor(), moment.commit(), monitors);
    }

    private static Monitor.Continued continued(Update update, UuidAtom lastId, Update correction) {
        return new Monitor.Continued(update != null ? update : Update.nothing(lastId), correction);
    }
}
