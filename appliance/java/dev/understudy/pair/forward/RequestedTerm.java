package dev.understudy.pair.forward;

import dev.understudy.data.json.JsonWriter;
import dev.understudy.serve.forward.IndexWaits;

/** A backup's side of its term with one server. Used on the database's writer. */
final class RequestedTerm {
    private final ForwardingCopy copy;
    private final String server;
    private final long number;
    private final Runnable onChange;
    private final IndexWaits answers;
    /** Null until the server has answered the request. */
    private TermState state;
    private boolean isAsking;

    RequestedTerm(ForwardingCopy copy, String server, long number, Runnable onChange) {
        this.copy = copy;
        this.server = server;
        this.number = number;
        this.onChange = onChange;
        this.answers = new IndexWaits(copy::shown);
    }

    String server() {
        return server;
    }

    long number() {
        return number;
    }

    /** The answers that wait until this server shows their writes. */
    IndexWaits answers() {
        return answers;
    }

    boolean isGrantedBy(String active) {
        return state == TermState.OPEN && server.equals(active);
    }

    boolean isRequestedFrom(String active) {
        return state == null && server.equals(active);
    }

    /** Whether the transactions that are still unanswered may be sent again. */
    boolean isSettled() {
        return state == TermState.SETTLED && answers.isEmpty();
    }

    boolean isUnknown() {
        return state == TermState.UNKNOWN;
    }

    /** Requests the term at the first call, and queries it at later ones. */
    void refresh() {
        if (!isAsking && state != TermState.SETTLED) {
            isAsking = true;
            byte[] message = new JsonWriter().beginObject().name(state == null ? TermState.REQUEST : TermState.QUERY).value(number).endObject().toByteArray();
            copy.ask(server, message).whenComplete((answer, _) -> copy.run(() -> answered(answer)));
        }
    }

    /** @param answer null if there is none. A request is not repeated, because a second grant would forget which transactions were taken */
    private void answered(byte[] answer) {
        TermState before = state;
        isAsking = false;
        state = answer == null && state != null ? state : TermState.decode(answer);
        // A refusal waits for the next review, or requests would follow each other without a pause.
        if (state != before && !isUnknown()) {
            onChange.run();
        }
    }
}
