package dev.understudy.pair.protocol;

import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.ServerId;
import dev.understudy.store.record.Position;
import java.util.OptionalLong;

/**
 * Whether a backup has seen the active server's process end before that could go on without it (rule 5). The active server says at once when it drops a
 * backup, and waits for a grace time after a connection ends. So the backup must have listened until the end, and found the port closed within that time.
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

    ActiveWatch(ParticipantState self) {
        this.self = self;
        this.timing = self.timing;
    }

    void take(Event event, long nowMs) {
        Epoch epoch = self.seen();
        switch (event) {
            case Event.Received(ServerId from, Message message) when from.equals(epoch.active()) && message.epoch().equals(epoch)
                    && (message instanceof Message.Committed || message instanceof Message.Records) -> {
                heardMs = nowMs;
                lostMs = NEVER;
                ended = null;
            }
            case Event.Received(ServerId from, Message.Follow question) when from.equals(epoch.active()) && question.isPromoting() -> {
                heardMs = NEVER; // In a new epoch it goes on alone without a grace time.
                ended = null;
            }
            case Event.Received(ServerId from, Message.Follow question) when from.equals(epoch.active()) && hasLostRecords(question) -> mayHaveResumed = false;
            case Event.Connected(ServerId peer) when peer.equals(epoch.active()) -> mayHaveResumed = true;
            case Event.Disconnected(ServerId peer) when peer.equals(epoch.active()) -> {
                lostMs = lostMs == NEVER ? nowMs : lostMs;
                ended = mayHaveResumed ? null : ended;
            }
            case Event.Ended(ServerId peer) when peer.equals(epoch.active()) && wasListening(nowMs) -> {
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

    /** A server that has come back with less than it had committed does not go on. */
    private boolean hasLostRecords(Message.Follow question) {
        Position vouched = self.vouched();
        return vouched != null && question.probes().getLast().index() < vouched.index();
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
