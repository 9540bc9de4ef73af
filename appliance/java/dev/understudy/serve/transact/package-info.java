/**
 * A database as it is served, whatever its service model: who may do what to it, in which order, and when others see it.
 *
 * <p>A transaction comes as a {@link dev.understudy.serve.transact.PendingTransaction} to a {@link dev.understudy.serve.transact.ServedDatabase}, whose
 * {@link dev.understudy.serve.transact.ServiceModel} brings it to the database's {@link dev.understudy.serve.transact.Writer}. There the
 * {@link dev.understudy.serve.transact.Transactor} executes it in a {@link dev.understudy.serve.transact.Batch}, has the
 * {@link dev.understudy.serve.transact.Journal} write that in one piece, and then shows and answers it; while other servers have copies of the database, the
 * {@link dev.understudy.serve.transact.ReleaseGate} holds it until it is committed there.
 *
 * <p>What holds always:
 * <ul>
 * <li>A database has one writer, also after it was given another schema. A task, client or listener that throws is logged and holds up nobody behind it.
 * <li>A transaction is shown and answered once the journal has it, and as durable as it asks for; what cannot be written is undone, and its client told why.
 * <li>Nothing is shown or answered before it is committed; whoever only reads gets the state before what is held, if that takes long. What is held, and who
 *     waits, is bounded.
 * <li>A database that is removed or converted withdraws the transactions that wait; a conversion hands all later ones to its successor, so that two writers
 *     never use one file.
 * </ul>
 *
 * <p>The package must not know clients' connections, files, or other servers: those that serve a database from a file, a cluster or a source stand on it.
 */
package dev.understudy.serve.transact;
