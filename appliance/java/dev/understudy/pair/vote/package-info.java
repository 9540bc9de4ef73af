/**
 * Which server is active, decided by a majority: the register of package {@code failover} kept by at least three voters, and when a backup asks
 * for the part of one who is gone (docs/failover.md, docs/decisions/vote.md).
 *
 * <p>A voter is a data server or a witness, which holds no database. {@link dev.understudy.pair.vote.VotedRegisters} keeps one register for each
 * database, changed by compare-and-set only, in a log of package {@code raft}; a change counts when a majority of the voters has it on disk.
 * {@link dev.understudy.pair.vote.RegisterTable} is the state that log leads to, {@link dev.understudy.pair.vote.RegisterVoter} one voter's part,
 * {@link dev.understudy.pair.vote.RegisterQuestions} how anybody asks. {@link dev.understudy.pair.vote.Succession} decides when this server's
 * copy of a database is to be promoted; it is an automaton without clocks and sockets, and what it may lose by a mistake is time only: whether a
 * promotion is allowed is decided by the register.
 *
 * <p>Invariants: a read goes through the log as a write does, so that no answer is older than its question; nobody is answered who does not know
 * the group's secret; a voter that finds its directory empty although the group has decided something already does not vote with what it
 * has forgotten, but joins as a new one. The package knows neither databases nor how servers find each other.
 */
package dev.understudy.pair.vote;
