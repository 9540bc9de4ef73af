package dev.understudy.pair.host;

import dev.understudy.base.vlog.EventLog;
import dev.understudy.serve.role.RoleChange;
import dev.understudy.serve.role.RoleStatus;
import dev.understudy.serve.role.ServerId;
import java.util.List;

/** Tells programs that read the log what becomes of this server's part in a database (the manual of ovsdb-server, section "Events"). */
final class RoleEventLog {
    /** How the failover protocol begins to say that a later epoch has ended the epoch of this server. */
    private static final String DEPOSED = "not active any more: ";

    private RoleEventLog() {
    }

    /**
     * The role or the epoch has changed.
     *
     * @param history what was known before, oldest first
     */
    static void changed(String database, List<RoleChange> history, RoleStatus now, String reason) {
        RoleChange before = history.isEmpty() ? null : history.getLast();
        String was = before == null ? "none" : before.role();
        String epoch = Long.toString(now.epoch().number());
        ServerId active = now.epoch().active();
        if (!was.equals(now.role().toString())) {
            EventLog.tell("role", "database", database, "role", now.role().toString(), "was", was, "epoch", epoch, "active", active.name(), "reason", reason);
        }
        if (was.equals("active") && !now.isActive() && reason.startsWith(DEPOSED) && now.epoch().isAfter(before.epoch())) {
            EventLog.tell("fence", "database", database, "epoch", epoch, "active", active.name());
        }
        if (before != null && before.epoch().number() > 0 && now.epoch().isAfter(before.epoch()) && !active.equals(before.epoch().active())) {
            EventLog.tell("failover", "database", database, "epoch", epoch, "active", active.name(), "was", before.epoch().active().name());
        }
    }
}
