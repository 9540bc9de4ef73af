/**
 * How a server fares with each of its databases, decided in one place for everybody who shows it, counts it or acts on it.
 *
 * <p>A {@link dev.understudy.serve.health.HealthJudgement} is made of {@link dev.understudy.serve.health.HealthFacts}, and says what is the matter in
 * {@link dev.understudy.serve.health.Finding findings}: the reason, and what to do about it, with a command.
 *
 * <p>Invariants: the same facts give the same judgement; a finding keeps its subject for as long as it lasts, while its reason may change; nothing here asks
 * anybody, waits or reads a clock. The package must not know where the facts come from, nor who is active because of them.
 */
package dev.understudy.serve.health;
