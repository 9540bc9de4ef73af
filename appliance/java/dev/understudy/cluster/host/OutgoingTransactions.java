package dev.understudy.cluster.host;

import dev.understudy.cluster.raft.Entry;
import dev.understudy.cluster.raft.FailureTest;
import dev.understudy.cluster.raft.Member;
import dev.understudy.cluster.raft.MemberSupervisor;
import dev.understudy.data.engine.OperationSurvey;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.serve.transact.Execution;
import dev.understudy.serve.transact.PendingTransaction;
import dev.understudy.serve.transact.RandomUuids;
import dev.understudy.serve.transact.UnansweredTransactions;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The transactions of this server's clients that the leader of the cluster decides on. Each is decided once, whatever happens to leaders and connections: the
 * answer to one that changes something stands in the log, and one that is not there when the next term begins never will be, and is passed on again. Used on
 * the database's writer, but for {@link #takesUnseen}.
 */
final class OutgoingTransactions implements Execution.Elsewhere {
    /** A message to the leader that is longer takes no further transaction. */
    private static final int MESSAGE_BYTES = 512 << 10;

    private final ClusterIdentity self;
    private final ClusterWriter writer;
    private final CommitProgress progress;
    private final MemberSupervisor supervisor;
    private final UnansweredTransactions pending = new UnansweredTransactions();
    /** An answer names only this number, so none is used in two runs or two terms. It starts at random, in the lower half of the positive numbers. */
    private long lastSerial = new RandomUuids().nextHigh() >>> 2;
    /** Up to which number the leader of this term has them. */
    private long sent;
    /** Up to which number some leader may have them, whether it has said so or not. */
    private long told;
    /** Whether a message is on its way, or will be after a pause. */
    private boolean isBusy;
    /** Tells that message from those that were given up. */
    private long attempt;

    OutgoingTransactions(ClusterIdentity self, ClusterWriter writer, CommitProgress progress, MemberSupervisor supervisor) {
        this.self = self;
        this.writer = writer;
        this.progress = progress;
        this.supervisor = supervisor;
    }

    /** What only reads, and what may not do more, is for this server. */
    @Override
    public boolean takesUnseen(PendingTransaction transaction) {
        return !transaction.client().isReadOnly() && !OperationSurvey.changesNothing(transaction.params());
    }

    @Override
    public void forward(PendingTransaction transaction) {
        if (transaction.client() instanceof IncomingTransactions.Client) {
            // It was still queued when this server lost the lead. Its own member sends it to the next leader; a second sender would have it applied twice.
            return;
        }
        add(transaction);
        send();
    }

    private void add(PendingTransaction transaction) {
        pending.add(++lastSerial, transaction);
    }

    /** Takes transactions that come before all others. */
    void passFirst(List<PendingTransaction> first) {
        if (!first.isEmpty()) {
            List<PendingTransaction> others = takeAll();
            first.forEach(this::add);
            others.forEach(this::add);
            send();
        }
    }

    /** Gives up all transactions, in their order. */
    List<PendingTransaction> takeAll() {
        return pending.takeAll();
    }

    /** Forgets a transaction; returns whether it was here. What the leader makes of it then does not matter. */
    boolean withdraw(PendingTransaction transaction) {
        Long serial = pending.numberOf(transaction);
        if (serial == null) {
            return false;
        }
        pending.take(serial);
        String leader = supervisor.leader();
        Member member = supervisor.member();
        if (serial <= told && leader != null && member != null) {
            member.ask(leader, new JsonWriter().beginObject().name(ClusterMessage.CANCEL.word()).beginArray().value(self.origin()).value((long) serial)
                    .endArray().endObject().toByteArray());
        }
        return true;
    }

    /** Forgets, and returns, all that a leader may have decided on. */
    List<PendingTransaction> withdrawTold() {
        List<PendingTransaction> all = pending.upTo(told);
        all.forEach(this::withdraw);
        return all;
    }

    /** Whatever leaders of earlier terms were told, and is not answered, was in vain. Call before anything can be sent in the new term. */
    void termBegan() {
        takeAll().forEach(this::add);
        // What is on its way is for a leader of the past, which may never answer.
        long next = ++attempt;
        isBusy = true;
        writer.run(() -> sendAgain(next));
    }

    /** The log has an answer, perhaps for one of these. */
    void answered(Entry.Reply reply) {
        if (reply.origin().equals(self.origin())) {
            PendingTransaction transaction = pending.take(reply.serial());
            if (transaction != null) {
                FailureTest.CRASH_AFTER_SENDING_EXECUTE_COMMAND_REQUEST.strike();
                transaction.setFate(PendingTransaction.Fate.CHANGED);
                transaction.client().answer(transaction, reply.message(), 0, reply.message().length);
            }
        }
    }

    /** The leader has answers to some that changed nothing; each is given when this server has come as far as the leader had. The reader is at the array. */
    void answered(JsonReader answers) {
        answers.beginArray();
        while (answers.nextElement()) {
            answers.beginArray();
            answers.nextElement();
            long serial = answers.readLong();
            answers.nextElement();
            long index = answers.readLong();
            answers.nextElement();
            byte[] message = ClusterMessage.raw(answers);
            answers.nextElement();
            progress.whenAt(index, () -> {
                PendingTransaction transaction = pending.take(serial);
                if (transaction != null && Arrays.equals(message, ForwardedBatch.REPEAT)) {
                    add(transaction);
                    writer.later(this::send);
                } else if (transaction != null) {
                    transaction.client().answer(transaction, message, 0, message.length);
                }
            });
        }
    }

    private void send() {
        if (isBusy || pending.after(sent).isEmpty()) {
            return;
        }
        isBusy = true;
        long thisAttempt = ++attempt;
        String leader = supervisor.leader();
        Member member = supervisor.member();
        if (leader == null || member == null || leader.equals(self.id()) || isInDoubt()) {
            writer.later(() -> sendAgain(thisAttempt));
            return;
        }
        long term = progress.term();
        JsonWriter message = new JsonWriter(1024).beginObject().name(ClusterMessage.TRANSACTIONS.word()).beginObject();
        message.name("from").value(self.id()).name("origin").value(self.origin()).name("term").value(term).name("all").beginArray();
        long last = sent;
        for (Map.Entry<Long, PendingTransaction> one : pending.after(sent).entrySet()) {
            if (message.length() < MESSAGE_BYTES) {
                last = one.getKey();
                write(message, last, one.getValue());
            }
        }
        long sentNow = last;
        told = Math.max(told, last);
        FailureTest.CRASH_BEFORE_SENDING_EXECUTE_COMMAND_REQUEST.strike();
        message.endArray().endObject().name(ForwardedBatch.REPEATS).value(1).endObject();
        member.ask(leader, message.toByteArray()).whenComplete((answer, failure) -> writer.run(() -> {
            boolean isTaken = failure == null && answer.length > 0 && answer[0] == ClusterMessage.YES[0];
            if (isTaken && term == progress.term()) {
                sent = Math.max(sent, sentNow);
                sendAgain(thisAttempt);
            } else {
                writer.later(() -> sendAgain(thisAttempt));
            }
        }));
    }

    /** Whether it is not known yet what becomes of something that was executed here. */
    private boolean isInDoubt() {
        return !progress.leads() && !writer.transactor().gate().isEmpty();
    }

    private void sendAgain(long after) {
        if (after == attempt) {
            isBusy = false;
            send();
        }
    }

    private void write(JsonWriter message, long serial, PendingTransaction transaction) {
        PendingTransaction.Identity identity = transaction.client().identity();
        message.beginArray().value(serial).value(writer.nowMs() - TimeUnit.NANOSECONDS.toMillis(transaction.startNs())).value(identity.role());
        if (identity.name() == null) {
            message.nullValue();
        } else {
            message.value(identity.name());
        }
        message.beginObject();
        identity.locks().forEach((lock, number) -> message.name(lock).value(number.longValue()));
        message.name(ForwardedBatch.ORIGIN_MARK + transaction.origin()).value(System.identityHashCode(transaction.client().lane()));
        message.endObject().raw(transaction.request().text()).endArray();
    }
}
