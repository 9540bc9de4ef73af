package dev.understudy.support.pair;

import dev.understudy.support.Json;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Two servers of which one is active, and how they are operated. */
public abstract class Pair implements AutoCloseable {
    static final Duration LIMIT = Duration.ofSeconds(90);

    private final Database database;
    private final List<Member> members;
    private Member active;
    private long marks;

    /** @param members two of them; the first is to be active */
    Pair(Database database, List<Member> members) {
        this.database = database;
        this.members = List.copyOf(members);
        active = members.getFirst();
    }

    public final Database database() {
        return database;
    }

    /** The two, always in the same order. */
    public final List<Member> members() {
        return members;
    }

    public final Member active() {
        return active;
    }

    public final Member backup() {
        return members.get(1 - activeNumber());
    }

    /** Which of {@link #members} is active. */
    public final int activeNumber() {
        return members.indexOf(active);
    }

    /** After this the other one is active. */
    final void swap() {
        active = backup();
    }

    /** A backup with --forward-writes takes writes too, so this also checks the role. */
    final boolean isActive(Member member) throws IOException {
        return database.isWritable(member) && member.control("ovsdb-server/sync-status").contains("state: active");
    }

    /** Finds out which of the two takes writes; returns when one does. */
    public final void findActive() {
        Waiting.until(LIMIT, () -> {
            for (Member member : members) {
                if (member.isRunning() && isActive(member)) {
                    active = member;
                    return true;
                }
            }
            return false;
        }, () -> "nobody takes writes: " + this);
    }

    /** Starts all servers on their files, which are there. */
    public abstract void start() throws IOException;

    /** The active server is gone or cut off: what whoever operates this pair does so that the other takes over, until that has been accepted. */
    public abstract void takeOver() throws IOException;

    /** The active server hands over to the other. */
    public abstract void switchOver() throws IOException;

    /** The backup, which had been active, was away with its process. */
    public abstract void restartBackup() throws IOException;

    /** The backup, which had been active, was cut off, and its process is still there. */
    public abstract void reconcileBackup() throws IOException;

    /** Both were away with their processes. The one that was active is active again. */
    public abstract void restartBoth() throws IOException;

    /** Whether a takeover would be accepted, as far as the active server says. The peer's does not say. */
    private boolean isBackupInSync() throws IOException {
        if (!active.program().isOurs()) {
            return true;
        }
        Object status = Json.list(Json.map(Json.untyped(active.control("understudy/status", "--json", database.name()))).get("databases")).getFirst();
        for (Object server : Json.list(Json.map(status).get("servers"))) {
            Map<String, Object> follower = Json.map(server);
            if (Boolean.TRUE.equals(follower.get("in_sync")) && Boolean.TRUE.equals(follower.get("streaming"))) {
                return true;
            }
        }
        return false;
    }

    /** Returns when the active server takes writes. */
    public final void awaitWritable() {
        Waiting.until(LIMIT, () -> database.isWritable(active), () -> "nobody to write to: " + this);
    }

    /** Updates {@link #active} if the servers have changed roles by themselves. Returns false while the roles are unclear. */
    abstract boolean refreshRoles() throws IOException;

    /** A write that is safe to repeat after an unknown outcome. */
    public interface Write {
        void sendTo(Member server) throws IOException;
    }

    /** Commits a write on the active server. A failure includes the servers' logs. */
    public void commit(Write write) throws IOException {
        awaitWritable();
        try {
            write.sendTo(active);
        } catch (IOException e) {
            throw new IOException(e.getMessage() + "; " + this, e);
        }
    }

    /** Returns when the backup shows all that the active server has acknowledged, and may take over. */
    public final void awaitReady() throws IOException {
        commit(server -> database.mark(server, ++marks));
        Waiting.until(LIMIT, () -> database.hasMark(backup(), marks), () -> "the backup does not follow: " + this + statuses());
        awaitInSync();
    }

    /** Returns when the backup may take over. Writes nothing. */
    public final void awaitInSync() {
        Waiting.until(LIMIT, () -> refreshRoles() && isBackupInSync(), () -> "the backup is not in sync: " + this);
    }

    /** What the servers themselves say of the database, as far as they do. */
    private String statuses() {
        StringBuilder text = new StringBuilder();
        for (Member member : members) {
            if (member.program().isOurs() && member.isRunning()) {
                try {
                    text.append(member.name()).append(": ").append(member.control("understudy/status", "--json", database.name())).append('\n');
                } catch (IOException e) {
                    text.append(member.name()).append(" does not say: ").append(e.getMessage()).append('\n');
                }
            }
        }
        return text.toString();
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder("active is to be " + active.name());
        members.forEach(member -> text.append('\n').append(member));
        return text.toString();
    }

    /** Ends the servers and takes their hosts away. */
    @Override
    public void close() {
        members.forEach(Member::close);
        members.forEach(member -> member.host().close());
    }
}
