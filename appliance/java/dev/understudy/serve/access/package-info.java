/**
 * Who a client is, and what it may do.
 *
 * <p>{@link dev.understudy.serve.access.Authentication} gives each connection one {@link dev.understudy.serve.access.Principal}.
 * {@link dev.understudy.serve.access.Right} is the only table of rights. Every JSON-RPC method, forwarded transaction and HTTP path is checked against it, and
 * a request that it does not list is refused. docs/security.md shows the same table.
 *
 * <p>The package must not know sessions, databases or how requests are executed.
 */
package dev.understudy.serve.access;
