package dev.understudy.cluster;

import dev.understudy.engine.Changes;
import dev.understudy.engine.Database;
import dev.understudy.monitor.ChangeDigest;
import dev.understudy.raft.Entry;
import dev.understudy.raft.FailureTest;
import dev.understudy.raft.Proposals;
import dev.understudy.record.EphemeralColumns;
import dev.understudy.record.HistoryEntry;
import dev.understudy.record.Position;
import dev.understudy.schema.OvsdbException;
import dev.understudy.storage.LoggedDatabase;
import dev.understudy.transact.Batch;
import dev.understudy.transact.Journal;
import dev.understudy.transact.PendingTransaction;
import dev.understudy.transact.Transactor;
import dev.understudy.transact.Writer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * This server's copy of a clustered database. What is committed is shown. While this server leads it executes ahead of that, and holds back what comes of it
 * until the others have it too; if they never will, it takes that back and has it decided anew. Used on the database's writer, with nothing half done.
 */
final class ClusterStateMachine {
    private static final long NO_TERM = 0;

    private final ClusterHost host;
    private final Proposals proposals;
    private final ClusterCompaction compaction;
    /** What others are answered once this copy has come as far as what they saw. */
    private final TreeMap<Long, List<Runnable>> later = new TreeMap<>();
    private LoggedDatabase log;
    /** Up to where everything is committed. */
    private volatile Position committed;
    /** The last term that has begun. */
    private long term;
    /** The term in which this server leads. */
    private long leading = NO_TERM;

    ClusterStateMachine(ClusterHost host, Proposals proposals, ClusterCompaction compaction) {
        this.host = host;
        this.proposals = proposals;
        this.compaction = compaction;
    }

    private Transactor transactor() {
        return host.model().execution().transactor();
    }

    /** Where the committed contents are. Any thread. */
    Position committed() {
        return committed;
    }

    long term() {
        return term;
    }

    /** The term in which this server leads; 0 when it does not. */
    long leading() {
        return leading;
    }

    /** Whether it is not known yet what becomes of something that was executed here. */
    boolean isInDoubt() {
        return leading == NO_TERM && !transactor().gate().isEmpty();
    }

    /** Goes on with a database, which stands for the log up to an entry, and so for the beginning of the entry's term. */
    void begin(LoggedDatabase next, long entryTerm, long index) {
        log = next;
        term = Math.max(term, entryTerm);
        committed = next.position();
        compaction.begin(entryTerm, index, committed);
    }

    /** Prepares the model that serves what {@link #begin} was given. */
    void open(Transactor transactor) {
        transactor.closeGate(committed.index(), this::written);
        transactor.gate().reset(committed.index());
        transactor.decideElsewhere(leading == NO_TERM ? host.outgoing() : null);
    }

    // ---- what this server executes while it leads ----

    /** Where the records of transactions go: into the log of the cluster, by {@link #written}. */
    final class OwnJournal implements Journal {
        @Override
        public Journal.Entry append(Changes changes, String comment) {
            Position position = log.append(changes, comment, host.dateMs());
            return new Journal.Entry(position.index(), position.id(), true);
        }

        @Override
        public void flush() {}

        /** Nothing is shown that is not on the disks of a majority. */
        @Override
        public void whenDurable(Consumer<OvsdbException> callback) {
            callback.accept(null);
        }
    }

    private void written(Batch batch) {
        if (leading == NO_TERM) {
            return;
        }
        List<Entry.Reply> replies = new ArrayList<>();
        for (Batch.Executed one : batch.executed()) {
            if (one.isChange() && one.transaction() != null && one.transaction().client() instanceof IncomingTransactions.Client client) {
                replies.add(client.reply(Arrays.copyOfRange(batch.answers().array(), one.answerFrom(), one.answerTo())));
            }
        }
        proposals.add(log.takeAppended(), log.position(), replies);
    }

    // ---- what the log says ----

    /** An entry is committed. */
    void committed(long entryTerm, long index, Entry entry) {
        if (entry.follows(entryTerm, committed.id())) {
            switch (entry) {
                case Entry.Transactions transactions -> apply(transactions);
                case Entry.Conversion conversion -> {
                    takeBack();
                    begin(host.conversion().apply(log, conversion.schema()), entryTerm, index);
                    host.serve(log);
                    proposals.begin(leading, committed.id());
                }
                case Entry.ElectionTimer timer -> host.membership().setElectionTimer(timer.timerMs());
            }
        }
        passed(entryTerm, index);
    }

    private void passed(long entryTerm, long index) {
        compaction.passed(entryTerm, index, committed);
        answerLate();
    }

    private void answerLate() {
        Map<Long, List<Runnable>> due = later.headMap(committed.index(), true);
        if (!due.isEmpty()) {
            List<Runnable> actions = due.values().stream().flatMap(List::stream).toList();
            due.clear();
            actions.forEach(Writer::guarded);
        }
    }

    private void apply(Entry.Transactions entry) {
        compaction.grown(entry.to() - entry.from());
        Position executed = proposals.settle(entry.after());
        if (executed != null) {
            sent(entry);
            committed = executed;
            transactor().gate().release(executed.index());
            transactor().publishReleased();
            proposals.send();
        } else {
            FailureTest.CRASH_AFTER_RECEIVING_APPEND_REQUEST_UPDATE.strike();
            takeBack();
            List<HistoryEntry> applied = log.apply(entry.text(), entry.from(), entry.to());
            if (!log.position().id().equals(entry.after())) {
                throw new IllegalStateException("the log leads to " + log.position().text() + " and not to " + entry.after());
            }
            committed = log.position();
            transactor().gate().release(committed.index());
            transactor().applied(applied);
        }
        entry.replies().forEach(host.outgoing()::answered);
    }

    /** The others have an entry of this server, and nobody has heard yet that it is committed. */
    private static void sent(Entry.Transactions entry) {
        FailureTest.CRASH_AFTER_SENDING_APPEND_REQUEST.strike();
        FailureTest.TRANSFER_LEADERSHIP_AFTER_SENDING_APPEND_REQUEST.strike();
        if (!entry.replies().isEmpty()) {
            FailureTest.CRASH_BEFORE_SENDING_EXECUTE_COMMAND_REPLY.strike();
            FailureTest.CRASH_AFTER_SENDING_EXECUTE_COMMAND_REPLY.strike();
        }
    }

    /** What was proposed in earlier terms and is not committed by now will never be. */
    void termBegan(long newTerm, long index) {
        term = newTerm;
        if (leading != NO_TERM) {
            leadsNoMore();
        }
        takeBack();
        host.outgoing().termBegan();
        passed(newTerm, index);
    }

    /** This server leads in the term that has begun. */
    void leads(long newTerm) {
        if (newTerm == term) {
            leading = newTerm;
            proposals.begin(newTerm, committed.id());
            transactor().decideElsewhere(null);
            if (!host.availability().isAvailable()) {
                // Nobody has told this server anything since it was started: the whole cluster was down.
                host.model().execution().change(log.ephemeral()::empty, "emptied ephemeral columns");
            }
            host.outgoing().takeAll().forEach(transaction -> host.model().transact(transaction, null));
        }
    }

    /** This server does not lead any more. What it executed may be committed by others or not: that is known when the next term begins. */
    void leadsNoMore() {
        if (leading != NO_TERM) {
            leading = NO_TERM;
            host.incoming().forget();
            transactor().decideElsewhere(host.outgoing());
        }
    }

    /** Takes back what this server has executed and the others have not taken over, and has it decided anew. */
    private void takeBack() {
        proposals.clear();
        if (transactor().gate().isEmpty()) {
            log.rewind(committed);
            return;
        }
        List<Batch.Executed> undone = transactor().takeBack();
        log.rewind(committed);
        host.outgoing().passFirst(writes(undone));
    }

    /** What this server's clients wanted to change by transactions that were taken back. What only read is executed anew. */
    private List<PendingTransaction> writes(List<Batch.Executed> undone) {
        List<PendingTransaction> writes = new ArrayList<>();
        for (Batch.Executed one : undone) {
            PendingTransaction transaction = one.transaction();
            if (transaction != null && !(transaction.client() instanceof IncomingTransactions.Client)) {
                if (one.isChange()) {
                    writes.add(transaction);
                } else {
                    host.model().transact(transaction, null);
                }
            }
        }
        return writes;
    }

    /**
     * The contents are others now: those that another member has sent in place of entries, with which the answers in them are lost. Whether they hold what was
     * executed here and not committed, or what a leader was told, nobody can tell: that is never tried again.
     *
     * @param show serves the new contents
     */
    void replace(LoggedDatabase next, long entryTerm, long index, Runnable show) {
        proposals.clear();
        List<PendingTransaction> unknown = writes(transactor().takeBack());
        begin(next, entryTerm, index);
        show.run();
        answerLate();
        unknown.addAll(host.outgoing().withdrawTold());
        unknown.forEach(PendingTransaction::giveUp);
    }

    /** Shows new contents of the same schema, which differ from those before by some changes. */
    void show(Changes changes, ChangeDigest digest) {
        transactor().replace(log.database(), committed.index());
        transactor().gate().reset(committed.index());
        host.served().replaced(committed.id(), changes, digest, true, true);
    }

    /** Does something once this copy has come to an index of the database's history. */
    void whenAt(long index, Runnable action) {
        if (index <= committed.index()) {
            action.run();
        } else {
            later.computeIfAbsent(index, key -> new ArrayList<>()).add(action);
        }
    }

    /** Does something once all is committed that was executed here until now. */
    void whenSettled(Runnable action) {
        whenAt(log.position().index(), action);
    }

    /** Hands over what the log did not take before. */
    void propose() {
        proposals.send();
    }

    /** Whether everything that was executed here is committed. */
    boolean isSettled() {
        return transactor().gate().isEmpty() && proposals.isEmpty();
    }

    Database database() {
        return log.database();
    }

    EphemeralColumns ephemeral() {
        return log.ephemeral();
    }
}
