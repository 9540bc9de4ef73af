package dev.understudy.pair.vote;

import dev.understudy.pair.protocol.Candidate;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.ServerId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/**
 * Decides when a backup is to be promoted without a person: it must be in sync, miss the active server, and find a majority of the voters who miss
 * it too. Of several candidates the best goes first, and each of the others a moment later, in case those before it fail. A mistake here costs time;
 * whether a promotion is allowed is for the register to say.
 *
 * <p>An automaton for one database: told what is seen, it says what to do. Used by one thread at a time.
 */
public final class Succession {
    /** How long a candidate leaves to the one before it. */
    static final long TURN_MS = 400;
    /** A promotion that has led to nothing after this time is tried again. */
    static final long PROMOTION_LIMIT_MS = 3_000;
    /** How long a server that is there may be active by the register only: it may have been started anew, and take up its part again. */
    static final long RESIGNED_LIMIT_MS = 3_000;
    /** How long everybody must have been there before the first active server is chosen. */
    static final long FIRST_AFTER_MS = 1_500;
    /** When this server did not look for so long, it was held up itself, and what it missed meanwhile says nothing about others. */
    static final long PAUSE_LIMIT_MS = 1_000;
    /** How long after that it looks around before it believes its eyes. */
    static final long SETTLE_MS = 500;

    private static final long NEVER = Long.MIN_VALUE;

    /** What is to be done. */
    public sealed interface Step {
        /** Promote this server, without force. */
        record Promote(String reason) implements Step {}

        /** Propose the first value of the register, with this server as active, and promote it when that is accepted. */
        record Begin() implements Step {}

        /** Call the promotion off: it could not ask the register, and the active server is there again. */
        record GiveUp() implements Step {}

        /** Tell the people who run this server. */
        record Say(String text) implements Step {}
    }

    private final ServerId self;
    private final Set<String> voters;
    private final int majority;
    private final long pauseMs;
    private SuccessionView sight;
    private Epoch epoch = Epoch.NONE;
    /** When the active server changed last, and when the time before, as far as this server has seen; or never. */
    private long changedMs = NEVER;
    private long changedBeforeMs = NEVER;
    private long lookedMs = NEVER;
    private long doubtUntilMs;
    /** Since when there is a reason to promote a server: a majority misses the active one, that one has resigned, or the group is complete without one. */
    private long sinceMs = Long.MAX_VALUE;

    private long promotedMs = NEVER;
    /** What the register said then, as far as this server knew: if it says something else, that was refused. */
    private Register promotedFor = Register.NONE;
    private boolean isHeldBack;

    /**
     * For one database on one server.
     *
     * @param pauseMs the active server changes no more than twice in this time because of silence: when everybody is too busy to answer, one more change makes
     *     it worse
     */
    public Succession(Electorate electorate, long pauseMs) {
        this.self = new ServerId(electorate.self());
        this.voters = Set.copyOf(electorate.voters().stream().map(Voter::name).toList());
        this.majority = electorate.majority();
        this.pauseMs = pauseMs;
    }

    /**
     * Takes what is seen now; called at least every 500 ms, and whenever something has changed.
     *
     * @param nowMs a time that never goes back
     */
    public List<Step> look(SuccessionView now, long nowMs) {
        if (lookedMs != NEVER && nowMs - lookedMs > PAUSE_LIMIT_MS) {
            doubtUntilMs = nowMs + SETTLE_MS;
            forget();
        }
        lookedMs = nowMs;
        sight = now;
        if (!now.register().epoch().equals(epoch)) {
            if (!epoch.equals(Epoch.NONE)) {
                changedBeforeMs = changedMs;
                changedMs = nowMs;
            }
            epoch = now.register().epoch();
            promotedMs = NEVER;
            forget();
        }
        List<Step> steps = new ArrayList<>();
        switch (now.state()) {
            case READY -> consider(steps, nowMs);
            case PROMOTING -> reconsider(steps, nowMs);
            case ACTIVE, UNFIT -> forget();
        }
        return steps;
    }

    private void consider(List<Step> steps, long nowMs) {
        if (nowMs < doubtUntilMs || promotedMs != NEVER && nowMs - promotedMs < PROMOTION_LIMIT_MS && sight.register().equals(promotedFor)) {
            return;
        }
        if (sight.register().version() == 0) {
            begin(steps, nowMs);
        } else if (!sight.register().inSync().contains(self)) {
            forget();
        } else {
            switch (sight.active()) {
                case PRESENT -> forget();
                case RESIGNED -> replace(steps, nowMs, RESIGNED_LIMIT_MS, " is not active any more");
                case UNFIT -> replace(steps, nowMs, 0, " reports that it has failed");
                case SILENT, GONE -> succeed(steps, nowMs);
            }
        }
    }

    /** Chooses the first active server, once everybody is there: so whoever has most cannot be overlooked. */
    private void begin(List<Step> steps, long nowMs) {
        if (!sight.isComplete()) {
            forget();
            return;
        }
        sinceMs = Math.min(sinceMs, nowMs);
        if (nowMs - sinceMs < FIRST_AFTER_MS) {
            return;
        }
        if (sight.others().stream().anyMatch(sight.own()::isRivalOf)) {
            if (!isHeldBack) {
                isHeldBack = true;
                steps.add(new Step.Say("cannot choose the first active server: the servers have unrelated data, so none takes writes. "
                        + "On the one with the right data, run: understudy promote --force"));
            }
        } else if (sight.others().stream().allMatch(other -> Candidate.FIRST.compare(sight.own(), other) < 0)) {
            promotedMs = nowMs;
            steps.add(new Step.Say("no server was active before; promoting this server"));
            steps.add(new Step.Begin());
        }
    }

    /** The active server itself reports that it does not do its work, so the voters need not confirm that. */
    private void replace(List<Step> steps, long nowMs, long delayMs, String reason) {
        sinceMs = Math.min(sinceMs, nowMs);
        if (nowMs - sinceMs >= delayMs + rank() * TURN_MS) {
            promote(steps, epoch.active() + reason, nowMs);
        }
    }

    private void succeed(List<Step> steps, long nowMs) {
        if (!sight.missing().contains(self.name()) || sight.missing().stream().filter(voters::contains).count() < majority) {
            forget();
            return;
        }
        sinceMs = Math.min(sinceMs, nowMs);
        boolean isGone = sight.active() == SuccessionView.Active.GONE;
        boolean isEarly = !isGone && changedBeforeMs != NEVER && nowMs - changedBeforeMs < pauseMs;
        if (!isEarly && nowMs - sinceMs >= rank() * TURN_MS) {
            promote(steps, epoch.active() + (isGone ? " is down" : " is not responding") + ", as a majority of " + voters.size() + " voters confirms",
                    nowMs);
        } else if (isEarly && !isHeldBack) {
            isHeldBack = true;
            steps.add(new Step.Say(epoch.active() + " is unreachable, but the active server has changed twice within " + (nowMs - changedBeforeMs) / 1000
                    + " s; delaying the failover by at most " + pauseMs / 1000 + " s to avoid flapping"));
        }
    }

    private void promote(List<Step> steps, String reason, long nowMs) {
        promotedMs = nowMs;
        promotedFor = sight.register();
        steps.add(new Step.Promote(reason));
    }

    /** A promotion that cannot ask the register keeps this server from following; when there is somebody to follow again, it shall. */
    private void reconsider(List<Step> steps, long nowMs) {
        if (promotedMs != NEVER && sight.active() == SuccessionView.Active.PRESENT && nowMs - promotedMs >= PROMOTION_LIMIT_MS) {
            promotedMs = nowMs;
            steps.add(new Step.GiveUp());
        }
    }

    /** Whether the passing of a short time can lead to a step, although nothing else changes. */
    public boolean isWaiting() {
        return sinceMs != Long.MAX_VALUE || lookedMs < doubtUntilMs;
    }

    /** How many of the others are better. */
    private int rank() {
        Comparator<Candidate> order = Candidate.order(sight.own().lineage());
        return (int) sight.others().stream()
                .filter(other -> sight.register().inSync().contains(other.id()) && order.compare(other, sight.own()) < 0)
                .count();
    }

    private void forget() {
        sinceMs = Long.MAX_VALUE;
        isHeldBack = false;
    }
}
