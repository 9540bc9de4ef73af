package dev.understudy.pair.simulator;

import dev.understudy.pair.protocol.Participant;
import dev.understudy.serve.role.CommitPolicy;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.ServerId;
import dev.understudy.store.record.LogEntry;
import dev.understudy.store.record.Position;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/** Watches a story and says what must never be (docs/failover-protocol.md): each method throws an {@link AssertionError} that names it. */
final class Judge {
    /**
     * Under which epoch something was acknowledged or shown, and who held it.
     *
     * @param hadLost whether the disk of the server that did so, or of one of those in sync, had ever been replaced
     */
    private record Moment(Epoch epoch, Register register, boolean hadLost, long atMs) {
    }

    private record Acknowledged(Position position, Moment moment, ServerId server, long write) {}

    /** @param known the values of the register that led to the one that the server knew of; null where all ask the same register
     * @param hadLost whether the server's disk had ever been replaced, or the server was forced although it said that it lacks something
     * @param atMs when the epoch was asked for
     * @param renounced what the server had put aside before because somebody had forced a promotion */
    private record Fork(Position position, Epoch epoch, ServerId server, boolean force, boolean isAppointed, Set<Register> known, boolean hadLost,
            long atMs, Set<Position> renounced) {
        boolean isOverride() {
            return force || isAppointed;
        }

        boolean excuses(Position position, Moment moment) {
            return excuses(moment) || force && renounced.contains(position);
        }

        /**
         * Whether a promotion may have cost what was acknowledged at a moment: the server was not among those who held it, or has lost its disk since, and a
         * person had said that this does not matter, or a cluster manager could not know of that moment's register from this server.
         */
        boolean excuses(Moment moment) {
            boolean wasInSync = moment.register().inSync().contains(server);
            // Who has lost its memory may use the name of an epoch again, or help an earlier one to go on.
            boolean isAgain = moment.hadLost() && (moment.atMs() > atMs || !wasInSync);
            boolean couldNotKnow = known != null && (isAgain || !known.contains(moment.register()));
            // Forced with an empty disk, it may also take the number of another server's epoch.
            boolean isReused = epoch.equals(moment.epoch()) || force && epoch.number() == moment.epoch().number();
            boolean isLater = epoch.isAfter(moment.epoch()) || hadLost && isReused && atMs > moment.atMs();
            return isOverride() && isLater && (known != null && isAgain || hadLost || !wasInSync && (force || couldNotKnow));
        }
    }

    /** For how long a message may be under way that is not held up. */
    private static final int CROSSING_MS = 25;
    private static final int UNDATED_EPOCHS = 1_000;

    private final CommitPolicy policy;
    private final boolean isManual;
    private final List<SimulatedServer> servers;
    /** Before which position each record came: the tree of all histories that ever were. */
    private final Map<Position, Position> parents = new HashMap<>();
    private final List<Acknowledged> acknowledged = new ArrayList<>();
    private final Map<Long, ServerId> acknowledgers = new HashMap<>();
    private final Map<Long, ServerId> forkers = new HashMap<>();
    /** What was shown, and the earliest epoch under which it was. */
    private final Map<Position, Moment> shown = new HashMap<>();
    private final List<Fork> forks = new ArrayList<>();
    /** The records with which a database got another schema. */
    private final Set<Position> conversions = new HashSet<>();
    /** By server, its first epoch that has two histories. */
    private final Map<ServerId, Epoch> twofold = new HashMap<>();
    /** What came before each value of the registers of servers that ask nobody. */
    private final Map<Register, Register> registers = new HashMap<>();
    /** What epochs somebody has asked for. */
    private final Map<Epoch, Order> orders = new HashMap<>();
    /** When each epoch was last asked for. */
    private final Map<Epoch, Long> proposedMs = new HashMap<>();
    /** What each server has put aside under epochs that somebody had forced. */
    private final Map<ServerId, Set<Position>> renounced = new HashMap<>();
    /** The epochs that somebody has forced, and those that came of an attempt to. */
    private final Set<Epoch> forced = new HashSet<>();
    /** What a promotion has cost that somebody had accepted. */
    private final Set<Position> givenUp = new HashSet<>();
    /** What each server had when a person told it to take a copy instead. */
    private final Map<ServerId, Set<Position>> waived = new HashMap<>();
    /** Whether an operator has told a server not to wait for another. */
    private boolean isAnyForgotten;
    /** Whether a server was promoted with a file that holds only a snapshot. It cannot show that the file was not rewritten. */
    private boolean isAnyParentUnsure;
    private long lost;

    /** @param isManual whether each server has a register of its own, and people decide who is active */
    Judge(CommitPolicy policy, boolean isManual, List<SimulatedServer> servers) {
        this.policy = policy;
        this.isManual = isManual;
        this.servers = servers;
    }

    private Moment now(SimulatedServer server) {
        Register register = server.participant().register();
        boolean hadLost = servers.stream().anyMatch(one -> (one == server || register.inSync().contains(one.id())) && !one.disk().isSame());
        return new Moment(server.participant().epoch(), register, hadLost, server.nowMs());
    }

    private static void fail(String text) {
        throw new AssertionError(text);
    }

    void exists(LogEntry entry, Position before) {
        parents.put(entry.position(), before);
    }

    private Set<Register> past(Register last) {
        Set<Register> past = new HashSet<>();
        for (Register register = last; register != null && past.add(register);) {
            register = registers.get(register);
        }
        return past;
    }

    private Set<Position> history(Position end) {
        Set<Position> history = new HashSet<>();
        for (Position position = end; position != null; position = parents.get(position)) {
            history.add(position);
        }
        return history;
    }

    /** The register changes by allowed steps only. */
    void registerChanges(Register before, Register after) {
        if (after.epoch().equals(before.epoch())) {
            int difference = after.inSync().size() - before.inSync().size();
            boolean isNote = after.inSync().equals(before.inSync()) && !Objects.equals(after.held(), before.held());
            if (difference == 0 && !isNote || difference > 0 && !after.inSync().containsAll(before.inSync())
                    || difference < 0 && !before.inSync().containsAll(after.inSync())) {
                fail("register: " + before + " became " + after);
            }
        } else if (after.epoch().number() != before.epoch().number() + 1
                || !forced.contains(after.epoch()) && !before.inSync().contains(after.epoch().active())) {
            fail("register: " + before + " became " + after);
        }
    }

    /** Whoever hands over has finished what was under way. */
    void proposes(SimulatedServer server, Register next, Order order, int underway) {
        Epoch before = server.participant().register().epoch();
        registers.put(next, server.participant().register());
        Epoch seen = server.participant().epoch();
        if (next.epoch().isAfter(before) && seen.isAfter(before) && !seen.active().equals(server.id()) && !server.isForced()) {
            fail(server.id() + " is promoted without force, and does not know who was in sync in epoch " + seen);
        }
        if (!next.epoch().active().equals(server.id())) {
            orders.put(next.epoch(), new Order(false, false, next));
        } else if (order != null) {
            orders.put(next.epoch(), order);
        }
        if (!next.epoch().equals(before)) {
            proposedMs.put(next.epoch(), server.nowMs());
        }
        if (server.isForced() || forced.contains(before) && server.isUnfinished()) {
            forced.add(next.epoch());
        }
        if (!next.epoch().active().equals(server.id()) && underway > 0) {
            fail(server.id() + " hands over while " + underway + " writes are under way");
        }
    }

    /** A new epoch begins when somebody has said so, with everything that was acknowledged before. */
    void forks(SimulatedServer server, Epoch epoch, Position position) {
        Order order = orders.get(epoch);
        if (order == null && isManual) {
            fail(server.id() + " began epoch " + epoch + " although nobody had said so");
        }
        ServerId other = isManual ? server.id() : forkers.putIfAbsent(epoch.number(), server.id());
        if (other != null && !other.equals(server.id())) {
            fail(other + " and " + server.id() + " both began epoch " + epoch);
        }
        boolean isParentDoubted = server.disk().facts.ancestry().branches().getLast().parent() < server.log().last().index();
        isAnyParentUnsure |= (!forks.isEmpty() || isParentDoubted) && server.log().first().equals(server.log().last());
        boolean isForced = forced.contains(epoch);
        if (isManual && isForced) {
            checkOvertaking(server, epoch);
        }
        boolean hadLost = !server.disk().isSame() || isForced && server.disk().facts.hasLost();
        forks.add(new Fork(position, epoch, server.id(), isForced, isManual && order.isAppointment(), isManual ? past(order.known()) : null,
                hadLost, proposedMs.getOrDefault(epoch, server.nowMs()),
                Set.copyOf(renounced.getOrDefault(server.id(), Set.of()))));
        checkHistory("the log of " + server.id() + ", active in epoch " + epoch + ",", position, epoch);
    }

    /** A force overrides what a partner that is away began some time ago. Two epochs that were both dated within seconds may be in either order. */
    private void checkOvertaking(SimulatedServer server, Epoch epoch) {
        Set<ServerId> partners = server.participant().roleStatus(0).partners();
        if (server.disk().isSame() && forks.stream().anyMatch(fork -> fork.epoch().isAfter(epoch) && fork.epoch().number() < UNDATED_EPOCHS
                && partners.contains(fork.server()) && fork.atMs() < proposedMs.get(epoch) && !server.isConnectedTo(fork.server()))) {
            fail(server.id() + " was forced into epoch " + epoch + ", which an earlier promotion overrides");
        }
    }

    void forgets() {
        isAnyForgotten = true;
    }

    /**
     * A server that takes writes has begun that epoch, and knows of no later one. It does not resume the epoch after a restart if an in-sync server had
     * begun a later one by then.
     *
     * @param bornMs when it was started
     */
    void serves(SimulatedServer server, Epoch epoch, long bornMs) {
        Set<ServerId> inSync = server.participant().register().inSync();
        boolean isResumed = forks.stream().noneMatch(fork -> fork.epoch().equals(epoch) && fork.atMs() >= bornMs);
        if (isManual && isResumed && forks.stream().anyMatch(fork -> fork.epoch().isAfter(epoch) && fork.atMs() < bornMs
                && servers.stream().anyMatch(one -> one != server && one.id().equals(fork.server()) && inSync.contains(one.id()) && one.disk().isSame()))) {
            fail(server.id() + " goes on in epoch " + epoch + " although one that was in sync has been promoted since");
        }
        Set<Position> history = history(server.log().last());
        if (!epoch.active().equals(server.id()) || server.participant().epoch().isAfter(epoch)
                || forks.stream().noneMatch(fork -> fork.epoch().equals(epoch) && history.contains(fork.position()))) {
            fail(server.id() + " is written to in epoch " + epoch + ", which it did not begin or which is over");
        }
    }

    /** Not more is sent than may be under way. */
    void sends(SimulatedServer server, ServerId to, int recordSize, long bytesUnderway) {
        if (bytesUnderway > Participant.WINDOW_BYTES + SimulatedLog.MESSAGE_ENTRIES * recordSize) {
            fail(server.id() + " has sent " + to + " " + bytesUnderway + " bytes that it did not report");
        }
    }

    /** A file begins with another schema, and shows that whether it is committed or not. */
    void converts(Position position) {
        conversions.add(position);
    }

    /**
     * Everything that a server had is as it was once, in an epoch of its own with which it may go on. Then that epoch, and those of this server that came after
     * it, have two histories, of which people keep one: by a promotion, or by having a copy take the place of the other.
     */
    void putBack(Epoch epoch) {
        twofold.merge(epoch.active(), epoch, (one, other) -> one.isAfter(other) ? other : one);
    }

    private boolean isTwofold(Epoch epoch) {
        Epoch first = twofold.get(epoch.active());
        return first != null && !first.isAfter(epoch);
    }

    /** Whether a promotion has decided between two histories of an epoch. */
    private boolean decides(Fork fork, Moment moment) {
        return isTwofold(moment.epoch()) && fork.epoch().isAfter(moment.epoch());
    }

    /** Replicas get only what was shown. */
    void copies(SimulatedServer server, List<? extends LogEntry> entries) {
        for (LogEntry entry : entries) {
            if (server.isReplica() && !shown.containsKey(entry.position()) && !givenUp.contains(entry.position()) && !isTakenOver(entry.position())) {
                fail("replica " + server.id() + " was sent what is not committed: " + entry.position());
            }
        }
    }

    /** Whether a person has made something count that nobody had shown. */
    private boolean isTakenOver(Position position) {
        return forks.stream().anyMatch(fork -> fork.force() && history(fork.position()).contains(position));
    }

    /** With async, what was not on disk when the power of the active server failed is nobody's fault. */
    void lostPower(SimulatedServer server, List<LogEntry> gone) {
        if (isManual && policy instanceof CommitPolicy.Async) {
            Set<Position> positions = gone.stream().map(LogEntry::position).collect(Collectors.toSet());
            lost += acknowledged.stream().filter(one -> positions.contains(one.position())).count();
            acknowledged.removeIf(one -> positions.contains(one.position()));
        }
    }

    /** All that was acknowledged, or in sync modes shown, before an epoch is part of a history, but for what a person has given up. */
    private void checkHistory(String whose, Position end, Epoch before) {
        Set<Position> history = history(end);
        List<Fork> past = forks.stream().filter(fork -> history.contains(fork.position())).toList();
        List<Acknowledged> missing = acknowledged.stream().filter(one -> before.isAfter(one.moment().epoch()) && !history.contains(one.position())
                && !mayLack(past, one.position(), one.moment())).toList();
        if (policy instanceof CommitPolicy.Async(long maximumLag)) {
            Map<Epoch, Long> byEpoch = missing.stream().collect(Collectors.groupingBy(one -> one.moment().epoch(), Collectors.counting()));
            byEpoch.forEach((epoch, count) -> {
                if (count > maximumLag) {
                    fail(whose + " lacks " + count + " writes acknowledged in epoch " + epoch + ", more than the bound of " + maximumLag);
                }
            });
            lost += missing.size();
            missing.forEach(acknowledged::remove);
            return;
        }
        if (!missing.isEmpty()) {
            fail(whose + " lacks acknowledged writes: " + missing.size() + " from " + missing.getFirst());
        }
        shown.forEach((position, moment) -> {
            if (before.isAfter(moment.epoch()) && !history.contains(position) && !mayLack(past, position, moment)) {
                fail(whose + " lacks what was shown: " + position);
            }
        });
    }

    /**
     * Whether a history with these promotions may lack a record. Where people decide, two servers can acknowledge writes after a promotion without
     * evidence, after a disk was replaced, or with async. Then the record must be kept until an operator chooses.
     */
    private boolean mayLack(List<Fork> past, Position position, Moment moment) {
        if (past.stream().anyMatch(fork -> fork.excuses(position, moment) || decides(fork, moment))) {
            return true;
        }
        Set<Position> other = isManual ? history(position) : Set.of();
        List<Fork> rivals = forks.stream().filter(fork -> other.contains(fork.position()) && !past.contains(fork)).toList();
        return maySplit() && (isAnyForgotten || rivals.stream().anyMatch(Fork::isOverride) || past.stream().anyMatch(fork -> !other.contains(fork.position())
                && (fork.atMs() <= moment.atMs() + CROSSING_MS || fork.isOverride() && !rivals.isEmpty())));
    }

    private boolean maySplit() {
        return isManual && (isAnyForgotten || !isOrdinary() || policy instanceof CommitPolicy.Async);
    }

    /** Whether a server's disk has everything that was acknowledged and that nobody has given up. */
    boolean hasAll(SimulatedServer server) {
        Set<Position> history = history(server.log().at(server.log().synced()));
        return acknowledged.stream().allMatch(one -> history.contains(one.position()))
                && shown.keySet().stream().allMatch(history::contains);
    }

    /** Something is visible to readers. */
    void shown(SimulatedServer server, Position position) {
        if (!givenUp.contains(position) && !conversions.contains(position) && !server.disk().isBehind()) {
            Moment known = shown.get(position);
            if (known == null || known.epoch().isAfter(server.participant().epoch())) {
                shown.put(position, now(server));
            }
        }
    }

    /** A writer is told that its write is committed. */
    void acknowledged(SimulatedServer server, Position position, long write) {
        Moment moment = now(server);
        ServerId other = isManual ? server.id() : acknowledgers.putIfAbsent(moment.epoch().number(), server.id());
        if (other != null && !other.equals(server.id())) {
            fail(other + " and " + server.id() + " both acknowledged in epoch " + moment.epoch());
        }
        // Checked at once, because a later force would excuse the loss.
        if (isManual && forks.stream().anyMatch(fork -> fork.epoch().isAfter(moment.epoch()) && !maySplit() && !history(fork.position()).contains(position))) {
            fail(server.id() + " acknowledged " + position + ", although another server was promoted without it");
        }
        boolean isReplaced = (isManual || !forced.isEmpty()) && forks.stream().anyMatch(fork -> fork.epoch().isAfter(moment.epoch()));
        if (policy instanceof CommitPolicy.SyncStrict(int backups) && !isReplaced) {
            long holders = servers.stream().filter(one -> one.disk().hasHeld(position.index())).count();
            if (holders <= backups) {
                fail(server.id() + " acknowledged " + position + " with " + (holders - 1) + " of " + backups + " backups");
            }
        }
        acknowledged.add(new Acknowledged(position, moment, server.id(), write));
    }

    /**
     * A copy takes the place of what a server has. If that lacks something that was shown, the server must know that it does, unless it is a replica.
     */
    void replaced(SimulatedServer server, Position at, boolean isReported) {
        Set<Position> copy = history(at);
        List<Position> surplus = history(server.log().last()).stream().filter(position -> !copy.contains(position)).toList();
        surplus.stream().filter(waived.getOrDefault(server.id(), Set.of())::contains).forEach(givenUp::add);
        discarded(server, server.participant().epoch(), server.isReplica() || server.disk().facts.hasLost() ? List.of() : surplus, isReported);
    }

    /** A person gives up what a server has of an epoch with two histories, whether the copy then comes or its log is cut. */
    void isToBeReplaced(SimulatedServer server) {
        waived.put(server.id(), history(server.log().last()));
    }

    /**
     * A server discards the records that its source lacks. Those that readers have seen may go only if an operator has accepted their loss.
     *
     * @param isReported whether the server says that a person must review it
     */
    void discarded(SimulatedServer server, Epoch under, List<Position> surplus, boolean isReported) {
        checkReport(server, surplus, isReported);
        if (forced.contains(under)) {
            renounced.computeIfAbsent(server.id(), id -> new HashSet<>()).addAll(surplus);
        }
        for (Position entry : surplus) {
            Moment moment = givenUp.contains(entry) ? null : shown.get(entry);
            if ((isManual || !forced.isEmpty()) && moment != null && moment.epoch().isAfter(under)) {
                // Shown in a later epoch, of which this server did not know when it began.
                continue;
            }
            // With async nobody can tell an active server that was put back from one that lost its newest records with its power.
            boolean isUnknown = policy instanceof CommitPolicy.Async && moment != null && isTwofold(moment.epoch());
            boolean isWaived = moment != null && waived.getOrDefault(server.id(), Set.of()).contains(entry);
            boolean isExcused = isUnknown || isWaived || isFork(entry)
                    || moment != null && isOverridden(entry, under);
            if (isExcused) {
                givenUp.add(entry);
            } else if (!(policy instanceof CommitPolicy.Async) && moment != null && !isKept(server, entry)) {
                fail(server.id() + " discarded what had been shown: " + entry);
            }
        }
        shown.keySet().removeAll(givenUp);
        acknowledged.removeIf(one -> givenUp.contains(one.position()));
    }

    /** Whether the history of an epoch has a promotion without evidence that a record's own history lacks. */
    private boolean isOverridden(Position entry, Epoch under) {
        Set<Position> own = history(entry);
        return forks.stream().filter(fork -> fork.epoch().equals(under)).map(fork -> history(fork.position()))
                .anyMatch(history -> forks.stream().anyMatch(fork -> fork.isOverride() && history.contains(fork.position()) && !own.contains(fork.position())));
    }

    /** A server that discards writes which it has acknowledged says so. After an ordinary failover none does. */
    private void checkReport(SimulatedServer server, List<Position> surplus, boolean isReported) {
        Set<Position> accepted = waived.getOrDefault(server.id(), Set.of());
        if (!isReported && server.disk().isSame() && acknowledged.stream().anyMatch(one -> one.server().equals(server.id())
                && one.position().index() <= server.shown() && surplus.contains(one.position()) && !accepted.contains(one.position()))) {
            fail(server.id() + " has discarded acknowledged writes in silence");
        }
        if (isReported && !(policy instanceof CommitPolicy.Async) && isOrdinary()) {
            fail(server.id() + " reports lost writes after an ordinary failover");
        }
    }

    /** Whether no disk was replaced, and nobody was promoted without evidence. */
    private boolean isOrdinary() {
        return forks.stream().skip(1).noneMatch(Fork::isOverride) && servers.stream().allMatch(one -> one.disk().isSame());
    }

    /**
     * A server keeps its records, and asks a person to choose. Only a restore or a force may lead to that, or the promotion of a bare snapshot, once a
     * conversion or a compaction has left two logs without a common record. Where people decide, so may async or a forgotten partner.
     */
    void asksForChoice(SimulatedServer server) {
        if (!maySplit() && isOrdinary() && forced.isEmpty() && !isAnyParentUnsure) {
            fail(server.id() + " needs a person after an ordinary failover");
        }
    }

    private boolean isFork(Position entry) {
        return forks.stream().anyMatch(fork -> fork.position().equals(entry));
    }

    /** Whether another server still has what was shown, and will tell people that there is a choice. */
    private boolean isKept(SimulatedServer server, Position position) {
        return (isManual || !isOrdinary()) && servers.stream().anyMatch(other -> other != server && history(other.log().last()).contains(position));
    }

    /** When all is quiet, all copies are equal and hold everything. */
    void rests() {
        Position end = servers.getFirst().log().last();
        for (SimulatedServer server : servers) {
            if (!server.log().last().equals(end)) {
                fail("at rest " + server.id() + " ends at " + server.log().last() + ", " + servers.getFirst().id() + " at " + end);
            }
            if (server.participant().released() != end.index()) {
                fail("at rest " + server.id() + " shows up to " + server.participant().released() + " of " + end.index());
            }
        }
        checkHistory("at rest the common log", end, new Epoch(Long.MAX_VALUE, servers.getFirst().id()));
        Epoch known = servers.stream().map(server -> server.participant().epoch()).max(Comparator.naturalOrder()).orElseThrow();
        // Whoever has lost its disk and is promoted by force may give a number that was there before: the later one counts.
        Fork last = forks.stream().filter(fork -> !fork.epoch().isAfter(known))
                .reduce((earlier, later) -> earlier.epoch().isAfter(later.epoch()) ? earlier : later).orElseThrow();
        if (!history(end).contains(last.position())) {
            fail("at rest the common log lacks the last promotion, of epoch " + last.epoch());
        }
    }

    long epochs() {
        return forks.size();
    }

    long lost() {
        return lost;
    }
}
