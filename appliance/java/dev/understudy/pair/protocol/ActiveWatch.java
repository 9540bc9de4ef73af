package dev.understudy.pair.protocol;

import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.ServerId;
import dev.understudy.store.record.Position;
import java.util.OptionalLong;

/**
 * Whether a backup has seen the active server's process end before that could go on without it (rule 5). The active server waits for a grace time after
 * a connection ends. So the backup must have listened until the end, and found the port closed within that time. The active server also drops a backup that
 * makes no progress for the answer limit, and that notice may be lost with the process. So the backup must not have come close to that limit.
 */
final class ActiveWatch {
    private static final long NEVER = Long.MIN_VALUE / 2;

    private final ParticipantState self;
    private final Timeouts timing;
    private long heardMs = NEVER;
    /** When the connection ended first after that. */
    private long lostMs = NEVER;
    /** When this process last woke from a long pause; what it read then may be old. */
    private long wokeMs = NEVER;
    private long endedMs = NEVER;
    /** The epoch whose active server has ended; or null. */
    private Epoch ended;
    /** Whether that server has connected again, and so may have this one's consent to go on. */
    private boolean mayHaveResumed;
    /** The last record that came from the active server. */
    private long received;
    /** Whether a long message is arriving, which may hold records or delay them. */
    private boolean isArriving;
    /** What was on disk here at {@link #progressMs}. */
    private long durable;
    /** When this server last got a record on disk, or had all of them there. */
    private long progressMs;
    /** The last record that took long; or 0. Its commit follows either this server's report of it, or the notice of a drop. */
    private long delayed;
    /** When this server last stopped reporting because of a failure. */
    private long failedMs = NEVER;

    ActiveWatch(ParticipantState self) {
        this.self = self;
        this.timing = self.timing;
    }

    void take(Event event, long nowMs) {
        Epoch epoch = self.seen();
        watchProgress(nowMs);
        switch (event) {
            case Event.Received(ServerId from, Message.Committed told) when from.equals(epoch.active()) && told.epoch().equals(epoch) ->
                    hear(told.index(), nowMs);
            case Event.Received(ServerId from, Message.Records sent) when from.equals(epoch.active()) && sent.epoch().equals(epoch) -> {
                received = sent.before().index() + sent.entries().size();
                hear(sent.committed(), nowMs);
            }
            case Event.Arriving(ServerId from) when from.equals(epoch.active()) -> isArriving = true;
            case Event.Failed _ -> failedMs = nowMs;
            case Event.Received(ServerId from, Message.Follow question) when from.equals(epoch.active()) && question.isPromoting() -> {
                heardMs = NEVER; // In a new epoch it goes on alone without a grace time.
                ended = null;
            }
            case Event.Received(ServerId from, Message.Follow question) when from.equals(epoch.active()) && hasLostRecords(question) -> mayHaveResumed = false;
            case Event.Connected(ServerId peer) when peer.equals(epoch.active()) -> mayHaveResumed = true;
            case Event.Disconnected(ServerId peer) when peer.equals(epoch.active()) -> {
                lostMs = lostMs == NEVER ? nowMs : lostMs;
                isArriving = false;
                ended = mayHaveResumed ? null : ended;
            }
            case Event.Ended(ServerId peer) when peer.equals(epoch.active()) && wasListening(nowMs) && wasKeepingUp() -> {
                ended = epoch;
                endedMs = nowMs;
                mayHaveResumed = false;
            }
            case Event.Paused(long durationMs) when durationMs >= timing.graceMs() -> {
                wokeMs = nowMs;
                ended = endedMs < nowMs - durationMs ? ended : null;
            }
            default -> { }
        }
    }

    /** This server has requested a full copy, for which the active server may not wait. */
    void awaitCopy() {
        delayed = self.durable() + 1;
    }

    /** The source has just answered a question, so the notice of any earlier drop has arrived. */
    void follow() {
        received = self.log.last().index();
        delayed = 0;
    }

    private void hear(long committed, long nowMs) {
        heardMs = nowMs;
        lostMs = NEVER;
        ended = null;
        isArriving = false;
        delayed = committed >= delayed || !self.register().inSync().contains(self.id) ? 0 : delayed;
    }

    private void watchProgress(long nowMs) {
        if (self.durable() != durable || durable >= received && !isArriving) {
            durable = self.durable();
            progressMs = nowMs;
        } else if (nowMs - progressMs >= timing.answerLimitMs() / 2) {
            delayed = Math.max(received, durable + 1);
        }
    }

    /** A server that has come back with less than it had committed does not go on. */
    private boolean hasLostRecords(Message.Follow question) {
        Position vouched = self.vouched();
        return vouched != null && question.probes().getLast().index() < vouched.index();
    }

    /** Whether the active server had no reason to drop this one, or has spoken since it would have done so. */
    private boolean wasKeepingUp() {
        return delayed == 0 && heardMs - failedMs >= timing.answerLimitMs() + timing.graceMs();
    }

    private boolean wasListening(long nowMs) {
        return nowMs - lostMs < timing.graceMs() && lostMs - heardMs < timing.answerLimitMs() / 2 && nowMs - wokeMs >= timing.answerLimitMs();
    }

    /** When the active server was last heard, if it was since this one started. */
    OptionalLong heardMs() {
        return heardMs == NEVER ? OptionalLong.empty() : OptionalLong.of(heardMs);
    }

    boolean hasEnded() {
        return self.seen().equals(ended) && !mayHaveResumed;
    }
}
