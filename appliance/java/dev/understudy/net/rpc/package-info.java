/**
 * How the members of a cluster call each other: a request of bytes, and its answer.
 *
 * <p>A connection carries one call at a time, and the caller's own thread writes and reads it. So a call changes threads nowhere, and a long one keeps no other
 * waiting: that takes another connection. A request may arrive twice.
 *
 * <p>This package must not know what the bytes mean.
 */
package dev.understudy.net.rpc;
