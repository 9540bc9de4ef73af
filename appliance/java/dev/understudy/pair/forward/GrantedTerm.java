package dev.understudy.pair.forward;

import dev.understudy.serve.forward.IncomingTransactions;
import dev.understudy.serve.forward.SharedLocks;

/** The active server's side of one backup's term. Used on the database's writer. */
final class GrantedTerm implements IncomingTransactions.Leadership {
    /** The term is forgotten when its backup has been disconnected for this long. */
    private static final int ABSENCE_LIMIT_MS = 5_000;

    private final ForwardingCopy copy;
    private final String backup;
    private final long number;
    private final IncomingTransactions incoming;
    private TermState state = TermState.OPEN;
    private long connectedMs;

    GrantedTerm(ForwardingCopy copy, String backup, long number) {
        this.copy = copy;
        this.backup = backup;
        this.number = number;
        this.incoming = new IncomingTransactions(copy, this);
        this.connectedMs = copy.nowMs();
    }

    IncomingTransactions incoming() {
        return incoming;
    }

    TermState state(long queried) {
        if (queried != number) {
            return TermState.UNKNOWN;
        }
        return state == TermState.ENDING && incoming.isSettled() ? TermState.SETTLED : state;
    }

    /** Returns false if the term is forgotten. */
    boolean review(boolean leads) {
        if (state == TermState.OPEN && !leads) {
            state = TermState.ENDING;
            incoming.cancelUnexecuted();
        }
        if (copy.isConnected(backup)) {
            connectedMs = copy.nowMs();
        } else if (copy.nowMs() - connectedMs > ABSENCE_LIMIT_MS) {
            forget();
        }
        return state != TermState.UNKNOWN;
    }

    void forget() {
        state = TermState.UNKNOWN;
        incoming.forget();
    }

    @Override
    public long leading() {
        return state == TermState.OPEN ? number : IncomingTransactions.NO_TERM;
    }

    @Override
    public long shown() {
        return copy.shown();
    }

    @Override
    public boolean logsAnswers() {
        return false;
    }

    @Override
    public boolean awaitsAnswer(String member, long term) {
        return state != TermState.UNKNOWN;
    }

    @Override
    public SharedLocks.Verdict judge(String origin, long request, String lock) {
        return copy.judge(origin, request, lock);
    }
}
