package dev.understudy.pair.vote;

import dev.understudy.cluster.raft.MemberClient;
import dev.understudy.serve.role.Register;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings commands to the voter that leads. One that does not answer soon is not given up: the next is asked as well, and the first answer counts. A
 * command may so be carried out more than once, which changes nothing: a register takes each version once. All decisions are made on one thread, the given
 * one; answers come on it.
 *
 * <p>Ratis has a client that does this too; it waits longer for a leader that does not answer, and cannot use what a voter in this process knows.
 */
final class RegisterQuestions implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("vote");

    /** How soon the next voter is asked as well; a healthy one takes some milliseconds. */
    private static final long NEXT_AFTER_MS = 300;
    /** How long to wait after the first answer that is of no use; after the second twice as long, and so on. */
    private static final long PAUSE_MS = 20;
    private static final long PAUSE_MAX_MS = 100;
    /** After this time nobody waits for the answer any more: whoever asked asks again. */
    private static final long QUESTION_LIMIT_MS = 5_000;

    /**
     * After this many pauses, a question goes to other voters only after each as many more, unless the voter here learns of a leader. The others rarely know
     * more, and asking them would slow their election.
     */
    private static final int GUESS_EVERY_PAUSES = 5;

    /** A voter that owes this many late answers gets no more questions. Each would only add to its load. */
    private static final int OVERDUE_LIMIT_QUESTIONS = 2;

    private final String name;
    private final SortedMap<String, String> addresses;
    private final List<String> voters;
    private final ScheduledExecutorService thread;
    private final Supplier<RegisterVoter> self;
    private final MemberClient connections;
    private final ExecutorService callers = Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name("vote-question").factory());
    /** Who was the last to answer as leader, or was named as such. */
    private String leader;
    /** Who was the last not to answer; or null. */
    private String silent;
    private int next;
    private final Set<Attempt> overdue = new HashSet<>();

    /** @param self the voter in this process, or null when there is none */
    RegisterQuestions(VoteSettings settings, ScheduledExecutorService thread, Supplier<RegisterVoter> self) {
        this.name = settings.electorate().self();
        this.addresses = settings.addresses();
        this.voters = settings.electorate().voters().stream().map(Voter::name).toList();
        this.thread = thread;
        this.self = self;
        this.connections = new MemberClient(settings.member(false, false));
    }

    private static final class Question {
        final byte[] command;
        final long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(QUESTION_LIMIT_MS);
        /** Given the registers, or null when there was no answer in time; null once that is done. */
        Consumer<Map<String, Register>> answer;
        /** How often it was asked. */
        int attempts;

        private int pauses;

        Question(byte[] command, Consumer<Map<String, Register>> answer) {
            this.command = command;
            this.answer = answer;
        }

        long pauseMs() {
            return Math.min(PAUSE_MS * ++pauses, PAUSE_MAX_MS);
        }

        void end(Map<String, Register> registers) {
            Consumer<Map<String, Register>> waiting = answer;
            answer = null;
            waiting.accept(registers);
        }
    }

    /** One voter was asked. */
    private record Attempt(Question question, int number, String target) {
        /** Whether what comes next depends on this one. */
        boolean isLast() {
            return question.answer != null && question.attempts == number;
        }
    }

    /** Asks, on the thread of this object; the answer is null when none came in time. */
    void ask(RegisterCommand command, Consumer<Map<String, Register>> answer) {
        attempt(new Question(RegisterCodec.encode(command), answer));
    }

    private void attempt(Question question) {
        if (question.answer == null) {
            return;
        }
        if (thread.isShutdown() || System.nanoTime() - question.endNs >= 0) {
            question.end(null);
            return;
        }
        RegisterVoter own = self.get();
        String target = target(own, question);
        if (target == null) {
            later(question.pauseMs(), () -> attempt(question));
            return;
        }
        Attempt attempt = new Attempt(question, ++question.attempts, target);
        CompletableFuture<MemberClient.Answer> sent = send(attempt, own);
        sent.whenComplete((reply, failure) -> later(0, () -> replied(attempt, reply, failure)));
        later(NEXT_AFTER_MS, () -> {
            if (!sent.isDone() && !attempt.target.equals(name)) {
                overdue.add(attempt);
            }
            if (attempt.isLast()) {
                LOG.debug("voter {} has not answered a failover register request yet; retrying", attempt.target);
                silent = attempt.target;
                again(question, null);
            }
        });
    }

    private CompletableFuture<MemberClient.Answer> send(Attempt attempt, RegisterVoter own) {
        if (overdue.stream().filter(late -> late.target.equals(attempt.target)).count() >= OVERDUE_LIMIT_QUESTIONS) {
            return CompletableFuture.failedFuture(new IOException("it has not answered earlier requests"));
        }
        byte[] command = attempt.question.command;
        return CompletableFuture.supplyAsync(() -> {
            if (own != null && attempt.target.equals(name)) {
                String known = own.leader();
                return name.equals(known) ? own.submit(command).thenApply(result -> new MemberClient.Answer(result, name))
                        : CompletableFuture.completedFuture(new MemberClient.Answer(null, known));
            }
            try {
                return CompletableFuture.completedFuture(connections.command(attempt.target,
                        address(attempt.target).orElseThrow(() -> new IOException("it is no longer a voter")), command));
            } catch (IOException e) {
                return CompletableFuture.<MemberClient.Answer>failedFuture(e);
            }
        }, callers).thenCompose(answer -> answer);
    }

    /** A new voter can lead before this process is restarted with its name. */
    private Optional<String> address(String voter) {
        return Optional.ofNullable(addresses.get(voter)).or(() -> Optional.ofNullable(self.get()).map(own -> own.voters().get(voter)));
    }

    /** The voter in this process knows best who leads; then whoever is remembered; then one after the other. Null to wait for the first. */
    private String target(RegisterVoter own, Question question) {
        if (leader != null) {
            return leader;
        }
        String known = own == null ? null : own.leader();
        if (known != null && !known.equals(silent)) {
            return known;
        } else if (own != null && question.pauses > GUESS_EVERY_PAUSES && question.pauses % GUESS_EVERY_PAUSES != 0) {
            return null;
        }
        return known != null && next % 2 == 0 ? known : voters.get(Math.floorMod(known == null ? next : next / 2, voters.size()));
    }

    private void replied(Attempt attempt, MemberClient.Answer reply, Throwable failure) {
        overdue.remove(attempt);
        if (failure != null) {
            failed(attempt, failure);
        } else if (reply.result() != null) {
            try {
                answered(attempt, RegisterCodec.registers(reply.result()));
            } catch (IOException e) {
                failed(attempt, e);
            }
        } else if (attempt.isLast()) {
            String named = reply.leader();
            again(attempt.question, named == null || named.equals(silent) || address(named).isEmpty() ? null : named);
        }
    }

    private void answered(Attempt attempt, Map<String, Register> registers) {
        leader = attempt.target;
        silent = null;
        if (attempt.question.answer != null) {
            attempt.question.end(registers);
        }
    }

    private void failed(Attempt attempt, Throwable trouble) {
        LOG.debug("a failover register request to voter {} failed: {}; such requests are retried automatically", attempt.target, trouble.getMessage());
        if (attempt.isLast()) {
            silent = attempt.target;
            again(attempt.question, null);
        }
    }

    private void again(Question question, String named) {
        // A late failure of the last attempt must not begin a second series.
        question.attempts++;
        leader = named;
        if (named == null) {
            next++;
        }
        later(question.pauseMs(), () -> attempt(question));
    }

    private void later(long ms, Runnable action) {
        if (!thread.isShutdown()) {
            thread.schedule(action, ms, TimeUnit.MILLISECONDS);
        }
    }

    @Override
    public void close() {
        callers.shutdown();
        connections.close();
    }
}
