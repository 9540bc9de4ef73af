/**
 * Forwards transactions and locks to the server that decides them. Clusters and pairs share this code: "leader" also means a pair's active server,
 * and "member" also means its backup.
 *
 * <p>A leader executes a forwarded transaction at most once in a term, however often it is sent. Its client gets the reply only after its own server shows the
 * write. The service model defines a term, and decides when an unanswered transaction may be sent again in the next one. Messages may be lost or reordered.
 */
package dev.understudy.serve.forward;
