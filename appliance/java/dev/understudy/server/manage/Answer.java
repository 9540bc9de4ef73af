package dev.understudy.server.manage;

import dev.understudy.pair.peering.RequestOutcome;

/** The answer to a {@link Request}. At most one member is set. */
record Answer(Report report, String ticket, RequestOutcome outcome) {
    static final Answer EMPTY = new Answer(null, null, null);
}
