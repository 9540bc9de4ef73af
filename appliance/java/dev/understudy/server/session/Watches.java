package dev.understudy.server.session;

import dev.understudy.data.monitor.Audience;
import dev.understudy.serve.transact.MessageId;
import dev.understudy.serve.transact.ServedDatabase;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The monitors of one session, by id and by database, so that a request costs nothing for those that it does not concern. Used on the session's loop. */
final class Watches {
    private final Map<MessageId, Watch> byId = new HashMap<>();
    private List<Group> groups = List.of();

    /** The monitors of one database; at least one. */
    static final class Group {
        final ServedDatabase database;
        final Set<Watch> all = LinkedHashSet.newLinkedHashSet(1);
        /** Those that may have something to send. The others are up to date with the audience. */
        final Set<Watch> due = LinkedHashSet.newLinkedHashSet(1);
        /** Null until the first has begun. */
        Audience audience;

        private Group(ServedDatabase database) {
            this.database = database;
        }

        /** Whether a monitor has begun, and the database is not {@code _Server}. */
        boolean hasData() {
            return audience != null && !database.isReserved();
        }
    }

    int size() {
        return byId.size();
    }

    /** Null if there is none. */
    Watch get(MessageId id) {
        return byId.get(id);
    }

    /** A copy, because sending may close the connection and end all monitors. */
    List<Watch> all() {
        return List.copyOf(byId.values());
    }

    /** Immutable, for the same reason. */
    List<Group> groups() {
        return groups;
    }

    List<Watch> of(ServedDatabase database) {
        return groups.stream().filter(group -> group.database == database).flatMap(group -> group.all.stream()).toList();
    }

    void add(Watch watch) {
        byId.put(watch.id, watch);
        watch.group = groups.stream().filter(group -> group.database == watch.database).findAny().orElse(null);
        if (watch.group == null) {
            watch.group = new Group(watch.database);
            groups = Stream.concat(groups.stream(), Stream.of(watch.group)).toList();
        }
        watch.group.all.add(watch);
    }

    void rename(Watch watch, MessageId id) {
        byId.remove(watch.id);
        byId.put(id, watch);
        watch.id = id;
    }

    /** Returns whether it was the last of its database. */
    boolean remove(Watch watch) {
        byId.remove(watch.id);
        watch.group.all.remove(watch);
        watch.group.due.remove(watch);
        if (watch.group.all.isEmpty()) {
            groups = groups.stream().filter(group -> group != watch.group).toList();
        }
        return watch.group.all.isEmpty();
    }
}
