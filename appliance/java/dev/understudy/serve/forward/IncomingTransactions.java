package dev.understudy.serve.forward;

import dev.understudy.base.memory.Account;
import dev.understudy.base.memory.MemoryBudget;
import dev.understudy.base.memory.Use;
import dev.understudy.data.engine.OperationSurvey;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonToken;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.ErrorTag;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.net.wire.JsonRpcMessage;
import dev.understudy.net.wire.WireLimits;
import dev.understudy.serve.access.Principal;
import dev.understudy.serve.transact.MessageId;
import dev.understudy.serve.transact.PendingTransaction;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/** The transactions that other members forward to this one while it leads. Each is taken once, however often it is sent. Used on the database's writer. */
public final class IncomingTransactions {
    public static final long NO_TERM = 0;

    /** An answer exists several times on its way, above all in a cluster's log. */
    private static final int ANSWER_COPIES = 4;

    private final Endpoint self;
    private final Leadership leadership;
    /** How many answers their members have yet to acknowledge. */
    private final AtomicInteger undelivered = new AtomicInteger();
    /** The memory of those answers. */
    private final Account answers;
    private final Map<String, Origin> origins = new HashMap<>();

    /** This server as a leader. Called on the writer. */
    public interface Leadership {
        /** The term in which it takes transactions, or {@link #NO_TERM}. */
        long leading();

        /** The index up to which it shows the database's history. */
        long shown();

        /** Whether the log carries the answers to transactions that changed something. */
        boolean logsAnswers();

        /** Whether a member still needs an answer that was made while {@link #leading} returned this term. */
        boolean awaitsAnswer(String member, long term);

        /** See {@link SharedLocks#judge}. */
        SharedLocks.Verdict judge(String origin, long number, String lock);

        /** Clients of a member now wait for the next commit. */
        default void hurry(String member) {}

        /** A member's name in log lines. Thread-safe. */
        default String label(String member) {
            return member;
        }
    }

    /** The open transactions of one connection to another member. */
    private record Lane(long number, Account account) {}

    /** @param locks as {@link PendingTransaction.Client#heldLocks} */
    private record Identity(Principal principal, Map<String, Long> locks) {}

    /** One start of one member. */
    private static final class Origin {
        /** Its id, which changes if it repairs itself. */
        private volatile String member;
        private final Map<Long, PendingTransaction> open = new HashMap<>();
        private final Map<Long, Lane> lanes = new HashMap<>();
        private long last;

        Origin(String member) {
            this.member = member;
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

    public IncomingTransactions(Endpoint self, Leadership leadership) {
        this.self = self;
        this.leadership = leadership;
        this.answers = self.budget().open();
    }

    /** Another member's client. */
    public final class Client implements PendingTransaction.Client {
        private final Origin origin;
        private final String name;
        private final long serial;
        private final Lane lane;
        private final Identity identity;
        /** Whether the transaction has blocked, so that the client may hold other locks by now. */
        private volatile boolean hasWaited;
        private volatile boolean mustRepeat;

        private Client(Origin origin, String name, long serial, Identity identity, Lane lane) {
            this.lane = lane;
            this.origin = origin;
            this.name = name;
            this.serial = serial;
            this.identity = identity;
        }

        /** The start of the member that forwarded the transaction. */
        public String sender() {
            return name;
        }

        /** That member's number for the transaction. */
        public long serial() {
            return serial;
        }

        @Override
        public boolean holdsLock(String lock) {
            String key = identity.principal().lockKey(lock);
            Long number = identity.locks().get(key);
            SharedLocks.Verdict verdict = number == null ? SharedLocks.Verdict.LOST : leadership.judge(name, number, key);
            mustRepeat = hasWaited || verdict == SharedLocks.Verdict.UNREPORTED;
            return verdict == SharedLocks.Verdict.HOLDS && !mustRepeat;
        }

        @Override
        public void othersMayPass() {
            hasWaited = true;
        }

        @Override
        public String description() {
            return "a client of server " + leadership.label(origin.member);
        }

        @Override
        public Principal principal() {
            return identity.principal();
        }

        /** Results that are not much longer than their request always fit, so only a "select" is refused. */
        @Override
        public long answerLimitBytes(PendingTransaction transaction) {
            long roomBytes = (self.budget().partBytes() - answers.bytes()) / ANSWER_COPIES;
            return Math.max(Math.min(roomBytes, self.memoryLimitBytes()), 2 * transaction.heldBytes() + WireLimits.THROTTLED_BYTES);
        }

        @Override
        public void answer(PendingTransaction transaction, byte[] text, int from, int to) {
            finish(transaction, mustRepeat ? ForwardedBatch.REPEAT : Arrays.copyOfRange(text, from, to));
        }

        private void finish(PendingTransaction transaction, byte[] message) {
            boolean hasChanged = transaction.fate() == PendingTransaction.Fate.CHANGED;
            answers.add(Use.REPLIES, message.length);
            self.run(() -> {
                answers.add(Use.REPLIES, -message.length);
                if (origin.close(serial) != null && !(hasChanged && leadership.logsAnswers())) {
                    JsonWriter text = new JsonWriter(message.length + 64).beginObject().name(ForwardMessage.ANSWERS).beginArray();
                    text.beginArray().value(serial).value(leadership.shown()).raw(message).endArray().endArray().endObject();
                    undelivered.incrementAndGet();
                    answers.add(Use.REPLIES, text.length());
                    send(origin, text.toByteArray(), leadership.leading());
                }
            });
        }

        /** A conversion cancels the transactions that wait. Those that this class has canceled are not open any more. */
        @Override
        public void canceled(PendingTransaction transaction) {
            self.run(() -> {
                if (origin.open.containsKey(serial)) {
                    transaction.giveUp();
                }
            });
        }

        @Override
        public void outcomeUnknown(PendingTransaction transaction) {
            finish(transaction, ForwardedBatch.UNKNOWN);
        }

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

    /** Sends an answer until its member has acknowledged it, or no longer needs it. */
    private void send(Origin origin, byte[] answer, long term) {
        if (leadership.awaitsAnswer(origin.member, term)) {
            self.ask(origin.member, answer).whenComplete((_, failure) -> {
                if (failure == null) {
                    undelivered.decrementAndGet();
                    answers.add(Use.REPLIES, -answer.length);
                } else {
                    self.later(() -> send(origin, answer, term));
                }
            });
        } else {
            answers.add(Use.REPLIES, -answer.length);
        }
    }

    /** Takes what another member sends; returns whether it was taken. The reader is at the object. */
    public boolean take(JsonReader message) {
        ForwardedBatch batch = ForwardedBatch.read(message);
        if (batch == null || batch.term() != leadership.leading()) {
            return false;
        }
        leadership.hurry(batch.from());
        if (!origins.containsKey(batch.origin())) {
            // The member has restarted, and its earlier clients are gone.
            origins.values().stream().filter(earlier -> earlier.member.equals(batch.from())).forEach(this::cancelAll);
            origins.put(batch.origin(), new Origin(batch.from()));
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
            long startNs = TimeUnit.MILLISECONDS.toNanos(self.nowMs() - all.readLong());
            all.nextElement();
            String role = all.readString();
            all.nextElement();
            String commonName = readOptional(all);
            all.nextElement();
            Identity identity = new Identity(Principal.forwarded(role, commonName), readLocks(all));
            all.nextElement();
            JsonRpcMessage request = JsonRpcMessage.parse(ForwardMessage.raw(all));
            all.nextElement();
            if (serial > origin.last) {
                origin.last = serial;
                origin.member = batch.from();
                submit(origin, batch.origin(), identity, request, startNs);
            }
        }
    }

    private void submit(Origin origin, String name, Identity identity, JsonRpcMessage request, long startNs) {
        MemoryBudget budget = self.budget();
        Optional<String> mark = identity.locks().keySet().stream().filter(lock -> lock.startsWith(ForwardedBatch.ORIGIN_MARK)).findFirst();
        Lane lane = origin.lanes.computeIfAbsent(mark.map(identity.locks()::get).orElse(0L), number -> new Lane(number, budget.open()));
        MessageId id = new MessageId(request.text(), request.idFrom(), request.idTo());
        PendingTransaction transaction = new PendingTransaction(new Client(origin, name, origin.last, identity, lane), self.served(), request, id, startNs);
        mark.ifPresent(lock -> transaction.setOrigin(lock.substring(ForwardedBatch.ORIGIN_MARK.length())));
        origin.open.put(origin.last, transaction);
        lane.account().add(Use.REQUESTS, transaction.heldBytes());
        // This server cannot disconnect the client. Each member limits what it sends, but not the transactions that block, and not the sum.
        if (lane.account().bytes() > WireLimits.THROTTLED_BYTES
                && (budget.freeBytes() < 0 || budget.spareBytes() < 0 && OperationSurvey.mayBlock(request.params()))) {
            transaction.refuse(new OvsdbException(ErrorTag.RESOURCES_EXHAUSTED,
                    "the active server or leader has too little memory for more waiting transactions; retry later"));
        } else {
            self.transact(transaction);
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
    public void cancel(JsonReader which) {
        which.beginArray();
        which.nextElement();
        Origin origin = origins.get(which.readString());
        which.nextElement();
        PendingTransaction transaction = origin == null ? null : origin.close(which.readLong());
        if (transaction != null) {
            self.cancel(transaction);
        }
    }

    /** This server does not lead any more: the others will pass on anew what it has not answered. */
    public void forget() {
        origins.values().forEach(this::cancelAll);
        origins.clear();
    }

    /** Cancels the transactions that have changed nothing. The others stay open until they are committed or taken back. */
    public void cancelUnexecuted() {
        origins.values().forEach(origin -> cancelIf(origin, transaction -> transaction.fate() != PendingTransaction.Fate.CHANGED));
    }

    /** Whether every transaction was canceled, or its member has acknowledged its answer. */
    public boolean isSettled() {
        return undelivered.get() == 0 && origins.values().stream().allMatch(origin -> origin.open.isEmpty());
    }

    private void cancelAll(Origin origin) {
        cancelIf(origin, _ -> true);
    }

    private void cancelIf(Origin origin, Predicate<PendingTransaction> condition) {
        new TreeMap<>(origin.open).forEach((serial, transaction) -> {
            if (condition.test(transaction)) {
                self.cancel(origin.close(serial));
            }
        });
    }
}
