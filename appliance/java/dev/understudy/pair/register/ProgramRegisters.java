package dev.understudy.pair.register;

import dev.understudy.pair.protocol.RegisterStore;
import dev.understudy.serve.configuration.FailoverSettings;
import dev.understudy.serve.role.Register;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The registers of all databases, kept by a program. Asking never waits: answers come on a thread of this object, or never. While the program runs, what
 * is asked waits for the next run, which answers it all.
 */
public final class ProgramRegisters implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("register");

    /** How long an active server serves as such without the register's having confirmed it. */
    public static final long LEASE_MS = 3_000;
    /** How often a server that follows nobody has the program run: other servers are being promoted on the same machines just then. */
    public static final long LOOK_MS = 2_000;
    /** How long a run of the program may take. */
    static final long RUN_LIMIT_MS = 4_000;
    /** How long a question waits for others, and a proposal until there is one for each database: they are promoted together, and a run takes far longer. */
    private static final int GATHER_MS = 10;
    private static final int GATHER_PROPOSALS_MS = 50;
    /** Questions that wait for a run; what is asked beyond is never answered, as if the register could not be reached. */
    static final int QUESTIONS_LIMIT = 1_024;

    /** @param next what is proposed, or null when the value is only asked for */
    private record Question(String database, Register next, Consumer<Register> answer) {}

    private final RegisterBackend backend;
    private final ExecutorService thread = Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().name("register").factory());
    private final Map<String, Consumer<String>> listeners = new ConcurrentHashMap<>();
    /** Used by the thread. */
    private final Map<String, String> troubles = new HashMap<>();
    private List<Question> waiting = new ArrayList<>();
    /** What the program is being asked. */
    private List<Question> asked = List.of();

    ProgramRegisters(RegisterBackend backend) {
        this.backend = backend;
    }

    /** @param program the value of {@code --register-program} */
    public static ProgramRegisters of(String program, String serverName) {
        String prefix = FailoverSettings.PACEMAKER_PREFIX;
        return new ProgramRegisters(program.startsWith(prefix) ? new PacemakerRegisters(program.substring(prefix.length()), serverName)
                : new RegisterProgram(program, RUN_LIMIT_MS));
    }

    /** The register of a database; it begins as {@link Register#NONE}. */
    public RegisterStore store(String database) {
        return new RegisterStore() {
            @Override
            public void read(Consumer<Register> answer) {
                ask(new Question(database, null, answer));
            }

            @Override
            public void propose(Register next, Consumer<Register> answer) {
                ask(new Question(database, next, answer));
            }

            @Override
            public void listen(Consumer<String> trouble) {
                listeners.put(database, trouble);
            }
        };
    }

    private synchronized void ask(Question question) {
        if (waiting.size() >= QUESTIONS_LIMIT || thread.isShutdown() || isProposedAlready(question)) {
            return;
        }
        waiting.add(question);
        if (waiting.size() == 1) {
            thread.execute(this::run);
        }
    }

    /** Whether the program is being asked the same: who proposes something again because a run takes long needs no other run. */
    private boolean isProposedAlready(Question question) {
        return question.next != null && asked.stream().anyMatch(one -> question.next.equals(one.next) && question.database.equals(one.database));
    }

    /** Waits until what belongs together is there, and takes it. */
    private List<Question> gather() {
        for (int waitedMs = GATHER_MS; ; waitedMs += GATHER_MS) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(GATHER_MS));
            synchronized (this) {
                long proposals = waiting.stream().filter(question -> question.next != null).map(Question::database).distinct().count();
                if (proposals == 0 || proposals >= listeners.size() || waitedMs >= GATHER_PROPOSALS_MS) {
                    asked = waiting;
                    waiting = new ArrayList<>();
                    return asked;
                }
            }
        }
    }

    private synchronized void answered() {
        asked = List.of();
    }

    /** Asks the program whatever waits; of several proposals for a database the last. */
    private void run() {
        List<Question> questions = gather();
        Map<String, Register> proposals = new HashMap<>();
        questions.forEach(question -> proposals.merge(question.database, question.next == null ? Register.NONE : question.next,
                (before, next) -> next.version() == 0 ? before : next));
        if (questions.stream().anyMatch(question -> question.next != null)) {
            // Who is in sync for one database only can never be promoted for all: the program sees to that, and has to know what belongs together.
            listeners.keySet().forEach(database -> proposals.putIfAbsent(database, Register.NONE));
        }
        Map<String, RegisterBackend.Answer> answers = new HashMap<>();
        try {
            answers.putAll(backend.ask(proposals));
        } catch (IOException e) {
            proposals.keySet().forEach(database -> answers.put(database, new RegisterBackend.Answer(null, e.getMessage())));
        }
        answered();
        for (String database : proposals.keySet()) {
            tell(database, answers.get(database).fault());
        }
        for (Question question : questions) {
            Register value = answers.get(question.database).value();
            boolean isAnswered = value != null && (question.next == null || question.next.equals(proposals.get(question.database)));
            if (isAnswered) {
                question.answer.accept(value);
            }
        }
    }

    /** Tells of a register that it cannot be reached and why, or that it can again (null), if that is news. */
    private void tell(String database, String trouble) {
        if (Objects.equals(trouble, troubles.put(database, trouble))) {
            return;
        }
        if (trouble == null) {
            LOG.info("{}: the failover register is available again", database);
        } else {
            LOG.warn("{}: cannot use the failover register: {}; meanwhile this server cannot be promoted, and if it is active, it refuses writes within {} s"
                    + "; for details, run: understudy check", database, trouble, LEASE_MS / 1000);
        }
        Consumer<String> listener = listeners.get(database);
        if (listener != null) {
            listener.accept(trouble);
        }
    }

    /**
     * Checks that this server could take over: with Pacemaker as {@link PacemakerReadiness} does, and with a user's program by reading each register.
     * Blocks, and ends when the thread is interrupted. Thread-safe.
     *
     * @throws IOException with the obstacle as its message
     */
    public void check() throws IOException {
        try {
            if (!backend.check()) {
                checkByReading();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the failover register has not answered in time", e);
        }
    }

    /** Uses the queue, because a user's program never runs twice at once. */
    private void checkByReading() throws IOException, InterruptedException {
        List<String> databases = listeners.keySet().stream().sorted().toList();
        databases.forEach(database -> store(database).read(_ -> { }));
        try {
            String fault = thread.submit(() -> databases.stream().map(troubles::get).filter(Objects::nonNull).findFirst().orElse(null)).get();
            if (fault != null) {
                throw new IOException("cannot use the failover register: " + fault);
            }
        } catch (ExecutionException | RejectedExecutionException e) {
            throw new IOException("cannot check the failover register, because the server is stopping", e);
        }
    }

    /** Whether a proposal may be a {@linkplain RegisterStore#isNote note}. */
    public boolean acceptsNotes() {
        return backend.acceptsNotes();
    }

    /** A database is not served any more. */
    public void forget(String database) {
        listeners.remove(database);
    }

    /** Asks no more. A run that is under way is killed. */
    @Override
    public void close() {
        thread.shutdownNow();
        backend.close();
    }
}
