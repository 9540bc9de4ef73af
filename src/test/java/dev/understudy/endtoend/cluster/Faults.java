package dev.understudy.endtoend.cluster;

import dev.understudy.support.pair.Client;
import dev.understudy.support.pair.Contents;
import dev.understudy.support.pair.Disk;
import dev.understudy.support.pair.Ledger;
import dev.understudy.support.pair.Member;
import dev.understudy.support.pair.Product;
import dev.understudy.support.pair.Shell;
import dev.understudy.support.pair.Waiting;
import dev.understudy.support.pair.Wiring;
import dev.understudy.support.pair.Writers;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Does to a cluster of three servers, each in a network namespace and on a disk of its own, what may befall it, while clients write and count. Afterwards no
 * acknowledged write is missing, on any server, and the answers fit into one order ({@link Counting}). Needs root.
 *
 * <p>usage: chaos-cluster [ROUNDS], so many of each fault
 */
public final class Faults implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final Duration PATIENCE = Duration.ofSeconds(5);
    private static final int WRITERS = 3;
    private static final int IN_FLIGHT = 4;
    private static final int REST_MS = 2;
    /** Each look is a new connection, and takes processor time from a server that starts. */
    private static final int LOOK_MS = 50;
    private static final int LAST_MS = 1_500;
    private static final int AFTERWARDS_WRITES = 50;
    private static final Duration AWAY_LIMIT = Duration.ofSeconds(10);

    private final Path directory;
    private final Wiring wiring;
    private final List<Member> members = new ArrayList<>();
    /** The longest time from the end of a fault until all were members again. */
    private long longestAwayMs;

    /** What is done. */
    enum Fault {
        /** The leader is killed, and started again. */
        KILL,
        /** The leader stands still for a while: it does not know that others lead when it goes on. */
        PAUSE,
        /** The cable between the leader and the others is pulled for a while; clients reach it. */
        CUT_OFF,
        /** The power of all hosts is cut at once: what was not synced is gone. */
        POWER_CUT,
        /** The leader's disk is full until it has noticed. */
        FULL_DISK,
        /** The leader is killed, and its log is emptied. It must repair itself. */
        DAMAGE
    }

    /** Starts a cluster. */
    Faults() throws IOException {
        directory = Files.createTempDirectory("cluster-faults");
        wiring = new Wiring(directory);
        for (int i = 0; i < 3; i++) {
            Member member = new Member(Product.OURS, wiring.host("s" + i), "ledger.db");
            create(member);
            member.start(List.of());
            members.add(member);
            awaitConnected(member);
        }
    }

    private static String address(Member member) {
        return "tcp:" + member.host().forMembers() + ":" + member.host().groupPort();
    }

    /** Makes the file of a new server. */
    private void create(Member member) throws IOException {
        List<String> command = new ArrayList<>(List.of(Product.OURS.tool().toString(), members.isEmpty() ? "create-cluster" : "join-cluster",
                member.database().toString(), members.isEmpty() ? LedgerSchema.in(directory).toString() : "Ledger", address(member)));
        members.stream().filter(other -> other != member).map(Faults::address).forEach(command::add);
        Shell.run(command);
    }

    public static void main(String[] arguments) throws IOException {
        try (Faults faults = new Faults()) {
            System.out.println(faults.run(arguments.length == 0 ? 1 : Integer.parseInt(arguments[0]), List.of(Fault.values())));
            System.out.printf("no member was away for more than %,d ms after its trouble (goal %,d)%n", faults.longestAwayMs, AWAY_LIMIT.toMillis());
        }
    }

    private static boolean has(Member member, String column) throws IOException {
        try (Client client = member.connect()) {
            return client.call("transact", "['_Server',{'op':'select','table':'Database','where':[['name','==','Ledger'],['" + column
                    + "','==',true]],'columns':['name']}]", PATIENCE).toString().contains("Ledger");
        }
    }

    private static void awaitConnected(Member member) {
        Waiting.until(LIMIT, () -> {
            Waiting.pause(LOOK_MS);
            return has(member, "connected");
        }, () -> "no cluster for " + member);
    }

    private Member leader() {
        Member[] leader = new Member[1];
        Waiting.until(LIMIT, () -> {
            for (Member member : members) {
                if (has(member, "leader")) {
                    leader[0] = member;
                    return true;
                }
            }
            return false;
        }, () -> "nobody leads");
        return leader[0];
    }

    /** Has each of some faults so often, and checks; returns what to tell of it. */
    String run(int rounds, List<Fault> faults) throws IOException {
        List<InetSocketAddress> servers = members.stream().map(Member::address).toList();
        try (Writers writers = new Writers(servers, WRITERS, 1, IN_FLIGHT, PATIENCE, REST_MS); Counting counting = new Counting(servers)) {
            writers.start();
            counting.start();
            Waiting.until(LIMIT, writers::allWrite, () -> "nobody writes: " + writers.refusals());
            for (int round = 0; round < rounds; round++) {
                for (Fault fault : faults) {
                    befall(fault);
                    int before = writers.acknowledged();
                    Waiting.until(LIMIT, () -> writers.acknowledged() > before + AFTERWARDS_WRITES, () -> "nothing is written after " + fault + members);
                }
            }
            writers.stop();
            int numbers = counting.check();
            Set<Ledger.Entry> entries = Contents.entries(leader());
            List<Ledger.Entry> missing = writers.missing(entries);
            if (!missing.isEmpty()) {
                throw new AssertionError("acknowledged and lost: " + missing);
            }
            for (Member member : members) {
                Waiting.until(LIMIT, () -> Contents.entries(member).equals(entries), () -> "not the same at " + member);
            }
            return rounds + " rounds of " + faults + ": " + writers.acknowledged() + " writes acknowledged, none lost; " + numbers
                    + " numbers given in one order";
        }
    }

    private void befall(Fault fault) throws IOException {
        Member leader = leader();
        switch (fault) {
            case KILL -> {
                leader.kill();
                leader.launch(List.of());
            }
            case PAUSE -> {
                leader.pause();
                Waiting.pause(LAST_MS);
                leader.resume();
            }
            case CUT_OFF -> {
                leader.host().cutFromMembers();
                Waiting.pause(LAST_MS);
                leader.host().reconnect();
            }
            case POWER_CUT -> {
                for (Member member : members) {
                    member.host().cutPower();
                }
                members.forEach(Member::kill);
                for (Member member : members) {
                    member.host().restorePower();
                    member.launch(List.of());
                }
            }
            case FULL_DISK -> {
                Disk.fill(leader.host().disk());
                Waiting.until(LIMIT, () -> !has(leader, "connected"), () -> "does not notice that its disk is full: " + leader);
                Disk.free(leader.host().disk());
            }
            case DAMAGE -> damage(leader);
        }
        long overNs = System.nanoTime();
        members.forEach(Faults::awaitConnected);
        long awayMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - overNs);
        System.out.printf("%s of %s: all are members again after %,d ms%n", fault, address(leader), awayMs);
        longestAwayMs = Math.max(longestAwayMs, awayMs);
    }

    private void damage(Member member) throws IOException {
        member.kill();
        Files.write(member.database(), new byte[0]);
        member.launch(List.of());
    }

    @Override
    public void close() throws IOException {
        members.forEach(Member::close);
        wiring.close();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
