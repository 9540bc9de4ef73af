/**
 * How copies of one database stay equal, who of them may be written, and why nothing acknowledged is lost (docs/failover-protocol.md; the rules have
 * numbers there, and the code names them).
 *
 * <p>{@link dev.understudy.pair.protocol.Participant} is one server's part in it: an automaton that is told of {@link dev.understudy.pair.protocol.Event
 * events} and answers with {@link dev.understudy.pair.protocol.Effect effects}. Its roles are those of the page: following, promoting, active.
 * Time comes with the events, records are opaque, and the register on which all servers agree is asked through effects, so that a simulator can
 * play every fault there is.
 *
 * <p>Invariants: the only effect that may acknowledge a client is a release; no server releases under an epoch later than which it knows one;
 * a server that makes its own copy equal to another's is not promoted. The package knows positions and neither rows nor sockets.
 *
 * <p>Nor does it know schemas. A conversion is a position with which the log begins anew, so that the others need a copy, which brings the schema; which of two
 * databases with histories of their own gives way is decided before they talk about records at all (package {@code peering}).
 */
package dev.understudy.pair.protocol;
