/**
 * How the members of a cluster or a group call each other: a request of bytes, and its answer. A request may arrive twice, or late.
 *
 * <p>Between the members of a cluster, a connection carries one call at a time, and the caller's own thread writes and reads it
 * ({@link dev.understudy.net.rpc.Caller}). A call thus changes threads nowhere, and a snapshot keeps no write waiting. The members of a group exchange only
 * short messages, so all their calls share one connection ({@link dev.understudy.net.rpc.SharedNetwork}).
 *
 * <p>Slowness causes no further work: there is at most one handshake with an address at a time, it outlives the call that began it, and failed ones back off.
 * Time limits do not count a pause of this process.
 *
 * <p>This package must not know what the bytes mean.
 */
package dev.understudy.net.rpc;
