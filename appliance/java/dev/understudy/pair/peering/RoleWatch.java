package dev.understudy.pair.peering;

import dev.understudy.serve.role.ClientService;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.RoleStatus;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Looks at how things stand with one database, for those who show it and those who asked for a change. Used by what the participation's mailbox does; what any
 * thread may ask says so.
 */
final class RoleWatch {
    /** After what time an answer is given even if it is open what became of something. */
    private static final int OUTCOME_LIMIT_SECONDS = 10;

    private record Question(OperatorRequest asked, CompletableFuture<RequestOutcome> answer) {}

    private final List<Question> questions = new ArrayList<>();
    private ClientService service;
    /** What the participant said last since something was asked for. */
    private String said = "";
    /** What it said first in the present step. */
    private String saidFirst = "";
    /** Why somebody asked for the change that is under way; empty when nobody did. */
    private String cause = "";
    private final Participation.Means means;
    private volatile RoleStatus roleStatus;
    /** Null before the beginning. */
    private RoleStatus.Role role;
    private Epoch epoch = Epoch.NONE;
    private volatile long changedMs;
    private volatile String reason = "";

    RoleWatch(Participation.Means means) {
        this.means = means;
    }

    /** As {@link Participation#roleStatus}; null before the beginning. Any thread. */
    RoleStatus roleStatus() {
        return roleStatus;
    }

    /** When the role changed last, in ms since 1970, or 0. Any thread. */
    long changedMs() {
        return changedMs;
    }

    /** Why it did. Any thread. */
    String reason() {
        return reason;
    }

    void serves(ClientService next) {
        service = next;
    }

    /** Whether clients are served as by an active server, or one that is about to be active or was. */
    boolean leads() {
        return service != null && !(service instanceof ClientService.Backup);
    }

    void steps() {
        saidFirst = "";
    }

    void said(String text) {
        said = text;
        if (saidFirst.isEmpty()) {
            saidFirst = text;
        }
    }

    /** An answer for somebody who asks for something: it is given in time, even if nothing goes on here. Any thread. */
    CompletableFuture<RequestOutcome> newAnswer() {
        CompletableFuture<RequestOutcome> answer = new CompletableFuture<>();
        means.clock().schedule(TimeUnit.SECONDS.toMillis(OUTCOME_LIMIT_SECONDS), () -> answer.complete(new RequestOutcome(false,
                "not done after " + OUTCOME_LIMIT_SECONDS + " seconds" + (roleStatus == null ? "" : " (" + roleStatus.state() + ")")
                + "; it may still complete; run: understudy status")));
        return answer;
    }

    /**
     * Answers, with what becomes of something that is asked for now.
     *
     * @param why why it is
     */
    void begin(OperatorRequest asked, String why, CompletableFuture<RequestOutcome> answer) {
        said = "";
        cause = why;
        questions.add(new Question(asked, answer));
    }

    /** Whether somebody wants to know how things stand after each step, or they have changed in a way that everybody should know. */
    boolean wantsToLook(RoleStatus.Role newRole, Epoch newEpoch, Register newRegister) {
        return !questions.isEmpty() || newRole != role || !newEpoch.equals(epoch) || newRegister.version() != roleStatus.register().version();
    }

    /** Takes how things stand now. */
    void look(RoleStatus now) {
        roleStatus = now.withoutFollowers(PeerTrust::isGuest);
        if (now.role() != role || !now.epoch().equals(epoch)) {
            changedMs = means.dateMs().getAsLong();
            String what = now.role() + " in epoch " + now.epoch() + ": ";
            String why = !cause.isEmpty() ? cause : saidFirst.startsWith(what) ? saidFirst.substring(what.length()) : saidFirst;
            reason = why;
            role = now.role();
            epoch = now.epoch();
            means.own().execute(() -> means.roles().accept(now, why));
        }
        for (Iterator<Question> all = questions.iterator(); all.hasNext(); ) {
            Question question = all.next();
            RequestOutcome outcome = question.asked().outcome(now, said);
            if (outcome != null) {
                question.answer().complete(outcome);
            }
            if (question.answer().isDone()) {
                cause = "";
                all.remove();
            }
        }
    }
}
