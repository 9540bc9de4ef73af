package dev.understudy.pair.protocol;

import dev.understudy.serve.role.ServerId;
import dev.understudy.store.record.LogEntry;
import dev.understudy.store.record.Position;
import java.util.List;

/** What a follower knows of the records that its source sends: how far they are committed, and what it has told the source to be on disk here. */
final class FollowerReports {
    private final ParticipantState self;
    /** What the source has committed, as far as known. */
    private long committed;
    /** What the source had committed when it began to send records; or never. */
    private long goal;
    /** What the source was told last, and when. */
    private Position reported;
    private long reportedMs;

    FollowerReports(ParticipantState self) {
        this.self = self;
    }

    /** The source is about to send records. */
    void begin() {
        committed = 0;
        goal = Long.MAX_VALUE;
        reported = null;
    }

    /**
     * The source says up to where everything is committed.
     *
     * @param isSure whether that was all, as it says by itself, not with records
     */
    void learn(long index, boolean isSure) {
        committed = Math.max(committed, index);
        if (isSure) {
            goal = Math.min(goal, index);
        }
    }

    /**
     * The records that are not here yet; null when they do not join what is here.
     *
     * @param before the position after which they come
     */
    List<? extends LogEntry> news(Position before, List<? extends LogEntry> records) {
        long known = self.log.last().index() - before.index();
        if (known >= records.size() && known >= 0) {
            return List.of();
        }
        Position meeting = known < 0 ? null : known == 0 ? before : records.get((int) known - 1).position();
        return self.log.last().equals(meeting) ? records.subList((int) known, records.size()) : null;
    }

    /**
     * Shows what is committed; returns whether that is news.
     *
     * @param source who says so
     */
    boolean release(ServerId source) {
        long before = self.released();
        self.release(committed);
        if (committed >= self.released() && source.equals(self.seen().active())) {
            self.confirm();
        }
        return self.released() > before;
    }

    /** Tells the source what is on disk, if that is news or it has not heard from this server for a while. */
    void report(ServerId source, long nowMs) {
        Position held = self.held();
        if (held.index() >= goal) {
            self.catchUp();
        }
        if (!held.equals(reported) || nowMs - reportedMs >= self.timing.heartbeatMs() / 2) {
            reported = held;
            reportedMs = nowMs;
            self.send(source, new Message.Held(self.seen(), held));
        }
    }
}
