package dev.understudy.pair.vote;

import dev.understudy.net.rpc.Address;
import dev.understudy.net.rpc.SecretKeys;
import dev.understudy.net.rpc.SharedNetwork;
import dev.understudy.pair.protocol.RegisterStore;
import dev.understudy.serve.role.Register;
import dev.understudy.support.pair.Ports;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The voters a, b and c on the loopback interface. */
final class Trio implements AutoCloseable {
    static final byte[] SECRET = "only for this test".getBytes(StandardCharsets.UTF_8);
    private static final long ANSWER_LIMIT_MS = 30_000;

    private final Path directory;
    private final List<Voter> voters;
    private final Map<String, VotedRegisters> open = new TreeMap<>();
    private final Map<String, SharedNetwork> networks = new TreeMap<>();

    Trio(Path directory) {
        this.directory = directory;
        this.voters = new ArrayList<>();
        for (String name : List.of("a", "b", "c")) {
            voters.add(new Voter(name, "127.0.0.1", Ports.free()));
        }
    }

    List<Voter> voters() {
        return voters;
    }

    /** Opens the voter's port, which stays open until the voter is closed. */
    VoteSettings settings(String name) {
        int port = voters.stream().filter(voter -> voter.name().equals(name)).findFirst().orElseThrow().port();
        return new VoteSettings(Electorate.of(name, voters, List.of()), directory.resolve(name), true, network(name, port, SECRET));
    }

    private SharedNetwork network(String name, int port, byte[] secret) {
        return networks.computeIfAbsent(name, _ -> {
            Address own = new Address("tcp:127.0.0.1:" + port);
            SharedNetwork network = new SharedNetwork(own, SecretKeys.of(() -> List.of(secret), "group"), (_, _, bytes) -> bytes);
            network.open();
            // As when the members of a group greet each other.
            networks.values().forEach(other -> other.link(own).hurry());
            return network;
        });
    }

    /** Gives each voter another port. Call while all are closed. */
    void move() {
        voters.replaceAll(voter -> new Voter(voter.name(), voter.host(), Ports.free()));
    }

    void open(String name) throws IOException {
        open.put(name, VotedRegisters.open(settings(name)));
    }

    /** Returns when every voter has a log. Two voters can decide before that, and the third, if closed then, counts as having lost its log. */
    void openAll() throws IOException {
        for (Voter voter : voters) {
            open(voter.name());
        }
        Waiting.until("all have joined", () -> open.values().stream().noneMatch(registers -> registers.status().state() == VoteStatus.State.JOINING));
    }

    /** Somebody who knows where the voters are, and votes with nobody. */
    VotedRegisters openStranger(byte[] secret) throws IOException {
        return openStranger(secret, voters);
    }

    /** The same, when the voters are to be reached elsewhere. */
    VotedRegisters openStranger(byte[] secret, List<Voter> reachable) throws IOException {
        List<Voter> members = new ArrayList<>(reachable);
        members.add(new Voter("stranger", "127.0.0.1", 1));
        Electorate electorate = Electorate.of("stranger", members, List.of("a", "b", "c"));
        return VotedRegisters.open(new VoteSettings(electorate, directory.resolve("stranger"), true, network("stranger", Ports.free(), secret)));
    }

    void close(String name) {
        open.remove(name).closeCompletely();
        networks.remove(name).close();
    }

    VotedRegisters get(String name) {
        return open.get(name);
    }

    /** Who leads, once somebody does. */
    String leader() {
        String[] leader = new String[1];
        Waiting.until("somebody leads", () -> {
            open.forEach((name, registers) -> {
                if (registers.status().state() == VoteStatus.State.LEADING) {
                    leader[0] = name;
                }
            });
            return leader[0] != null;
        });
        return leader[0];
    }

    Register read(String name, String database) throws Exception {
        return untilAnswered(() -> {
            CompletableFuture<Register> answer = new CompletableFuture<>();
            open.get(name).store(database).read(answer::complete);
            return answer;
        });
    }

    CompletableFuture<Register> proposing(String name, String database, Register next) {
        return proposing(open.get(name).store(database), next);
    }

    static CompletableFuture<Register> proposing(RegisterStore store, Register next) {
        CompletableFuture<Register> answer = new CompletableFuture<>();
        store.propose(next, answer::complete);
        return answer;
    }

    Register propose(String name, String database, Register next) throws Exception {
        return untilAnswered(() -> proposing(name, database, next));
    }

    /** As a server does it: asks again until there is an answer. */
    private Register untilAnswered(Supplier<CompletableFuture<Register>> question) throws Exception {
        long endMs = System.currentTimeMillis() + ANSWER_LIMIT_MS;
        while (System.currentTimeMillis() < endMs) {
            Register answer = answerWithin(6_000, question.get());
            if (answer != null) {
                return answer;
            }
        }
        throw new TimeoutException("no answer");
    }

    Register answerWithin(long ms, CompletableFuture<Register> answer) throws InterruptedException, ExecutionException {
        try {
            return answer.get(ms, TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            return null;
        }
    }

    static void wipe(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    interface Action {
        void run() throws Exception;
    }

    void time(String what, Action action) throws Exception {
        long beginNs = System.nanoTime();
        action.run();
        System.out.printf("%s: %.1f ms%n", what, (System.nanoTime() - beginNs) / 1e6);
    }

    @Override
    public void close() {
        // Side by side, since each takes seconds.
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            open.values().stream().map(registers -> CompletableFuture.runAsync(registers::closeCompletely, threads)).toList().forEach(CompletableFuture::join);
        }
        open.clear();
        networks.values().forEach(SharedNetwork::close);
    }
}
