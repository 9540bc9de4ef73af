/**
 * The memory budget of a server. Memory that clients can make grow is charged to an {@link dev.understudy.base.memory.Account}, and
 * {@link dev.understudy.base.memory.MemoryBudget} alone decides what happens when there is too little. The server's own work takes a
 * {@link dev.understudy.base.memory.Reservation}, which can be refused. docs/decisions/memory.md gives the reasons.
 *
 * <p>All classes are thread-safe, and none waits or collects the heap. The package knows nothing of databases or connections.
 */
package dev.understudy.base.memory;
