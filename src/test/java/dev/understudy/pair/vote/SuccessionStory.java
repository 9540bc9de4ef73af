package dev.understudy.pair.vote;

import dev.understudy.data.value.UuidAtom;
import dev.understudy.pair.protocol.Candidate;
import dev.understudy.pair.vote.Succession.Step;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.ServerId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Data servers and witnesses in a world of which a seed decides: processes end, stand still and come back, links are cut. Each data server has a
 * {@link Succession}. What they replicate is left out; the register is one value that is changed by whoever reaches a majority. The simulator of package
 * {@code failover} says whether anything is lost; here it is told who is replaced by whom, when and why.
 */
final class SuccessionStory {
    private static final UuidAtom LINEAGE = UuidAtom.of(1, 1);
    private static final int LOOK_EVERY_MS = 100;
    private static final int HEAR_EVERY_MS = 250;
    private static final int PROPOSE_EVERY_MS = 500;

    final Random random;
    final Map<String, Member> members = new HashMap<>();
    final List<Voter> voters = new ArrayList<>();
    final List<Change> changes = new ArrayList<>();
    final StringBuilder trace = new StringBuilder();
    private final PriorityQueue<Event> events = new PriorityQueue<>(Comparator.comparingLong(Event::atMs).thenComparingLong(Event::number));
    private long numbers;
    long nowMs = 1_000_000;
    Register register = Register.NONE;

    private record Event(long atMs, long number, Runnable action) {}

    /** A promotion. */
    record Change(long atMs, String from, String to, long unwellMs) {}

    /** One process, and what it believes. */
    static final class Member {
        final String name;
        final boolean hasData;
        final TreeSet<String> cutOff = new TreeSet<>();
        final Map<String, SuccessionView.Active> seen = new HashMap<>();
        private final Map<String, Long> noticing = new HashMap<>();
        Succession succession;
        boolean isUp = true;
        boolean isStopped;
        int life;
        SuccessionView.State state = SuccessionView.State.READY;
        Register known = Register.NONE;
        private long stoppedMs;
        /** When it last had no serving active server within reach. */
        private long missedMs;
        int promotion;

        Member(String name, boolean hasData) {
            this.name = name;
            this.hasData = hasData;
        }

        boolean runs() {
            return isUp && !isStopped;
        }
    }

    /** @param pauseMs as in {@link Succession} */
    SuccessionStory(long seed, int servers, int witnesses, long pauseMs) {
        random = new Random(seed);
        for (int i = 0; i < servers + witnesses; i++) {
            String name = i < servers ? String.valueOf((char) ('a' + i)) : "w" + i;
            voters.add(new Voter(name, "h", i + 1));
            members.put(name, new Member(name, i < servers));
        }
        for (Member member : all()) {
            voters.forEach(other -> member.seen.put(other.name(), SuccessionView.Active.PRESENT));
            begin(member, pauseMs);
            after(random.nextInt(LOOK_EVERY_MS), () -> look(member, pauseMs));
            after(random.nextInt(HEAR_EVERY_MS), () -> lead(member));
        }
    }

    Collection<Member> all() {
        return voters.stream().map(voter -> members.get(voter.name())).toList();
    }

    private void begin(Member member, long pauseMs) {
        if (member.hasData) {
            member.succession = new Succession(Electorate.of(member.name, voters, List.of()), pauseMs);
        }
    }

    void after(long ms, Runnable action) {
        events.add(new Event(nowMs + ms, numbers++, action));
    }

    private int between(int least, int most) {
        return random.nextInt(least, most + 1);
    }

    void say(String text) {
        trace.append(nowMs - 1_000_000).append(" ms: ").append(text).append('\n');
    }

    /** Lets time pass. */
    void play(long ms) {
        long endMs = nowMs + ms;
        while (events.element().atMs <= endMs) {
            Event event = events.remove();
            nowMs = event.atMs;
            Member active = members.get(register.epoch().active().name());
            for (Member member : members.values()) {
                if (active == null || active.state != SuccessionView.State.ACTIVE || !reaches(member, active)) {
                    member.missedMs = nowMs;
                }
            }
            event.action.run();
        }
        nowMs = endMs;
    }

    // ---- the network ----

    boolean reaches(Member from, Member to) {
        return from == to ? from.runs() : from.runs() && to.runs() && hasLink(from, to);
    }

    private static boolean hasLink(Member from, Member to) {
        return !from.cutOff.contains(to.name) && !to.cutOff.contains(from.name);
    }

    private boolean reachesMajority(Member member) {
        return all().stream().filter(other -> reaches(member, other)).count() > voters.size() / 2;
    }

    /** The latest time since which a majority has missed the active server. They need not have missed it at once: each takes time to notice its return. */
    private long unwellMs() {
        return all().stream().map(member -> member.missedMs).sorted(Comparator.reverseOrder()).toList().get(voters.size() / 2);
    }

    private SuccessionView.Active truth(Member from, Member to) {
        return reaches(from, to) ? SuccessionView.Active.PRESENT : !to.isUp && hasLink(from, to) ? SuccessionView.Active.GONE : SuccessionView.Active.SILENT;
    }

    /** Everybody finds out about a change in time, unless there is another before. */
    void changed() {
        for (Member from : all()) {
            for (Member to : all()) {
                SuccessionView.Active truth = truth(from, to);
                if (from != to && from.runs() && truth != from.seen.get(to.name)) {
                    long number = numbers;
                    from.noticing.put(to.name, number);
                    after(switch (truth) {
                        case GONE -> between(5, 100);
                        case SILENT -> between(1_500, 2_300);
                        case PRESENT, RESIGNED, UNFIT -> between(50, 1_500);
                    }, () -> {
                        if (from.noticing.get(to.name) == number && from.runs()) {
                            notice(from, to);
                        }
                    });
                }
            }
        }
    }

    private void notice(Member from, Member to) {
        from.seen.put(to.name, truth(from, to));
    }

    // ---- what befalls a member ----

    void kill(Member member) {
        say(member.name + " is killed");
        member.isUp = false;
        member.life++;
        changed();
    }

    void start(Member member, long pauseMs) {
        say(member.name + " starts");
        member.isUp = true;
        member.isStopped = false;
        member.state = SuccessionView.State.READY;
        member.promotion++;
        // It misses no member until its failure detector says so.
        member.seen.replaceAll((_, _) -> SuccessionView.Active.PRESENT);
        begin(member, pauseMs);
        int life = member.life;
        after(between(100, 2_000), () -> resume(member, life));
        changed();
    }

    /** It was active when it ended, and still is by the register: it takes up its part again. */
    private void resume(Member member, int life) {
        if (life == member.life && member.state == SuccessionView.State.READY && register.epoch().active().name().equals(member.name)) {
            if (reachesMajority(member)) {
                take(member);
            } else {
                after(PROPOSE_EVERY_MS, () -> resume(member, life));
            }
        }
    }

    void stop(Member member) {
        say(member.name + " stands still");
        member.isStopped = true;
        member.stoppedMs = nowMs;
        changed();
    }

    /** What was not heard meanwhile may look like silence to it. */
    void goOn(Member member) {
        say(member.name + " goes on");
        member.isStopped = false;
        if (nowMs - member.stoppedMs > Succession.PAUSE_LIMIT_MS + LOOK_EVERY_MS) {
            all().stream().filter(other -> other != member).forEach(other -> {
                member.seen.put(other.name, SuccessionView.Active.SILENT);
                after(between(50, 400), () -> notice(member, other));
            });
        }
        changed();
    }

    void cut(Member one, Member other) {
        say("the link from " + one.name + " to " + other.name + " is cut");
        one.cutOff.add(other.name);
        changed();
    }

    void reconnect(Member member) {
        say(member.name + " is connected again");
        member.cutOff.clear();
        all().forEach(other -> other.cutOff.remove(member.name));
        changed();
    }

    // ---- the register ----

    private void take(Member member) {
        String before = register.epoch().active().name();
        ServerId active = new ServerId(member.name);
        register = new Register(register.version() + 1, register.epoch().next(active), new TreeSet<>(List.of(active)), null);
        member.known = register;
        member.state = SuccessionView.State.ACTIVE;
        long unwellMs = unwellMs();
        say(member.name + " is active in epoch " + register.epoch() + "; before it " + before + ", last unwell " + (nowMs - unwellMs) + " ms ago");
        changes.add(new Change(nowMs, before, member.name, unwellMs));
    }

    /** Who is active tells those it reaches, counts on them, and goes on without those it does not reach. */
    private void lead(Member member) {
        after(HEAR_EVERY_MS, () -> lead(member));
        if (!member.runs() || member.state != SuccessionView.State.ACTIVE) {
            return;
        }
        Predicate<Member> isLater = other -> reaches(member, other) && other.known.epoch().number() > member.known.epoch().number();
        if (reachesMajority(member) && !register.epoch().equals(member.known.epoch()) || all().stream().anyMatch(isLater)) {
            member.state = SuccessionView.State.READY;
            return;
        }
        if (reachesMajority(member) && random.nextInt(4) == 0) {
            TreeSet<ServerId> inSync = new TreeSet<>(List.of(new ServerId(member.name)));
            all().stream().filter(other -> other.hasData && other.state == SuccessionView.State.READY && reaches(member, other))
                    .forEach(other -> inSync.add(new ServerId(other.name)));
            if (!inSync.equals(register.inSync())) {
                register = new Register(register.version() + 1, register.epoch(), inSync, null);
                member.known = register;
            }
        }
        all().stream().filter(other -> other.state == SuccessionView.State.READY && reaches(member, other)
                && other.known.epoch().number() <= member.known.epoch().number()).forEach(other -> other.known = member.known);
    }

    /** Takes the place of who is active, if the register is as it was known. */
    private void promote(Member member, Register known, int promotion, int life) {
        if (member.promotion != promotion || member.life != life) {
            return;
        }
        if (!member.runs() || !reachesMajority(member)) {
            after(PROPOSE_EVERY_MS, () -> promote(member, known, promotion, life));
        } else if (register.equals(known)) {
            take(member);
        } else {
            member.known = register;
            member.state = SuccessionView.State.READY;
        }
    }

    // ---- what it is all about ----

    private void look(Member member, long pauseMs) {
        after(LOOK_EVERY_MS, () -> look(member, pauseMs));
        if (member.hasData && member.runs()) {
            carryOut(member, member.succession.look(sight(member), nowMs));
        }
    }

    private SuccessionView sight(Member member) {
        String active = member.known.epoch().active().name();
        List<Candidate> others = all().stream().filter(other -> other != member && other.hasData && !other.name.equals(active)
                && member.seen.get(other.name) == SuccessionView.Active.PRESENT && other.state != SuccessionView.State.ACTIVE).map(this::candidate).toList();
        Set<String> missing = all().stream().filter(other -> reaches(member, other) && member.seen.get(other.name) == SuccessionView.Active.PRESENT)
                .filter(other -> other.seen.getOrDefault(active, SuccessionView.Active.PRESENT) != SuccessionView.Active.PRESENT)
                .map(other -> other.name).collect(Collectors.toSet());
        boolean isComplete = member.seen.values().stream().allMatch(SuccessionView.Active.PRESENT::equals);
        return new SuccessionView(candidate(member), member.state, member.known, sightOf(member, members.get(active)), missing, others, isComplete);
    }

    private Candidate candidate(Member member) {
        return new Candidate(new ServerId(member.name), LINEAGE, 100, 0);
    }

    private SuccessionView.Active sightOf(Member member, Member active) {
        if (active == null || active == member) {
            return SuccessionView.Active.PRESENT;
        }
        SuccessionView.Active seen = member.seen.get(active.name);
        return seen == SuccessionView.Active.PRESENT && active.state == SuccessionView.State.READY && reaches(member, active)
                ? SuccessionView.Active.RESIGNED : seen;
    }

    private void carryOut(Member member, List<Step> steps) {
        for (Step step : steps) {
            switch (step) {
                case Step.Promote(String reason) -> {
                    say(member.name + " asks to be active: " + reason);
                    member.state = SuccessionView.State.PROMOTING;
                    int promotion = ++member.promotion;
                    Register known = member.known;
                    after(between(10, 60), () -> promote(member, known, promotion, member.life));
                }
                case Step.Begin begin -> after(between(10, 60), () -> {
                    if (register.version() == 0 && reachesMajority(member)) {
                        take(member);
                    }
                });
                case Step.GiveUp giveUp -> {
                    member.promotion++;
                    member.state = SuccessionView.State.READY;
                }
                case Step.Say(String text) -> say(member.name + ": " + text);
            }
        }
    }
}
