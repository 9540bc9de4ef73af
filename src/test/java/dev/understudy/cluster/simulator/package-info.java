/**
 * Whole clusters in one JVM, with real Ratis and a simulated network and disk (docs/harnesses.md). {@link ClusterSimulation} plays random schedules, each a
 * {@link Round} or a {@link VoterRound}, and a {@link Scenario} plays a fixed one.
 */
package dev.understudy.cluster.simulator;
