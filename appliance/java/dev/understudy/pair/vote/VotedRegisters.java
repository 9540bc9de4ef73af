package dev.understudy.pair.vote;

import dev.understudy.base.timer.IdleTimer;
import dev.understudy.cluster.raft.Member;
import dev.understudy.pair.protocol.RegisterStore;
import dev.understudy.serve.readiness.Probe;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.Remedy;
import dev.understudy.serve.role.VoterTrouble;
import dev.understudy.store.disk.DiskWatch;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The registers of all databases, kept by a majority of the voters, of whom this process may be one. Asking never waits: answers come on a
 * thread of this object, or never. Everything else runs on that thread too.
 */
public final class VotedRegisters implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("vote");

    /**
     * How long an active server serves as such without the voters' having confirmed it: long enough for them to elect a leader and for a busy machine to
     * breathe, short enough that readers of a server that is cut off are not fooled for long. Failover does not wait for its end.
     */
    public static final long LEASE_MS = 3_000;
    /** For how long after a change of the active server a silent one is not replaced; {@link Succession} says when it is all the same. */
    public static final long PAUSE_MS = 10_000;

    /** Questions that wait for their answers; what is asked beyond is never answered, as if the register could not be reached. */
    static final int QUESTIONS_LIMIT = 1_024;

    private static final Remedy SEE_WHY = Remedy.of("if this persists, run", "understudy", "check");

    private static final long CLOSE_LIMIT_MS = 300;
    private static final int WATCH_EVERY_MS = 500;
    private static final int IDLE_WATCH_EVERY_MS = 2_000;

    private final VoteSettings settings;
    private final ScheduledExecutorService thread;
    private final LeaderPlacement leadership;
    private final CountDownLatch wanted = new CountDownLatch(1);
    private final CompletableFuture<Void> begun;
    private final VoterUpkeep upkeep;
    private final IdleTimer watches;
    private volatile RegisterQuestions questions;
    private final List<Reading> waiting = new ArrayList<>();
    private volatile RegisterVoter voter;
    private boolean isReading;
    private int proposals;
    private volatile VoterTrouble trouble;
    /** The leader that was asked something last; null when it did not answer. */
    private String greeted;

    private record Reading(String database, Consumer<Register> answer) {}

    private VotedRegisters(VoteSettings settings) {
        this.settings = settings;
        this.thread = Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().name("vote").factory());
        this.leadership = new LeaderPlacement(settings);
        this.upkeep = new VoterUpkeep(settings, this);
        this.watches = new IdleTimer(IdleTimer.Scheduler.of(thread), WATCH_EVERY_MS, IDLE_WATCH_EVERY_MS, _ -> watch());
        this.begun = CompletableFuture.runAsync(this::begin, thread);
    }

    /** Before anything else that this thread does. */
    private void begin() {
        try {
            wanted.await();
        } catch (InterruptedException closed) {
            return;
        }
        try {
            questions = new RegisterQuestions(settings, thread, () -> voter);
            vote();
        } catch (IOException e) {
            throw new CompletionException(e);
        }
    }

    private void vote() throws IOException {
        if (settings.electorate().isVoter()) {
            voter = new RegisterVoter(settings);
            if (thread.isShutdown()) {
                voter.close();
                return;
            }
            trouble = findTrouble();
            watches.start();
        }
        if (settings.electorate().isEven()) {
            LOG.warn("{} voters tolerate no more failures than {}; use an odd number", settings.electorate().voters().size(),
                    settings.electorate().voters().size() - 1);
        }
    }

    /**
     * Begins to vote, if this process is a voter, and to answer.
     *
     * @throws IOException when the voter's directory cannot be used
     */
    public static VotedRegisters open(VoteSettings settings) throws IOException {
        VotedRegisters registers = prepare(settings);
        registers.takePart();
        return registers;
    }

    /** As {@link #open}, but only {@link #takePart} begins; what is asked before is answered then. */
    public static VotedRegisters prepare(VoteSettings settings) {
        return new VotedRegisters(settings);
    }

    /**
     * Begins; returns when this process votes, if it is a voter, or asks to.
     *
     * @throws IOException when the voter's directory cannot be used; this is closed then
     */
    public void takePart() throws IOException {
        wanted.countDown();
        try {
            begun.join();
        } catch (CompletionException e) {
            close();
            if (e.getCause() instanceof IOException problem) {
                throw problem;
            }
            throw e;
        }
    }

    /** The register of a database; it begins as {@link Register#NONE}. */
    public RegisterStore store(String database) {
        return new RegisterStore() {
            @Override
            public void read(Consumer<Register> answer) {
                onThread(() -> ask(new Reading(database, answer)));
            }

            @Override
            public void propose(Register next, Consumer<Register> answer) {
                onThread(() -> VotedRegisters.this.propose(database, next, answer));
            }
        };
    }

    /**
     * Watches over the active server of a database from now on, and promotes this server's copy when it may.
     *
     * @param pauseMs as in {@link Succession}, {@link #PAUSE_MS} as a rule
     */
    public SuccessionWatch watch(String database, long pauseMs, SuccessionEnvironment surroundings) {
        return new SuccessionWatch(database, settings.electorate(), pauseMs, surroundings, store(database), thread);
    }

    /**
     * Says that a member has ended or cannot be reached. If it led the voters, they elect another at once. Any thread may call; a mistake costs an election.
     */
    public void lost(String member) {
        watches.stir();
        onThread(() -> {
            RegisterVoter own = voter;
            if (own != null && !own.isJoining() && member.equals(own.leader())) {
                thread.schedule(() -> succeed(own, member), leadership.turnMs(own, member), TimeUnit.MILLISECONDS);
            }
        });
    }

    /** On a thread of its own, since a vote waits for the disk. */
    private static void succeed(RegisterVoter own, String leader) {
        Thread.ofPlatform().daemon().name("vote-elect").start(() -> {
            try {
                Member member = own.member();
                if (member != null && leader.equals(member.leader())) {
                    member.elect();
                }
            } catch (IOException | RuntimeException e) {
                LOG.debug("cannot start an early election among the voters: {}", e.getMessage());
            }
        });
    }

    private void onThread(Runnable action) {
        if (!thread.isShutdown()) {
            thread.execute(action);
        }
    }

    /** All who ask while a question is under way share the next one, which is asked after them all. */
    private void ask(Reading reading) {
        if (waiting.size() < QUESTIONS_LIMIT) {
            waiting.add(reading);
        }
        if (!isReading) {
            askForAll();
        }
    }

    private void askForAll() {
        if (waiting.isEmpty()) {
            return;
        }
        List<Reading> asked = List.copyOf(waiting);
        waiting.clear();
        TreeSet<String> databases = new TreeSet<>();
        asked.forEach(reading -> databases.add(reading.database));
        isReading = true;
        questions.ask(new RegisterCommand.Ask(List.copyOf(databases)), answer -> {
            isReading = false;
            if (answer != null) {
                asked.forEach(reading -> reading.answer.accept(answer.get(reading.database)));
            }
            askForAll();
        });
    }

    private void propose(String database, Register next, Consumer<Register> answer) {
        if (proposals >= QUESTIONS_LIMIT) {
            return;
        }
        proposals++;
        watches.stir();
        questions.ask(new RegisterCommand.Propose(database, next), registers -> {
            proposals--;
            if (registers != null) {
                answer.accept(registers.get(database));
            }
        });
    }

    /** Finds out how the voter is, and keeps the lead away from active servers. */
    private void watch() {
        trouble = findTrouble();
        if (trouble != null || greeted == null || !greeted.equals(voter.leader())) {
            watches.stir();
        }
        try {
            if (!voter.isJoining()) {
                leadership.look(voter, nowMs());
                greetLeader();
                upkeep.updatePorts(voter.member());
                upkeep.removeReplaced(voter.voters());
            }
        } catch (IOException | RuntimeException e) {
            LOG.debug("cannot determine the leader of the voters: {}", e.getMessage());
        }
    }

    private VoterTrouble findTrouble() {
        // Asked first: a voter that finishes joining meanwhile has not lost its directory.
        boolean isJoining = voter.isJoining();
        boolean isStored;
        try {
            if (!Files.isExecutable(settings.logDirectory())) {
                VoteDirectory.restoreAccess(settings.directory());
            }
            isStored = RegisterVoter.isMember(settings);
        } catch (AccessDeniedException e) {
            return new VoterTrouble("the voter here cannot use " + e.getFile() + ": Permission denied", VoteDirectory.remedy(settings.directory()));
        } catch (IOException e) {
            isStored = false;
        }
        return findTrouble(isJoining, isStored);
    }

    private VoterTrouble findTrouble(boolean isJoining, boolean isStored) {
        Member member = voter.member();
        String stall = DiskWatch.stall(settings.directory());
        String failure = voter.failure();
        String obstacle = member == null ? null : member.obstacle();
        if (stall != null) {
            return new VoterTrouble("the voter here cannot vote: " + stall, Remedy.of("check the disk", "dmesg").thenRun("iostat", "-x", "1"));
        } else if (failure != null) {
            return new VoterTrouble("the voter here has stopped: " + failure,
                    Remedy.of("fix the cause, and check whether the disk is full or read-only", "df", "-h", settings.directory().toString()));
        } else if (obstacle != null) {
            return new VoterTrouble(obstacle, "check the network and the disks of both voters");
        } else if (isJoining) {
            return new VoterTrouble("the voter here has no votes, because it is new or has lost them, and has not joined the others yet", SEE_WHY);
        } else if (!isStored) {
            return new VoterTrouble(settings.directory() + " was removed or emptied, so the voter here cannot save its votes",
                    "restart this process while all other voters run");
        }
        return member == null ? null : findOutsiders(member);
    }

    /** Until the others have added a voter again, they can spare none of themselves. A voter that was replaced raises the majority. */
    private VoterTrouble findOutsiders(Member member) {
        TreeSet<String> outsiders = new TreeSet<>(settings.addresses().keySet());
        TreeSet<String> unlisted = new TreeSet<>(voter.voters().keySet());
        unlisted.removeAll(outsiders);
        try {
            outsiders.removeAll(member.establishedVoters());
        } catch (IOException stopping) {
            return null;
        }
        if (!unlisted.isEmpty()) {
            return new VoterTrouble(String.join(", ", unlisted) + " is still a voter, but is not configured as one here",
                    "if it was replaced, stop it; if it is new, restart this process with the new --group");
        }
        return outsiders.isEmpty() ? null
                : new VoterTrouble(String.join(", ", outsiders) + (outsiders.size() == 1 ? " has" : " have") + " not joined the voters yet", SEE_WHY);
    }

    public VoterUpkeep upkeep() {
        return upkeep;
    }

    /** Null if this process does not vote. */
    RegisterVoter voter() {
        return voter;
    }

    void requireBegun() throws IOException {
        if (!begun.isDone()) {
            throw new Probe.Failure("the voter here is starting", "wait a few seconds and check again; if this persists, read this server's log");
        }
    }

    /** Commits an entry that changes nothing. The result says whether that worked. */
    CompletableFuture<Boolean> touch() {
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        onThread(() -> questions.ask(new RegisterCommand.Ask(List.of()), answer -> result.complete(answer != null)));
        return result;
    }

    /** Null when there is none. Never waits. */
    public VoterTrouble trouble() {
        return trouble;
    }

    /** Asks each new leader something, so that all code is loaded when a promotion must be quick. */
    private void greetLeader() {
        String leader = voter.leader();
        if (leader != null && !leader.equals(greeted)) {
            greeted = leader;
            questions.ask(new RegisterCommand.Ask(List.of()), answer -> {
                if (answer == null) {
                    greeted = null;
                }
            });
        }
    }

    private static long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    /** What this process knows of the vote. */
    public VoteStatus status() {
        List<Voter> voters = settings.electorate().voters();
        RegisterVoter own = voter;
        if (own == null) {
            return new VoteStatus(VoteStatus.State.ASKING, null, 0, voters, Map.of(), trouble);
        }
        if (own.isJoining()) {
            return new VoteStatus(VoteStatus.State.JOINING, null, 0, voters, Map.of(), trouble);
        }
        Member member = own.member();
        if (member == null) {
            return new VoteStatus(VoteStatus.State.FAILED, null, 0, voters, own.registers(), trouble);
        }
        String leader = member.leader();
        VoteStatus.State state = member.leads() ? VoteStatus.State.LEADING : leader == null ? VoteStatus.State.SEEKING : VoteStatus.State.VOTING;
        return new VoteStatus(state, leader, member.term(), voters, own.registers(), trouble);
    }

    /** Ends, and waits for that a moment only: the close may wait for the disk, and nothing is lost without it. */
    @Override
    public void close() {
        Thread closing = Thread.ofPlatform().daemon().name("vote-end").start(this::closeCompletely);
        try {
            closing.join(CLOSE_LIMIT_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Ends, and returns when directory and address can be used again. */
    void closeCompletely() {
        thread.shutdownNow();
        RegisterQuestions asking = questions;
        if (asking != null) {
            asking.close();
        }
        RegisterVoter own = voter;
        if (own != null) {
            own.close();
        }
    }
}
