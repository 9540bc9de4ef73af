package dev.understudy.cluster.host;

import dev.understudy.base.memory.Account;
import dev.understudy.base.memory.MemoryBudget;
import dev.understudy.base.memory.Use;
import dev.understudy.cluster.raft.Entry;
import dev.understudy.cluster.raft.Member;
import dev.understudy.cluster.raft.MemberSupervisor;
import dev.understudy.data.engine.AccessControl;
import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.OperationSurvey;
import dev.understudy.data.engine.RoleBasedAccess;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonToken;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.ErrorTag;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.net.wire.JsonRpcMessage;
import dev.understudy.net.wire.WireLimits;
import dev.understudy.serve.transact.MessageId;
import dev.understudy.serve.transact.PendingTransaction;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The transactions that other members of the cluster pass on to this one while it leads. Each is taken once, however often it is sent. Used on the database's
 * writer.
 */
final class IncomingTransactions {
    /** A member whose locks another cluster decides never reports them here. Its asserts fail after so many repeats, which take a few seconds. */
    private static final int UNREPORTED_LIMIT_REPEATS = 300;

    private final ClusterWriter writer;
    private final CommitProgress progress;
    private final MemberSupervisor supervisor;
    private final Locks locks;
    private final Map<String, Origin> origins = new HashMap<>();

    /** See {@link ClusterLocks#judge}. */
    interface Locks {
        ClusterLocks.Verdict judge(String origin, long number, String lock);
    }

    /** The open transactions of one connection to another member. */
    private record Lane(long number, Account account) {}

    /** One start of one member. */
    private static final class Origin {
        /** Its id, which changes if it repairs itself. */
        private volatile String member;
        private final boolean repeats;
        private final Map<Long, PendingTransaction> open = new HashMap<>();
        private final Map<Long, Lane> lanes = new HashMap<>();
        private long last;
        private int unreported;

        Origin(String member, boolean repeats) {
            this.member = member;
            this.repeats = repeats;
        }

        /** Returns the transaction if it was open. */
        PendingTransaction close(long serial) {
            PendingTransaction transaction = open.remove(serial);
            if (transaction != null) {
                Lane lane = ((Client) transaction.client()).lane;
                lane.account().add(Use.REQUESTS, -transaction.heldBytes());
                if (lane.account().bytes() == 0) {
                    lanes.remove(lane.number());
                }
            }
            return transaction;
        }
    }

    IncomingTransactions(ClusterWriter writer, CommitProgress progress, MemberSupervisor supervisor, Locks locks) {
        this.writer = writer;
        this.progress = progress;
        this.supervisor = supervisor;
        this.locks = locks;
    }

    /** Another member's client. */
    final class Client implements PendingTransaction.Client {
        private final Origin origin;
        private final String name;
        private final long serial;
        private final Lane lane;
        private final PendingTransaction.Identity identity;
        /** Whether the transaction has blocked, so that the client may hold other locks by now. */
        private volatile boolean hasWaited;
        private volatile boolean mustRepeat;

        private Client(Origin origin, String name, long serial, PendingTransaction.Identity identity, Lane lane) {
            this.lane = lane;
            this.origin = origin;
            this.name = name;
            this.serial = serial;
            this.identity = identity;
        }

        /** What the log says to the client. */
        Entry.Reply reply(byte[] message) {
            return new Entry.Reply(name, serial, message);
        }

        @Override
        public boolean holdsLock(String lock) {
            Long number = identity.locks().get(lock);
            ClusterLocks.Verdict verdict = number == null ? ClusterLocks.Verdict.LOST : locks.judge(name, number, lock);
            boolean isUnreported = verdict == ClusterLocks.Verdict.UNREPORTED;
            origin.unreported = isUnreported ? Math.min(origin.unreported + 1, UNREPORTED_LIMIT_REPEATS) : 0;
            mustRepeat = origin.repeats && (hasWaited || isUnreported && origin.unreported < UNREPORTED_LIMIT_REPEATS);
            return verdict == ClusterLocks.Verdict.HOLDS && !mustRepeat;
        }

        @Override
        public void othersMayPass() {
            hasWaited = true;
        }

        @Override
        public String description() {
            return "a client of server " + Member.shortName(origin.member);
        }

        @Override
        public boolean isReadOnly() {
            return false;
        }

        @Override
        public AccessControl accessTo(Database database) {
            return identity.role().isEmpty() ? AccessControl.NONE : RoleBasedAccess.of(database, identity.role(), identity.name());
        }

        /** The answer to what changed something is in the log. */
        @Override
        public void answer(PendingTransaction transaction, byte[] text, int from, int to) {
            byte[] message = mustRepeat ? ForwardedBatch.REPEAT : Arrays.copyOfRange(text, from, to);
            boolean isInLog = transaction.fate() == PendingTransaction.Fate.CHANGED;
            writer.run(() -> {
                origin.close(serial);
                if (!isInLog) {
                    send(origin, serial, message, progress.leading());
                }
            });
        }

        /** A conversion cancels the transactions that wait. Those that this class has canceled are not open any more. */
        @Override
        public void canceled(PendingTransaction transaction) {
            writer.run(() -> {
                if (origin.open.containsKey(serial)) {
                    transaction.giveUp();
                }
            });
        }

        @Override
        public void outcomeUnknown(PendingTransaction transaction) {}

        @Override
        public Object lane() {
            return lane;
        }

        /** A transaction that was queued in an earlier term must not run in this one, because its member sends it again. */
        @Override
        public boolean isGone() {
            return !origin.open.containsKey(serial);
        }
    }

    /** Tells a member what became of a transaction, until it has heard that or another term has begun, in which it asks again. */
    private void send(Origin origin, long serial, byte[] message, long term) {
        Member member = supervisor.member();
        if (member == null || term == 0 || term != progress.leading() || member.hasRemoved(origin.member, 0)) {
            return;
        }
        JsonWriter text = new JsonWriter(message.length + 64).beginObject().name(ClusterMessage.ANSWERS.word()).beginArray();
        text.beginArray().value(serial).value(progress.committed().index()).raw(message).endArray().endArray().endObject();
        member.ask(origin.member, text.toByteArray()).whenComplete((answer, failure) -> {
            if (failure != null) {
                writer.later(() -> send(origin, serial, message, term));
            }
        });
    }

    /** Takes what another member sends; returns whether it was taken. The reader is at the object. */
    boolean take(JsonReader message) {
        ForwardedBatch batch = ForwardedBatch.read(message);
        if (batch == null || !progress.leads() || batch.term() != progress.leading()) {
            return false;
        }
        Optional.ofNullable(supervisor.member()).ifPresent(member -> member.hurry(batch.from()));
        if (!origins.containsKey(batch.origin())) {
            // The member has restarted, and its earlier clients are gone.
            origins.values().stream().filter(earlier -> earlier.member.equals(batch.from())).forEach(this::cancelAll);
            origins.put(batch.origin(), new Origin(batch.from(), ClusterMessage.extra(message.text(), ForwardedBatch.REPEATS, 0) != 0));
        }
        takeAll(origins.get(batch.origin()), batch);
        return true;
    }

    private void takeAll(Origin origin, ForwardedBatch batch) {
        JsonReader all = batch.transactions();
        all.beginArray();
        while (all.nextElement()) {
            all.beginArray();
            all.nextElement();
            long serial = all.readLong();
            all.nextElement();
            long startNs = TimeUnit.MILLISECONDS.toNanos(writer.nowMs() - all.readLong());
            all.nextElement();
            String role = all.readString();
            all.nextElement();
            String commonName = readOptional(all);
            all.nextElement();
            PendingTransaction.Identity identity = new PendingTransaction.Identity(role, commonName, readLocks(all));
            all.nextElement();
            JsonRpcMessage request = JsonRpcMessage.parse(ClusterMessage.raw(all));
            all.nextElement();
            if (serial > origin.last) {
                origin.last = serial;
                origin.member = batch.from();
                submit(origin, batch.origin(), identity, request, startNs);
            }
        }
    }

    private void submit(Origin origin, String name, PendingTransaction.Identity identity, JsonRpcMessage request, long startNs) {
        MemoryBudget budget = writer.budget();
        Optional<String> mark = identity.locks().keySet().stream().filter(lock -> lock.startsWith(ForwardedBatch.ORIGIN_MARK)).findFirst();
        Lane lane = origin.lanes.computeIfAbsent(mark.map(identity.locks()::get).orElse(0L), number -> new Lane(number, budget.open()));
        MessageId id = new MessageId(request.text(), request.idFrom(), request.idTo());
        PendingTransaction transaction = new PendingTransaction(new Client(origin, name, origin.last, identity, lane), writer.served(), request, id, startNs);
        mark.ifPresent(lock -> transaction.setOrigin(lock.substring(ForwardedBatch.ORIGIN_MARK.length())));
        origin.open.put(origin.last, transaction);
        lane.account().add(Use.REQUESTS, transaction.heldBytes());
        // This server cannot disconnect the client. Its member limits all of its transactions but those that block.
        if (budget.spareBytes() < 0 && lane.account().bytes() > WireLimits.THROTTLED_BYTES && OperationSurvey.mayBlock(request.params())) {
            transaction.refuse(new OvsdbException(ErrorTag.RESOURCES_EXHAUSTED, "the leader has too little memory for more waiting transactions"));
        } else {
            writer.served().model().transact(transaction, null);
        }
    }

    private static String readOptional(JsonReader reader) {
        if (reader.peek() == JsonToken.NULL) {
            reader.readNull();
            return null;
        }
        return reader.readString();
    }

    private static Map<String, Long> readLocks(JsonReader reader) {
        Map<String, Long> held = new HashMap<>();
        reader.beginObject();
        while (reader.nextMember()) {
            held.put(reader.name(), reader.readLong());
        }
        return held;
    }

    /** A client of another member has withdrawn a transaction. The reader is at the array. */
    void cancel(JsonReader which) {
        which.beginArray();
        which.nextElement();
        Origin origin = origins.get(which.readString());
        which.nextElement();
        PendingTransaction transaction = origin == null ? null : origin.close(which.readLong());
        if (transaction != null) {
            writer.served().model().cancel(transaction, null);
        }
    }

    /** This server does not lead any more: the others will pass on anew what it has not answered. */
    void forget() {
        origins.values().forEach(this::cancelAll);
        origins.clear();
    }

    private void cancelAll(Origin origin) {
        List<PendingTransaction> open = List.copyOf(origin.open.values());
        List.copyOf(origin.open.keySet()).forEach(origin::close);
        open.forEach(transaction -> writer.served().model().cancel(transaction, null));
    }
}
