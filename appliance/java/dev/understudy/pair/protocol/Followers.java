package dev.understudy.pair.protocol;

import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.FollowerStatus;
import dev.understudy.serve.role.LagClock;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.ServerId;
import dev.understudy.store.record.LogEntry;
import dev.understudy.store.record.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Those who follow this server, and what they are sent. The active server sends backups all that it has, and replicas what is committed; a server that is not
 * active has replicas only, to which it passes on what it knows to be committed.
 */
final class Followers {
    /** For how long a follower is remembered that is gone and does not count: replicas may have another name each time they start. */
    private static final long GONE_LIMIT_MS = 3_600_000;

    private final ParticipantState self;
    private final boolean isActive;
    /** Whether what is committed here is so in the latest epoch that this server knows of, and all that was committed before. */
    private boolean isSure;
    private final Map<ServerId, Follower> followers = new TreeMap<>();
    private final LagClock lagClock = new LagClock();

    /** @param isActive whether this server is active, and so has backups */
    Followers(ParticipantState self, boolean isActive) {
        this.self = self;
        this.isActive = isActive;
    }

    /**
     * Waits for a server that counts whether it follows or not.
     *
     * @param held up to where it has everything on disk, as far as is known
     */
    void expect(ServerId server, long held, long nowMs) {
        Follower follower = new Follower(nowMs);
        follower.held = held;
        followers.put(server, follower);
    }

    /** What is known of a follower; null when nothing is. */
    Follower of(ServerId server) {
        return followers.get(server);
    }

    /** All of them, by name. */
    Set<Map.Entry<ServerId, Follower>> all() {
        return followers.entrySet();
    }

    /** The least index that all servers of a value have reported to have on disk, or a lower one that is given. */
    long leastHeld(Register value, long atMost) {
        long least = atMost;
        for (ServerId server : value.inSync()) {
            if (!server.equals(self.id)) {
                Follower follower = followers.get(server);
                least = Math.min(least, follower == null ? 0 : follower.held);
            }
        }
        return least;
    }

    /** Whether a server follows and has everything up to an index on disk. */
    boolean hasAll(ServerId server, long end) {
        Follower follower = followers.get(server);
        return follower != null && follower.isStreaming && follower.held >= end;
    }

    /** How many of the servers of a value follow now. */
    int streaming(Register value) {
        int count = 0;
        for (ServerId server : value.inSync()) {
            Follower follower = followers.get(server);
            if (follower != null && follower.isStreaming) {
                count++;
            }
        }
        return count;
    }

    void lose(ServerId server, long nowMs) {
        Follower follower = followers.get(server);
        if (follower != null) {
            follower.stop(nowMs);
        }
    }

    void leave(ServerId server) {
        Follower follower = followers.get(server);
        if (follower != null) {
            follower.hasLeft = true;
        }
    }

    void forget(ServerId server) {
        followers.remove(server);
    }

    /** Says whether what is committed here is so in the latest epoch that this server knows of, and all that was committed before. */
    void setSure(boolean sure) {
        isSure = sure;
    }

    boolean isSure() {
        return isSure;
    }

    /** Takes what a follower says. */
    void hear(ServerId from, Message message, long nowMs) {
        switch (message) {
            case Message.Follow(Epoch epoch, long question, List<Position> probes, boolean replica, Position told, boolean isPromoting)
                    when isServed(replica) && (!isPromoting || mayConsent(from)) -> {
                // Records that arrived after the answer would not join its log, and make it compare again: for as long as writes go on.
                if (followers.containsKey(from)) {
                    followers.get(from).isComparing = true;
                }
                Position common = lastHeld(probes);
                long reached = common == null ? probes.getFirst().index() - 1 : common.index();
                boolean isBehind = !isActive && (!isSure || reached >= self.released());
                self.send(from, new Message.Common(self.seen(), question, common, isBehind, self.ancestry().branches()));
            }
            case Message.Copy(Epoch epoch, boolean replica) when isServed(replica) -> {
                if (followers.get(from) != null) {
                    followers.get(from).replace(self.released());
                }
                self.add(new Effect.SendCopy(from, self.seen()));
            }
            case Message.Start(Epoch epoch, boolean replica, Position position) when isServed(replica) && self.log.holds(position) -> {
                Follower follower = followers.computeIfAbsent(from, server -> new Follower(nowMs));
                follower.start(replica, position.index(), nowMs);
                feed(from, follower);
                tell(from);
            }
            // Compaction was faster. Left with what it was sent before, it would wait for ever for what lies between.
            case Message.Start _ when followers.containsKey(from) -> askAgain(from, followers.get(from));
            case Message.Held(Epoch epoch, Position upTo) -> {
                Follower follower = followers.get(from);
                if (follower == null || !follower.isStreaming || follower.isComparing) {
                    self.send(from, new Message.AskAgain(self.seen()));
                } else if (upTo.index() < self.log.first().index() || self.log.holds(upTo)) {
                    follower.hold(upTo.index(), upTo.index() >= self.log.last().index(), nowMs);
                    feed(from, follower);
                    if (follower.hasAll() && follower.told < self.released()) {
                        tell(from);
                    }
                }
            }
            default -> { }
        }
    }

    /** Whether such a follower gets records here: a server that has lost something does not know what of the rest is committed. */
    private boolean isServed(boolean replica) {
        return isActive || replica && !self.hasLost();
    }

    /** A standby answers only the servers that it would ask before its own promotion. With an empty disk it knows none. */
    private boolean mayConsent(ServerId candidate) {
        return isActive || self.register().inSync().contains(candidate);
    }

    private Position lastHeld(List<Position> probes) {
        for (Position probe : probes.reversed()) {
            if (self.log.holds(probe)) {
                return probe;
            }
        }
        return null;
    }

    /** Sends all of them what they do not have. */
    void feed() {
        followers.forEach(this::feed);
    }

    private void feed(ServerId id, Follower follower) {
        if (!follower.isStreaming || follower.isComparing) {
            return;
        }
        if (follower.sent < self.log.first().index()) {
            // Compaction was faster.
            askAgain(id, follower);
            return;
        }
        long end = endFor(follower);
        while (follower.sent < end && follower.hasRoom(self.log.windowBytes() / (follower.isReplica ? followers.size() : 1))) {
            List<? extends LogEntry> entries = self.log.read(follower.sent, end);
            if (entries.isEmpty()) {
                // The file has them no more; the log says so from the next step on.
                return;
            }
            self.send(id, new Message.Records(self.seen(), self.log.at(follower.sent), entries, self.released()));
            follower.send(entries);
            follower.told = self.released();
        }
    }

    private long endFor(Follower follower) {
        return follower.isReplica ? self.released() : self.log.last().index();
    }

    /** Says what is committed. */
    void tell(ServerId id) {
        self.send(id, new Message.Committed(self.seen(), self.released(), isSure, self.register()));
        Follower follower = followers.get(id);
        if (follower != null) {
            follower.told = self.released();
        }
    }

    /** Tells those who get records that more is committed; those to whom some are under way, when they have them, or with the next ones. */
    void advance() {
        followers.forEach((id, follower) -> {
            if (follower.isStreaming) {
                feed(id, follower);
                if (follower.hasAll()) {
                    tell(id);
                }
            }
        });
    }

    /** The log is not the one any more of which they got records. */
    void askAgain(long nowMs) {
        followers.forEach((id, follower) -> {
            if (follower.isStreaming) {
                askAgain(id, follower);
                follower.heardMs = nowMs;
            }
        });
    }

    private void askAgain(ServerId id, Follower follower) {
        follower.isStreaming = false;
        self.send(id, new Message.AskAgain(self.seen()));
    }

    /** Forgets followers that have been gone for long, or have left and were never in sync. Call only while no proposal is open. */
    void forgetGone(long nowMs) {
        followers.entrySet().removeIf(one -> !one.getValue().isStreaming && !self.register().inSync().contains(one.getKey())
                && (nowMs - one.getValue().heardMs >= GONE_LIMIT_MS || one.getValue().hasLeft && !self.members().contains(one.getKey())));
    }

    /** Remembers where the log ends now. */
    void mark(long nowMs) {
        lagClock.mark(self.log.last().index(), nowMs);
    }

    List<FollowerStatus> statuses(long nowMs) {
        List<FollowerStatus> statuses = new ArrayList<>();
        followers.forEach((id, follower) -> {
            long missing = Math.max(0, endFor(follower) - follower.held);
            statuses.add(new FollowerStatus(id, follower.isReplica, follower.isStreaming, follower.held, missing,
                    missing == 0 ? 0 : lagClock.lackingMs(follower.held, nowMs)));
        });
        return statuses;
    }
}
