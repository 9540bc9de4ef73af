package dev.understudy.serve.transact;

import dev.understudy.base.vlog.Durations;

/**
 * How long it takes to serve a database, by what is done.
 *
 * @param execute to execute a transaction
 * @param write to hand what a batch of them changed to the operating system
 * @param release to have on other servers what is written here, before it is shown and answered; nothing while none follows
 * @param reply from the arrival of a transaction to its answer
 */
public record Timings(Durations execute, Durations write, Durations release, Durations reply) {
    Timings() {
        this(new Durations(), new Durations(), new Durations(), new Durations());
    }
}
