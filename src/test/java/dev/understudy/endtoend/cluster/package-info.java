/**
 * Clustered databases served by real processes of ours, and used by the peer's clients: how clusters begin, grow and shrink, and what becomes of acknowledged
 * writes when servers are killed, stopped or cut off. {@link Cluster} is the cluster; the writers and their ledgers are those of
 * {@link dev.understudy.support.pair}.
 */
package dev.understudy.endtoend.cluster;
