package dev.understudy.cluster.simulator;

import dev.understudy.pair.protocol.RegisterStore;
import dev.understudy.pair.vote.VoteStatus;
import dev.understudy.pair.vote.Voter;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.ServerId;
import dev.understudy.support.pair.Ports;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The life of a pair's three voters under a random schedule. All of them propose promotions. Each version of the register must have one value, and no answer
 * may be older than one that came before its question.
 */
final class VoterRound implements AutoCloseable {

    private static final int PAUSE_LIMIT_MS = 200;
    /** Long enough for several elections. */
    private static final int WATCH_MS = 3_000;
    private static final List<String> MESSAGES = List.of("", "APPEND.*entries", "APPEND.*members", "VOTE", "MESSAGE", "CONFIGURATION");

    private enum Step {
        PROPOSE(24), START(10), STOP(4), MESSAGE_FAULT(8), RELEASE(6), PARTITION(3), HEAL_NETWORK(6), WIPE(1), STALE_VOTE(1);

        private final int weight;

        Step(int weight) {
            this.weight = weight;
        }
    }

    private final SimulatedCluster cluster;
    private final List<SimulatedVoter> voters;
    private final Map<Long, Register> values = new ConcurrentHashMap<>();
    private final AtomicLong newest = new AtomicLong();
    private final AtomicInteger proposals = new AtomicInteger();

    /** @param cluster has no databases */
    VoterRound(SimulatedCluster cluster) {
        this.cluster = cluster;
        // A voter tests whether it could listen at its address.
        List<Voter> listed = Stream.of("a", "b", "c").map(name -> new Voter(name, "127.0.0.1", Ports.free())).toList();
        this.voters = listed.stream().map(voter -> new SimulatedVoter(voter.name(), listed, cluster)).toList();
    }

    void play(Random schedule) throws IOException {
        List<Step> steps = Stream.of(Step.values()).flatMap(step -> Collections.nCopies(step.weight, step).stream()).toList();
        heal();
        for (int number = 0; number < Round.STEPS; number++) {
            Random random = new Random(schedule.nextLong());
            Step step = Round.pick(steps, random);
            List<SimulatedVoter> order = new ArrayList<>(voters);
            Collections.shuffle(order, random);
            cluster.trace.add("-- step " + number + ": " + step + " " + order);
            take(step, order, random);
            Waiting.pause(random.nextInt(PAUSE_LIMIT_MS));
            cluster.check();
        }
        heal();
        cluster.network.releaseAllBut(0);
        heal();
    }

    private void take(Step step, List<SimulatedVoter> order, Random random) throws IOException {
        SimulatedVoter voter = order.getFirst();
        switch (step) {
            case PROPOSE -> order.forEach(this::propose);
            case START -> voter.start();
            case STOP -> voter.stop();
            case MESSAGE_FAULT -> cluster.network.inject(Round.pick(List.of(SimulatedNetwork.Fault.values()), random), Round.pick(MESSAGES, random),
                    1 << random.nextInt(5));
            case RELEASE -> cluster.network.releaseSome(random);
            case PARTITION -> cluster.network.isolate(voter.name);
            case HEAL_NETWORK -> cluster.network.heal();
            case WIPE -> {
                heal();
                voter.wipe();
                heal();
            }
            case STALE_VOTE -> voteWithOldCopy(voter, order.get(1), order.get(2));
        }
    }

    /** Two voters decide something. One of them then gets an old copy of its directory, and can reach only the third. */
    private void voteWithOldCopy(SimulatedVoter holder, SimulatedVoter reverted, SimulatedVoter lagging) throws IOException {
        heal();
        Path copy = reverted.backUp();
        heal();
        lagging.stop();
        awaitAnswer(holder);
        cluster.network.isolate(holder.name);
        reverted.restore(copy);
        reverted.start();
        lagging.start();
        Stream.of(reverted, lagging).forEach(this::propose);
        Waiting.pause(WATCH_MS);
        heal();
    }

    /** The result is true once the proposal is answered. */
    private CompletableFuture<Boolean> propose(SimulatedVoter voter) {
        CompletableFuture<Boolean> answered = new CompletableFuture<>();
        if (voter.registers() != null) {
            RegisterStore store = voter.registers().store("x");
            ServerId server = new ServerId(voter.name + proposals.incrementAndGet());
            store.read(checked(voter, read -> store.propose(read.promoting(server, new TreeSet<>(Set.of(server)), read.epoch(), null),
                    checked(voter, _ -> answered.complete(true)))));
        }
        return answered;
    }

    /** Call before the question is asked. */
    private Consumer<Register> checked(SimulatedVoter voter, Consumer<Register> next) {
        long least = newest.get();
        return answer -> {
            cluster.trace.add("-- " + voter + " learns " + answer);
            Register before = values.putIfAbsent(answer.version(), answer);
            cluster.trace.require(before == null || before.equals(answer), () -> "REGISTER: " + voter + " learns " + answer + ", which was " + before);
            cluster.trace.require(answer.version() >= least, () -> "REGISTER: " + voter + " learns " + answer + " after version " + least);
            newest.accumulateAndGet(answer.version(), Math::max);
            next.accept(answer);
        };
    }

    private void awaitAnswer(SimulatedVoter voter) throws IOException {
        cluster.await(() -> propose(voter).completeOnTimeout(false, 2 * PAUSE_LIMIT_MS, TimeUnit.MILLISECONDS).join() ? null
                : "ELECTION: voter " + voter + " gets no answer");
    }

    /** Returns when all voters are healthy, and have the newest value. */
    private void heal() throws IOException {
        cluster.trace.add("-- heal");
        cluster.network.heal();
        for (SimulatedVoter voter : voters) {
            voter.start();
        }
        awaitAnswer(voters.getFirst());
        cluster.await(() -> voters.stream().map(voter -> {
            VoteStatus status = voter.registers().status();
            boolean isCurrent = status.registers().getOrDefault("x", Register.NONE).version() >= newest.get();
            return isCurrent && status.leader() != null && status.trouble() == null ? null : "RECOVERY: voter " + voter + " stays at " + status;
        }).filter(Objects::nonNull).findFirst().orElse(null));
    }

    @Override
    public void close() {
        voters.forEach(SimulatedVoter::stop);
    }
}
