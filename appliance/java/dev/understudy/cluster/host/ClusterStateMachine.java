package dev.understudy.cluster.host;

import dev.understudy.cluster.raft.Entry;
import dev.understudy.cluster.raft.FailureTest;
import dev.understudy.cluster.raft.Proposals;
import dev.understudy.data.engine.Changes;
import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.Provenance;
import dev.understudy.data.monitor.ChangeDigest;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.serve.forward.IncomingTransactions;
import dev.understudy.serve.forward.OutgoingTransactions;
import dev.understudy.serve.transact.Batch;
import dev.understudy.serve.transact.Journal;
import dev.understudy.serve.transact.PendingTransaction;
import dev.understudy.serve.transact.Transactor;
import dev.understudy.store.record.EphemeralColumns;
import dev.understudy.store.record.HistoryEntry;
import dev.understudy.store.record.Position;
import dev.understudy.store.storage.LoggedDatabase;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/**
 * This server's copy of a clustered database. What is committed is shown. While this server leads it executes ahead of that, and holds back what comes of it
 * until the others have it too; if they never will, it takes that back and has it decided anew. Used on the database's writer, with nothing half done.
 */
final class ClusterStateMachine {
    /** What the copy needs of the server that holds it. */
    interface Owner {
        /** See {@link ClusterIdentity#origin}. */
        String origin();

        /** Applies a committed conversion; returns the converted database. */
        LoggedDatabase convert(LoggedDatabase log, byte[] schema);

        Database empty(byte[] schema);

        /** Serves another database, of another schema. */
        void serve(LoggedDatabase next);

        void setElectionTimer(long timerMs);

        /** Whether a leader has brought this server up to date since its start. */
        boolean isAvailable();
    }

    private final Owner owner;
    private final ClusterWriter writer;
    private final CommitProgress progress;
    private final Proposals proposals;
    private final ClusterCompaction compaction;
    private final OutgoingTransactions outgoing;
    private final IncomingTransactions incoming;
    private LoggedDatabase log;

    ClusterStateMachine(Owner owner, ClusterWriter writer, CommitProgress progress, Proposals proposals, ClusterCompaction compaction,
            OutgoingTransactions outgoing, IncomingTransactions incoming) {
        this.owner = owner;
        this.writer = writer;
        this.progress = progress;
        this.proposals = proposals;
        this.compaction = compaction;
        this.outgoing = outgoing;
        this.incoming = incoming;
    }

    /** Goes on with a database, which stands for the log up to an entry, and so for the beginning of the entry's term. */
    void begin(LoggedDatabase next, long entryTerm, long index) {
        log = next;
        progress.setTerm(entryTerm);
        progress.setCommitted(next.position());
        compaction.begin(entryTerm, index, next.position(), next.ephemeral());
    }

    /** Prepares the model that serves what {@link #begin} was given. */
    void open(Transactor transactor) {
        transactor.closeGate(progress.committed().index(), this::written);
        transactor.gate().reset(progress.committed().index());
        transactor.decideElsewhere(progress.leads() ? null : outgoing);
    }

    // ---- what this server executes while it leads ----

    /** Where the records of transactions go: into the log of the cluster, by {@link #written}. */
    final class OwnJournal implements Journal {
        private final boolean namesClients;

        OwnJournal(boolean namesClients) {
            this.namesClients = namesClients;
        }

        @Override
        public boolean namesClients() {
            return namesClients;
        }

        @Override
        public Journal.Entry append(Changes changes, String comment, String client) {
            Provenance provenance = new Provenance(writer.dateMs(), client, comment);
            Position position = log.append(changes, provenance);
            return new Journal.Entry(position.index(), position.id(), true, provenance);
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
        if (!progress.leads()) {
            return;
        }
        List<Entry.Reply> replies = new ArrayList<>();
        for (Batch.Executed one : batch.executed()) {
            if (one.isChange() && one.transaction() != null && one.transaction().client() instanceof IncomingTransactions.Client client) {
                replies.add(new Entry.Reply(client.sender(), client.serial(), Arrays.copyOfRange(batch.answers().array(), one.answerFrom(), one.answerTo())));
            }
        }
        proposals.add(log.takeAppended(), log.position(), replies);
    }

    // ---- what the log says ----

    /** An entry is committed. */
    void committed(long entryTerm, long index, Entry entry) {
        if (entry.follows(entryTerm, progress.committed().id())) {
            switch (entry) {
                case Entry.Transactions transactions -> apply(transactions);
                case Entry.Conversion conversion -> {
                    takeBack();
                    converted(owner.convert(log, conversion.schema()), entryTerm, index);
                }
                case Entry.Imported imported -> apply(imported, entryTerm, index);
                case Entry.ElectionTimer timer -> owner.setElectionTimer(timer.timerMs());
            }
        }
        passed(entryTerm, index);
    }

    private void converted(LoggedDatabase next, long entryTerm, long index) {
        begin(next, entryTerm, index);
        owner.serve(log);
        proposals.begin(progress.leading(), progress.committed().id());
        // Open vSwitch before 3.2 would misread the record of a conversion, so it does not stay in the file.
        compaction.compactSoon();
    }

    /** Nothing has been executed here yet: such entries come before all others. */
    private void apply(Entry.Imported entry, long entryTerm, long index) {
        Position after = new Position(log.position().lineage(), log.position().index(), entry.id());
        byte[] schema = entry.schema();
        byte[] transaction = entry.transaction() == null ? new byte[] {'{', '}'} : entry.transaction();
        if (schema == null) {
            HistoryEntry applied = log.applyAt(after, transaction);
            progress.setCommitted(after);
            writer.transactor().applied(List.of(applied));
        } else {
            LoggedDatabase next = entry.transaction() == null ? owner.convert(log, schema)
                    : new LoggedDatabase(owner.empty(schema), EphemeralColumns.NONE, after);
            next.applyAt(after, transaction);
            converted(next, entryTerm, index);
        }
    }

    private void passed(long entryTerm, long index) {
        compaction.passed(entryTerm, index, progress.committed());
        progress.runDue();
    }

    private void apply(Entry.Transactions entry) {
        compaction.grown(entry.to() - entry.from());
        Position executed = proposals.settle(entry.after());
        if (executed != null) {
            sent(entry);
            progress.setCommitted(executed);
            writer.transactor().gate().release(executed.index());
            writer.transactor().publishReleased();
            proposals.send();
        } else {
            FailureTest.CRASH_AFTER_RECEIVING_APPEND_REQUEST_UPDATE.strike();
            takeBack();
            List<HistoryEntry> applied = log.apply(entry.text(), entry.from(), entry.to());
            if (!log.position().id().equals(entry.after())) {
                throw new IllegalStateException("applying a log entry gave position " + log.position().text() + " instead of the expected " + entry.after());
            }
            progress.setCommitted(log.position());
            writer.transactor().gate().release(progress.committed().index());
            writer.transactor().applied(applied);
        }
        entry.replies().forEach(this::answer);
    }

    private void answer(Entry.Reply reply) {
        PendingTransaction transaction = reply.origin().equals(owner.origin()) ? outgoing.take(reply.serial()) : null;
        if (transaction != null) {
            FailureTest.CRASH_AFTER_SENDING_EXECUTE_COMMAND_REQUEST.strike();
            transaction.setFate(PendingTransaction.Fate.CHANGED);
            transaction.client().answer(transaction, reply.message(), 0, reply.message().length);
        }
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
        outgoing.termBegan();
        progress.setTerm(newTerm);
        if (progress.leads()) {
            leadsNoMore();
        }
        takeBack();
        passed(newTerm, index);
    }

    /** This server leads in the term that has begun. */
    void leads(long newTerm) {
        if (newTerm == progress.term()) {
            progress.setLeading(newTerm);
            proposals.begin(newTerm, progress.committed().id());
            writer.transactor().decideElsewhere(null);
            if (!owner.isAvailable()) {
                // Nobody has told this server anything since it was started: the whole cluster was down.
                writer.execution().change(log.ephemeral()::empty, "emptied ephemeral columns");
            }
            writer.execution().transactFirst(outgoing.takeAll());
        }
    }

    /** This server does not lead any more. What it executed may be committed by others or not: that is known when the next term begins. */
    void leadsNoMore() {
        if (progress.leads()) {
            progress.setLeading(CommitProgress.NO_TERM);
            incoming.forget();
            writer.transactor().decideElsewhere(outgoing);
        }
    }

    /** Takes back what this server has executed and the others have not taken over, and has it decided anew. */
    private void takeBack() {
        proposals.clear();
        if (writer.transactor().gate().isEmpty()) {
            log.rewind(progress.committed());
            return;
        }
        List<Batch.Executed> undone = writer.transactor().takeBack();
        log.rewind(progress.committed());
        outgoing.passFirst(writes(undone));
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
                    writer.served().model().transact(transaction, null);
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
        List<PendingTransaction> unknown = writes(writer.transactor().takeBack());
        begin(next, entryTerm, index);
        show.run();
        progress.runDue();
        unknown.addAll(outgoing.withdrawTold());
        unknown.forEach(PendingTransaction::giveUp);
    }

    /** Shows new contents of the same schema, which differ from those before by some changes. */
    void show(Changes changes, ChangeDigest digest) {
        writer.transactor().replace(log.database(), progress.committed().index());
        writer.transactor().gate().reset(progress.committed().index());
        writer.served().replaced(progress.committed().id(), changes, digest, true, true, null);
    }

    /** Does something once all is committed that was executed here until now. */
    void whenSettled(Runnable action) {
        progress.whenAt(log.position().index(), action);
    }

    /** Hands over what the log did not take before. */
    void propose() {
        proposals.send();
    }

    /** Whether everything that was executed here is committed. */
    boolean isSettled() {
        return writer.transactor().gate().isEmpty() && proposals.isEmpty();
    }

    Database database() {
        return log.database();
    }
}
