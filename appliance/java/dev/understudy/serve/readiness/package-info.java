/**
 * Exercises what a failover will need, before it is needed.
 *
 * <p>Each service model lists its {@link dev.understudy.serve.readiness.Probe probes}, and {@link dev.understudy.serve.readiness.ReadinessWatch} runs them.
 * A probe of another server opens new connections, because an open one outlives an expired certificate, a changed secret, a lost name and a new firewall rule.
 *
 * <p>{@link dev.understudy.serve.readiness.Succession} judges each answer: it compares what this server's clients demand with what the other offers.
 *
 * <p>Invariants: a probe changes no role and no member, and its failure makes a server degraded, never failed. A reader of the results never waits.
 * The package must not know the service models.
 */
package dev.understudy.serve.readiness;
