package dev.understudy.pair.forward;

import dev.understudy.data.json.JsonReader;
import dev.understudy.serve.forward.ForwardMessage;
import dev.understudy.serve.forward.IncomingTransactions;
import dev.understudy.serve.forward.OutgoingTransactions;
import dev.understudy.serve.role.ClientService;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.RoleStatus;
import dev.understudy.serve.role.ServerId;
import dev.understudy.serve.transact.PendingTransaction;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Decides where the writes of one copy's clients go, and takes those of its backups while it is active. Used on the database's writer. */
public final class Forwarder implements OutgoingTransactions.Route {
    /** How often {@link #review} must be called while anything happens. Otherwise twice a second is enough. */
    public static final int REVIEW_PERIOD_MS = 100;

    /** Writes wait this long for an active server. Then the backup is read-only until it has one. */
    private static final int WAIT_LIMIT_MS = 5_000;
    /** How long a term may take to settle. Then the clients with unanswered transactions are disconnected. */
    private static final int SETTLE_LIMIT_MS = 2_000;
    /** The same after a promotion that has left the other server behind: it is probably dead, and all writes here wait. */
    private static final int FAILOVER_SETTLE_LIMIT_MS = 250;
    private static final long NEVER = Long.MAX_VALUE;

    private final ForwardingCopy copy;
    private final OutgoingTransactions outgoing;
    private final Map<String, GrantedTerm> granted = new TreeMap<>();
    /** Null between terms. */
    private RequestedTerm term;
    private long lastTerm;
    /** The epoch in which this server takes writes, or null. */
    private Epoch led;
    /** Since when no server has been deciding on writes. */
    private long waitingSinceMs = NEVER;
    private boolean isForwarding;
    private boolean isReviewDue;
    private boolean isClosed;

    /** @param random keeps the terms of different starts apart */
    public Forwarder(ForwardingCopy copy, long random) {
        this.copy = copy;
        this.lastTerm = random >>> 2;
        this.outgoing = new OutgoingTransactions(copy, this);
    }

    /** The epoch in which this server takes writes, or null. */
    public Epoch led() {
        return led;
    }

    /** Whether writes are forwarded, or wait for an active server. */
    public boolean isForwarding() {
        return isForwarding;
    }

    /** Also call this whenever the copy's service has changed, before the next transaction is executed. */
    public void review() {
        if (isClosed) {
            return;
        }
        ClientService service = copy.service();
        led = switch (service) {
            case ClientService.Active active -> active.epoch();
            case ClientService.Refusing refusing -> refusing.mayBeDeposed() ? null : refusing.epoch();
            case ClientService.Draining draining -> draining.epoch().equals(led) ? led : null;
            case ClientService.Backup _ -> null;
        };
        granted.values().removeIf(one -> !one.review(led != null));
        reviewTerm();

        boolean decidesHere = term == null && (led != null || service instanceof ClientService.Refusing);
        waitingSinceMs = decidesHere || leader() != null ? NEVER : Math.min(waitingSinceMs, copy.nowMs());
        route(!decidesHere && !hasWaited(WAIT_LIMIT_MS) || outgoing.hasTold());
        if (isForwarding && waitingSinceMs != NEVER && !isReviewDue) {
            isReviewDue = true;
            copy.later(() -> {
                isReviewDue = false;
                review();
            });
        }
        copy.reviewed();
    }

    private boolean hasWaited(int limitMs) {
        return waitingSinceMs <= copy.nowMs() - limitMs;
    }

    private void reviewTerm() {
        String active = followed();
        shown();
        if (term != null && !term.isGrantedBy(active) && !term.isRequestedFrom(active)) {
            boolean isLeftBehind = led != null && !copy.status().register().inSync().contains(new ServerId(term.server()));
            if (!term.isSettled() && (term.isUnknown() || hasWaited(isLeftBehind ? FAILOVER_SETTLE_LIMIT_MS : SETTLE_LIMIT_MS))) {
                abandon();
            }
            // No write overtakes those of the last term, so each client's writes keep their order.
            if (term.isSettled() || !outgoing.hasTold()) {
                term = null;
                outgoing.termBegan();
            }
        }
        if (term == null && active != null) {
            term = new RequestedTerm(copy, active, ++lastTerm, this::review);
        }
        if (term != null) {
            term.refresh();
        }
    }

    /** The later writes of a disconnected client are dropped too, or they could succeed without the earlier ones. */
    private void abandon() {
        List<PendingTransaction> unknown = outgoing.withdrawTold();
        unknown.forEach(transaction -> transaction.client().outcomeUnknown(transaction));
        Set<PendingTransaction.Client> lost = unknown.stream().map(PendingTransaction::client).collect(Collectors.toSet());
        outgoing.passFirst(outgoing.takeAll().stream().filter(transaction -> !lost.contains(transaction.client())).toList());
    }

    /** The active server, if this one receives its records. Otherwise a client could not read its own writes. */
    private String followed() {
        RoleStatus status = copy.status();
        boolean follows = !isClosed && copy.service() instanceof ClientService.Backup && status != null && status.isFollowing();
        return follows && copy.isConnected(status.source().name()) ? status.source().name() : null;
    }

    private void route(boolean forwards) {
        isForwarding = forwards;
        copy.decideElsewhere(forwards ? outgoing : null);
        if (!forwards) {
            copy.transactFirst(outgoing.takeAll());
        }
    }

    /** The copy shows more than before. */
    public void shown() {
        if (term != null) {
            term.answers().runDue();
        }
    }

    /** See {@link OutgoingTransactions#withdraw}. */
    public boolean withdraw(PendingTransaction transaction) {
        return outgoing.withdraw(transaction);
    }

    /** Answers a message of another server. The reader is at its value. */
    public byte[] answer(String server, String word, JsonReader value) {
        GrantedTerm theirs = granted.get(server);
        return switch (word) {
            case TermState.REQUEST -> grant(server, value.readLong()).encode();
            case TermState.QUERY -> (theirs == null ? TermState.UNKNOWN : theirs.state(value.readLong())).encode();
            case ForwardMessage.TRANSACTIONS -> ForwardMessage.verdict(theirs != null && theirs.incoming().take(value));
            case ForwardMessage.CANCEL -> {
                Optional.ofNullable(theirs).ifPresent(known -> known.incoming().cancel(value));
                yield ForwardMessage.verdict(true);
            }
            case ForwardMessage.ANSWERS -> {
                if (term != null && term.server().equals(server)) {
                    outgoing.answered(value);
                }
                yield ForwardMessage.verdict(true);
            }
            default -> ForwardMessage.verdict(false);
        };
    }

    private TermState grant(String backup, long number) {
        if (led == null || isForwarding) {
            return TermState.UNKNOWN;
        }
        Optional.ofNullable(granted.put(backup, new GrantedTerm(copy, backup, number))).ifPresent(GrantedTerm::forget);
        return TermState.OPEN;
    }

    @Override
    public String leader() {
        return term != null && term.isGrantedBy(followed()) ? term.server() : null;
    }

    @Override
    public long term() {
        return term == null ? IncomingTransactions.NO_TERM : term.number();
    }

    @Override
    public void whenAt(long index, Runnable action) {
        term.answers().whenAt(index, action);
    }

    /** The copy no longer takes part. */
    public void close() {
        isClosed = true;
        led = null;
        granted.values().forEach(GrantedTerm::forget);
        abandon();
        route(false);
    }
}
