/**
 * Checks that the copies of a database have the same contents. {@link dev.understudy.serve.verify.Verifier} compares a digest with other servers at a common
 * position, and the memory with the file.
 *
 * <p>It raises an alarm only for rows that it has compared one by one, so an error in the incremental digest costs a scan and nothing more. All of its work is
 * on its own threads. It must not know how the other servers are reached.
 */
package dev.understudy.serve.verify;
