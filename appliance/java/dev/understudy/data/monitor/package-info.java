/**
 * What a client sees of a database: its contents at first, and then what changed (RFC 7047 sections 4.1.5 to 4.1.7, and the methods monitor_cond,
 * monitor_cond_since and monitor_cond_change that Open vSwitch added). docs/decisions/monitors.md gives the reasons for the design.
 *
 * <p>The writer appends each committed transaction to the {@link dev.understudy.data.monitor.History}, a chain that any thread may walk without a lock. The
 * monitors of one I/O loop are an {@link dev.understudy.data.monitor.Audience}, which finds the recipients of each change by their clauses. A
 * {@link dev.understudy.data.monitor.Monitor} that cannot send keeps a place in the chain instead of a queue. A {@link dev.understudy.data.monitor.Dump} and a
 * {@link dev.understudy.data.monitor.ConditionSwitch} find their rows through indexes. {@link dev.understudy.data.monitor.OlderHistory} extends the chain into
 * the past.
 *
 * <p>Invariants: a client that applies what it is sent, in order, holds exactly the rows that its conditions match, in the columns it asked
 * for, as they were after the transaction at the monitor's place; a transaction id is given out only if continuing from it later
 * leads to the same. Bytes that were handed out are never changed.
 *
 * <p>This package knows no sessions, sockets, clocks or threads: the caller pulls long texts from {@link dev.understudy.data.monitor.TextParts},
 * and each class says
 * who may call it.
 */
package dev.understudy.data.monitor;
