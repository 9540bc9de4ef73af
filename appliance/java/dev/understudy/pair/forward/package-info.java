/**
 * Lets a backup take writes, by forwarding them to the active server (docs/failover-protocol.md, "Forwarding").
 *
 * <p>A pair's log carries no replies, so a backup cannot learn from it what became of a transaction. It opens a <i>term</i> with the active server instead,
 * and asks for its state. An unanswered transaction is sent again only after that same process has settled the term. Otherwise its client is disconnected.
 *
 * <p>Time, the network and the writer come through {@link dev.understudy.pair.forward.ForwardingCopy}, so the pair simulator runs this code.
 */
package dev.understudy.pair.forward;
