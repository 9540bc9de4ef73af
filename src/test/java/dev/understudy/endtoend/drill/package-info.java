/**
 * What operators do to the servers of a database, in random order, while clients write: stop, restart, upgrade, switch over, promote, demote, restore.
 *
 * <p>A {@link dev.understudy.endtoend.drill.Way} is one of the ways in which servers are started for real. {@link dev.understudy.endtoend.drill.Act}s lead from
 * one {@link dev.understudy.endtoend.drill.Situation} to the next; a seed decides which, and nothing that the servers do changes the choice, so a seed repeats
 * the sequence. The {@link dev.understudy.endtoend.drill.Operator} does what an act says, by the commands that people use. After each act the
 * {@link dev.understudy.endtoend.drill.Judge} waits until the situation is what it should be: nothing acknowledged is missing, no more than one server takes
 * writes, and what each server says of itself is true.
 *
 * <p>Disks, writers and their ledgers are those of {@link dev.understudy.support.pair}. As there, none of the product's own classes is used.
 */
package dev.understudy.endtoend.drill;
