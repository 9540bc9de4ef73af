package dev.understudy.net.group;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** What is known of each member, and the listeners to changes of it. One thread changes it, and any may read it. */
final class Roster {
    private static final Logger LOG = LoggerFactory.getLogger("group");

    private final GroupSettings settings;
    private final LongSupplier wallMs;
    private final GroupLog log;
    private final Map<String, Entry> entries = new ConcurrentHashMap<>();
    private final List<GroupListener> listeners = new ArrayList<>();
    private volatile Map<String, ActiveServer> actives = Map.of();

    /**
     * @param run the member's latest
     * @param missed the members that it could not reach at its last heartbeat
     * @param cause why this server cannot reach it; null if it can, or if it is still trying for the first time
     */
    private record Entry(Member member, long run, Set<String> missed, Suspicion.Cause cause) {
        boolean isPresent() {
            return member.presence() == Presence.PRESENT;
        }

        boolean isMissed() {
            return cause != null || member.presence() == Presence.LEFT;
        }
    }

    /** @param wallMs the time in milliseconds of the UNIX epoch */
    Roster(GroupSettings settings, long ownRun, LongSupplier wallMs, GroupLog log) {
        this.log = log;
        this.settings = settings;
        this.wallMs = wallMs;
        for (MemberAddress address : settings.members()) {
            boolean isSelf = address.name().equals(settings.name());
            Member member = new Member(address, isSelf, isSelf ? Presence.PRESENT : Presence.UNSEEN, wallMs.getAsLong(), Publication.NONE, 0);
            entries.put(address.name(), new Entry(member, isSelf ? ownRun : 0, Set.of(), null));
        }
    }

    /** All members, in the order of the list. */
    List<Member> members() {
        return settings.members().stream().map(address -> member(address.name())).toList();
    }

    /** Null if the group has no such member. */
    Member member(String name) {
        Entry entry = entries.get(name);
        return entry == null ? null : entry.member;
    }

    boolean isPresentAsAnotherRun(String name, long run) {
        Entry entry = entries.get(name);
        return entry.isPresent() && entry.run != run;
    }

    /** The members that this server cannot reach. */
    Set<String> missed() {
        return entries.values().stream().filter(Entry::isMissed).map(entry -> entry.member.name()).collect(Collectors.toSet());
    }

    /** The present members, this one included, that cannot reach one member. */
    Set<String> missing(String name) {
        return entries.values().stream().filter(entry -> entry.isPresent() && (entry.member.isSelf() ? missed() : entry.missed).contains(name))
                .map(entry -> entry.member.name()).collect(Collectors.toSet());
    }

    ActiveServer active(String database) {
        return actives.get(database);
    }

    /** Adds a listener and tells it everything. */
    void listen(GroupListener listener) {
        listeners.add(listener);
        members().forEach(member -> tell(listener, to -> to.changed(member)));
        actives.forEach((database, active) -> tell(listener, to -> to.activeChanged(database, active)));
    }

    void heard(String name, Heartbeat heartbeat) {
        if (isPresentAsAnotherRun(name, heartbeat.run())) {
            suspected(new Suspicion(name, Suspicion.Cause.RESTARTED));
        }
        Entry old = entries.get(name);
        Presence presence = heartbeat.isLeaving() ? Presence.LEFT : Presence.PRESENT;
        if (presence == Presence.LEFT && old.member.presence() != presence) {
            log.write(Level.INFO, "member " + name + " has left");
        } else if (presence == Presence.PRESENT && old.run != heartbeat.run()) {
            log.write(Level.INFO, "member " + name + " has joined the group (" + old.member.address().place() + ")");
        } else if (presence == Presence.PRESENT && !old.isPresent()) {
            log.write(Level.INFO, "member " + name + " is responding again");
        }
        replace(new Entry(publishing(with(old.member, presence), heartbeat.publication()), heartbeat.run(), heartbeat.missed(), null));
    }

    /** What this server publishes itself. */
    void published(Publication own) {
        Entry old = entries.get(settings.name());
        replace(new Entry(publishing(old.member, own), old.run, old.missed, null));
    }

    /** A process that ends can seem silent at first, so a later refusal corrects the cause. A member that was never heard is missed, but not reported. */
    void suspected(Suspicion suspicion) {
        Entry old = entries.get(suspicion.member());
        boolean isCorrection = old.cause == Suspicion.Cause.SILENT && suspicion.cause() == Suspicion.Cause.CLOSED;
        if (old.isMissed() && !isCorrection) {
            return;
        } else if (old.member.presence() == Presence.UNSEEN) {
            replace(new Entry(old.member, old.run, old.missed, suspicion.cause()));
            return;
        }
        log.write(Level.WARN, "member " + suspicion.member() + " " + suspicion.cause().text() + "; see \"understudy status\"");
        // First, so that a listener knows the cause when it learns of the change.
        tellAll(listener -> listener.suspected(suspicion));
        replace(new Entry(with(old.member, Presence.SUSPECTED), old.run, old.missed, suspicion.cause()));
    }

    private Member with(Member old, Presence presence) {
        return presence == old.presence() ? old : new Member(old.address(), old.isSelf(), presence, wallMs.getAsLong(), old.publication(), old.publishedMs());
    }

    private Member publishing(Member old, Publication publication) {
        return old.publishedMs() > 0 && publication.equals(old.publication()) ? old
                : new Member(old.address(), old.isSelf(), old.presence(), old.sinceMs(), publication, wallMs.getAsLong());
    }

    private void replace(Entry entry) {
        if (!entry.equals(entries.put(entry.member.name(), entry))) {
            tellAll(listener -> listener.changed(entry.member));
            findActives();
        }
    }

    /** The latest epoch of each database counts, whichever member reports it: a server that was deposed unawares still calls itself active. */
    private void findActives() {
        Map<String, ActiveServer> found = new HashMap<>();
        for (Entry entry : entries.values()) {
            for (DatabaseReport report : entry.member.publication().databases()) {
                if (!report.active().isEmpty() && !isUnrelatedRival(report)) {
                    found.merge(report.database(), new ActiveServer(report.active(), report.epoch(), List.of()), Roster::later);
                }
            }
        }
        Map<String, ActiveServer> before = actives;
        found.replaceAll((database, active) -> new ActiveServer(active.name(), active.epoch(), remotesOf(active.name())));
        actives = Map.copyOf(found);
        found.forEach((database, active) -> {
            if (!active.equals(before.get(database))) {
                tellAll(listener -> listener.activeChanged(database, active));
            }
        });
    }

    /**
     * Whether a report is of an unrelated history, while another member is active in this server's. Epochs of different histories are not comparable.
     * Without such a member, every report counts, so that a backup finds the server whose copy is to replace its own.
     */
    private boolean isUnrelatedRival(DatabaseReport report) {
        DatabaseReport own = entries.get(settings.name()).member.publication().report(report.database());
        return own != null && !own.lineage().equals(report.lineage()) && entries.values().stream().map(entry -> entry.member)
                .filter(member -> !member.isSelf() && member.presence() == Presence.PRESENT).map(member -> member.publication().report(own.database()))
                .anyMatch(other -> other != null && other.role() == DatabaseReport.Role.ACTIVE && other.epoch() > 0 && other.lineage().equals(own.lineage()));
    }

    private static ActiveServer later(ActiveServer one, ActiveServer other) {
        int order = Long.compare(one.epoch(), other.epoch());
        return order > 0 || order == 0 && one.name().compareTo(other.name()) >= 0 ? one : other;
    }

    private List<String> remotesOf(String name) {
        Entry entry = entries.get(name);
        return entry == null ? List.of() : entry.member.publication().remotes();
    }

    private void tellAll(Consumer<GroupListener> message) {
        List.copyOf(listeners).forEach(listener -> tell(listener, message));
    }

    private static void tell(GroupListener listener, Consumer<GroupListener> message) {
        try {
            message.accept(listener);
        } catch (RuntimeException mistake) {
            LOG.error("internal error while handling a change in the group; please report this bug", mistake);
        }
    }
}
