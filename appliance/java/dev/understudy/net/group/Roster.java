package dev.understudy.net.group;

import dev.understudy.net.group.PublicationCodec.Told;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What is known of each member, and who is told. A member is present because it was heard, answered or is in a view, and suspected because it did not answer;
 * that a view lacks it is a reason to ask it, and no more. Changed by one thread; {@link #members}, {@link #presentRun} and
 * {@link #active} may be read by any.
 */
final class Roster {
    private static final Logger LOG = LoggerFactory.getLogger("group");

    private final GroupSettings settings;
    private final LongSupplier wallMs;
    private final Map<String, Entry> entries = new LinkedHashMap<>();
    private final Set<Incarnation> foreigners = new HashSet<>();
    private final List<GroupListener> listeners = new ArrayList<>();
    private Set<Incarnation> view = Set.of();
    private volatile Map<String, Member> members = Map.of();
    private volatile Map<String, Incarnation> presentRuns = Map.of();
    private volatile Map<String, ActiveServer> actives = Map.of();

    /** A member and which run of it that is about. */
    private static final class Entry {
        private Member member;
        private Incarnation run = Incarnation.NONE;
        /** The run before it, which views and messages may tell of for a while yet. */
        private Incarnation ended = Incarnation.NONE;
        /** The cause of the latest suspicion. */
        private Suspicion.Cause cause;

        Entry(Member member) {
            this.member = member;
        }

        boolean isNews(Incarnation other) {
            return !other.equals(run) && !other.equals(ended);
        }
    }

    /** @param wallMs tells the time in milliseconds of the UNIX epoch */
    Roster(GroupSettings settings, Incarnation self, LongSupplier wallMs) {
        this.settings = settings;
        this.wallMs = wallMs;
        for (MemberAddress address : settings.members()) {
            boolean isSelf = address.name().equals(settings.name());
            Entry entry = new Entry(new Member(address, isSelf, isSelf ? Presence.PRESENT : Presence.UNSEEN, wallMs.getAsLong(),
                    Publication.NONE, 0));
            entry.run = isSelf ? self : Incarnation.NONE;
            entries.put(address.name(), entry);
        }
        show();
    }

    /** All members, in the order of the list. */
    List<Member> members() {
        Map<String, Member> now = members;
        return settings.members().stream().map(address -> now.get(address.name())).toList();
    }

    Member member(String name) {
        return members.get(name);
    }

    /** The run of a member that is present, or {@link Incarnation#NONE}. */
    Incarnation presentRun(String name) {
        return presentRuns.getOrDefault(name, Incarnation.NONE);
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

    /** The runs that are in JGroups' view. */
    void viewed(Set<Incarnation> runs) {
        view = runs;
        for (Incarnation run : runs) {
            Entry entry = entryOf(run);
            if (entry == null) {
                if (foreigners.size() < MemberAddress.MEMBERS_LIMIT && foreigners.add(run)) {
                    LOG.warn("ignoring a server that another member has admitted, but that is not in this server's --group; give all members the same --group");
                }
            } else if (entry.isNews(run)) {
                begin(entry, run);
            }
        }
    }

    /** This run answered at a member's address. It is there, although it may be seconds until a view has it. */
    void answered(Incarnation run) {
        Entry entry = entryOf(run);
        if (entry != null && !entry.member.isSelf() && !run.equals(entry.run)) {
            begin(entry, run);
        }
        heard(run);
    }

    /** A run of a member is there that was not known before. */
    private void begin(Entry entry, Incarnation run) {
        if (entry.member.presence() == Presence.PRESENT) {
            suspected(entry.run, new Suspicion(entry.member.name(), Suspicion.Cause.RESTARTED, 0));
        }
        entry.ended = entry.run;
        entry.run = run;
        Member old = entry.member;
        entry.member = new Member(old.address(), old.isSelf(), old.presence(), old.sinceMs(), old.publication().withoutDatabases(), old.publishedMs());
        change(entry, Presence.PRESENT);
        LOG.info("member {} has joined the group ({})", entry.member.name(), entry.member.address().place());
    }

    /** A run of a member sent a message. */
    void told(Incarnation run, Told told) {
        Entry entry = entryOf(run);
        if (entry == null || entry.member.isSelf()) {
            return;
        }
        switch (told.kind()) {
            case GOODBYE -> left(run);
            case PUBLICATION -> {
                if (entry.isNews(run)) {
                    begin(entry, run);
                }
                if (run.equals(entry.run)) {
                    heard(run);
                    publish(entry, told.publication());
                }
            }
        }
    }

    /** A run of a member has announced that it is leaving. */
    void left(Incarnation run) {
        Entry entry = entryOf(run);
        if (entry != null && !entry.member.isSelf() && run.equals(entry.run) && entry.member.presence() != Presence.LEFT) {
            LOG.info("member {} has left", entry.member.name());
            change(entry, Presence.LEFT);
            findActives();
        }
    }

    /** What this server publishes itself. */
    void published(Publication own) {
        publish(entries.get(settings.name()), own);
    }

    private void publish(Entry entry, Publication publication) {
        Member old = entry.member;
        entry.member = new Member(old.address(), old.isSelf(), old.presence(), old.sinceMs(), publication, wallMs.getAsLong());
        show();
        if (!publication.equals(old.publication())) {
            tellAll(listener -> listener.changed(entry.member));
            findActives();
        }
    }

    /** A run of a member gave a sign of life. */
    void heard(Incarnation run) {
        Entry entry = entryOf(run);
        if (entry != null && run.equals(entry.run) && entry.member.presence() == Presence.SUSPECTED) {
            LOG.info("member {} is responding again", entry.member.name());
            change(entry, Presence.PRESENT);
            findActives();
        }
    }

    /** A run of a member did not answer. A process that ends during a probe seems silent at first, so a later refusal corrects the cause. */
    void suspected(Incarnation run, Suspicion suspicion) {
        Entry entry = entryOf(run);
        if (entry == null || !run.equals(entry.run)) {
            return;
        }
        boolean isNew = entry.member.presence() == Presence.PRESENT;
        boolean wasSilent = entry.member.presence() == Presence.SUSPECTED && entry.cause == Suspicion.Cause.SILENT;
        if (!isNew && !(wasSilent && suspicion.cause() == Suspicion.Cause.CLOSED)) {
            return;
        }
        LOG.warn("member {} {}{}; see \"understudy status\"", entry.member.name(), suspicion.cause().text(),
                suspicion.cause() == Suspicion.Cause.RESTARTED ? "" : " (noticed " + suspicion.afterMs() + " ms ago)");
        entry.cause = suspicion.cause();
        if (isNew) {
            change(entry, Presence.SUSPECTED);
            findActives();
        }
        tellAll(listener -> listener.suspected(suspicion));
    }

    /** Runs that nobody but us will notice: those present that no view has, when they fall silent, and those that are away, when they come back. */
    Set<Incarnation> unwatched() {
        Set<Incarnation> unwatched = new HashSet<>();
        for (Entry entry : entries.values()) {
            boolean isUnwatched = switch (entry.member.presence()) {
                case PRESENT -> !entry.member.isSelf() && !view.contains(entry.run);
                case SUSPECTED, LEFT -> true;
                case UNSEEN -> false;
            };
            if (isUnwatched) {
                unwatched.add(entry.run);
            }
        }
        return unwatched;
    }

    /** The runs of other members that are present. */
    Set<Incarnation> present() {
        Set<Incarnation> present = new HashSet<>();
        for (Entry entry : entries.values()) {
            if (entry.member.presence() == Presence.PRESENT && !entry.member.isSelf()) {
                present.add(entry.run);
            }
        }
        return present;
    }

    private Entry entryOf(Incarnation run) {
        for (Entry entry : entries.values()) {
            if (run.isOf(entry.member.name())) {
                return entry;
            }
        }
        return null;
    }

    private void change(Entry entry, Presence presence) {
        Member old = entry.member;
        entry.member = new Member(old.address(), old.isSelf(), presence, wallMs.getAsLong(), old.publication(), old.publishedMs());
        show();
        tellAll(listener -> listener.changed(entry.member));
    }

    private void show() {
        Map<String, Member> shown = new HashMap<>();
        entries.forEach((name, entry) -> shown.put(name, entry.member));
        presentRuns = entries.values().stream().filter(entry -> entry.member.presence() == Presence.PRESENT)
                .collect(Collectors.toUnmodifiableMap(entry -> entry.member.name(), entry -> entry.run));
        members = Map.copyOf(shown);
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
