package dev.understudy.bench;

import dev.understudy.endtoend.cluster.LedgerSchema;
import dev.understudy.support.pair.Client;
import dev.understudy.support.pair.LoopbackHost;
import dev.understudy.support.pair.Member;
import dev.understudy.support.pair.Product;
import dev.understudy.support.pair.Shell;
import dev.understudy.support.pair.Waiting;
import dev.understudy.support.pair.Writers;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Measures clusters of three servers on one machine, ours and Open vSwitch's in turn: how much the leader takes, from the first second and when it is warm, how
 * long one write takes, and for how long nothing is written when the leader is killed or hands over.
 *
 * <p>usage: bench-cluster [--servers=ours,peer] [--ours=PROGRAM] [--peer=PROGRAM] [--rounds=N] [--rows=N] [--seconds=N] [--minutes=N]. With rows, also how soon
 * a server is back that has lost its disk. It is warm after so many seconds. With minutes, one client goes on writing, and the last of them counts.
 */
public final class ClusterBench {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final int CLIENTS = 16;
    private static final int IN_FLIGHT = 8;
    private static final int BULK_ROWS = 1_000;
    private static final int SETTLE_MS = 1_000;
    /** For how long a warm cluster is measured. */
    private static final int WARM_SECONDS = 5;
    private static final String TEXT = "x".repeat(330);
    private static final String SEQUENTIAL = "one client, one write after the other";

    private final Product program;
    private final Path directory;
    private final Table table;
    private final List<Member> members = new ArrayList<>();
    private final List<String> addresses = new ArrayList<>();
    private int serial;

    private ClusterBench(Product program, Path directory, Table table) {
        this.program = program;
        this.directory = directory;
        this.table = table;
    }

    public static void main(String[] arguments) throws IOException {
        String servers = "ours,peer";
        int rounds = 1;
        int rows = 0;
        int seconds = 10;
        int minutes = 0;
        Product ours = Product.OURS;
        Product peer = Product.PEER;
        for (String argument : arguments) {
            String value = argument.substring(argument.indexOf('=') + 1);
            switch (value.isEmpty() ? "" : argument.substring(0, argument.indexOf('='))) {
                case "" -> { }
                case "--servers" -> servers = value;
                case "--ours" -> ours = ours.at(Path.of(value).toAbsolutePath());
                case "--peer" -> peer = peer.at(Path.of(value).toAbsolutePath());
                case "--rounds" -> rounds = Integer.parseInt(value);
                case "--rows" -> rows = Integer.parseInt(value);
                case "--seconds" -> seconds = Integer.parseInt(value);
                case "--minutes" -> minutes = Integer.parseInt(value);
                default -> throw new IllegalArgumentException(argument);
            }
        }
        Table table = new Table();
        for (int round = 1; round <= rounds; round++) {
            for (String name : servers.split(",")) {
                Path directory = Files.createTempDirectory("bench-cluster");
                ClusterBench bench = new ClusterBench(name.equals("peer") ? peer : ours, directory, table);
                try {
                    bench.run(seconds, minutes, rows);
                } finally {
                    bench.members.forEach(Member::close);
                    Tree.delete(directory);
                }
            }
        }
        System.out.print(table.markdown());
    }

    private void say(String figure, double value, String unit) {
        table.record(Figure.lower("cluster of three", figure, unit), program.name(), value);
    }

    private void run(int seconds, int minutes, int rows) throws IOException {
        for (int i = 0; i < 3; i++) {
            add(new LoopbackHost(directory, "m" + i));
        }
        measureThroughput(seconds);
        try (Client client = leader().connect()) {
            measureSequential(client, seconds);
            if (minutes > 0) {
                writeInTurn(client, Duration.ofMinutes(minutes - 1));
                sayPercentiles(SEQUENTIAL + ", minute " + minutes, writeInTurn(client, Duration.ofMinutes(1)));
            }
        }
        if (rows > 0) {
            measureReturn(rows);
        }
        measurePause("planned transfer of the lead: longest pause of a writer", leader -> {
            leader.control(program.isOurs() ? "cluster/transfer-leadership" : "cluster/failure-test", program.isOurs() ? "Ledger" : "transfer-leadership");
        });
        measurePause("kill -9 of the leader to the next write through a follower", Member::kill);
    }

    private void add(LoopbackHost host) throws IOException {
        Member member = new Member(program, host, "ledger.db");
        String address = "tcp:127.0.0.1:" + host.groupPort();
        List<String> command = new ArrayList<>(List.of(program.tool().toString(), addresses.isEmpty() ? "create-cluster" : "join-cluster",
                member.database().toString(), addresses.isEmpty() ? LedgerSchema.in(directory).toString() : "Ledger", address));
        command.addAll(addresses);
        Shell.run(command);
        member.start(List.of());
        members.add(member);
        addresses.add(address);
        awaitConnected(member);
    }

    private static boolean has(Member member, String column) throws IOException {
        try (Client client = member.connect()) {
            return client.call("transact", "['_Server',{'op':'select','table':'Database','where':[['name','==','Ledger'],['" + column
                    + "','==',true]],'columns':['name']}]", LIMIT).toString().contains("Ledger");
        }
    }

    private static void awaitConnected(Member member) {
        Waiting.until(LIMIT, () -> has(member, "connected"), () -> "no cluster for " + member);
    }

    private Member leader() {
        Member[] leader = new Member[1];
        Waiting.until(LIMIT, () -> {
            for (Member member : members) {
                if (member.isRunning() && has(member, "leader")) {
                    leader[0] = member;
                    return true;
                }
            }
            return false;
        }, () -> "nobody leads");
        return leader[0];
    }

    private void measureThroughput(int seconds) {
        List<InetSocketAddress> leader = List.of(leader().address());
        try (Writers writers = new Writers(leader, CLIENTS, 1, IN_FLIGHT, LIMIT, 0)) {
            writers.start();
            String work = CLIENTS + " clients, " + IN_FLIGHT + " in flight each, on the leader";
            say(work + ", first second", rate(writers, 1), "txn/s");
            Waiting.pause(seconds * 1_000L);
            say(work + ", warm", rate(writers, WARM_SECONDS), "txn/s");
        }
    }

    private static double rate(Writers writers, int seconds) {
        int before = writers.acknowledged();
        long start = System.nanoTime();
        Waiting.pause(seconds * 1_000L);
        return (writers.acknowledged() - before) * 1e9 / (System.nanoTime() - start);
    }

    /** Returns how long each write took, in ns. */
    private List<Long> writeInTurn(Client client, Duration time) throws IOException {
        List<Long> nanos = new ArrayList<>();
        long end = System.nanoTime() + time.toNanos();
        for (long start = System.nanoTime(); start < end; start = System.nanoTime()) {
            client.call("transact", "['Ledger',{'op':'insert','table':'Entry','row':{'writer':100,'serial':" + serial++ + ",'text':'one'}}]", LIMIT);
            nanos.add(System.nanoTime() - start);
        }
        return nanos;
    }

    /** What counts is the last quarter of the writes. */
    private void measureSequential(Client client, int seconds) throws IOException {
        Duration before = processorTime();
        List<Long> nanos = writeInTurn(client, Duration.ofSeconds(seconds));
        say(SEQUENTIAL + ", processor time of all servers each", processorTime().minus(before).toNanos() / 1e6 / nanos.size(), "ms");
        sayPercentiles(SEQUENTIAL, nanos.subList(nanos.size() * 3 / 4, nanos.size()));
    }

    private void sayPercentiles(String work, List<Long> nanos) {
        List<Long> sorted = nanos.stream().sorted().toList();
        say(work + ", p50", sorted.get(sorted.size() / 2) / 1e6, "ms");
        say(work + ", p99", sorted.get(sorted.size() * 99 / 100) / 1e6, "ms");
    }

    private Duration processorTime() {
        return members.stream().map(member -> ProcessHandle.of(member.pid()).flatMap(process -> process.info().totalCpuDuration()).orElseThrow())
                .reduce(Duration.ZERO, Duration::plus);
    }

    /** What befalls the leader. */
    private interface Event {
        void happensTo(Member leader) throws IOException;
    }

    private void measurePause(String figure, Event event) throws IOException {
        Waiting.pause(SETTLE_MS);
        Member leader = leader();
        Member follower = members.stream().filter(member -> member != leader && member.isRunning()).findFirst().orElseThrow();
        try (Writers writers = new Writers(List.of(follower.address()), 1, 200 + figure.length(), 1, LIMIT, 0)) {
            writers.start();
            Waiting.pause(SETTLE_MS);
            long start = System.nanoTime();
            event.happensTo(leader);
            int before = writers.acknowledged();
            // First, so that this program takes no processor from the servers meanwhile.
            Waiting.pause(SETTLE_MS);
            Waiting.until(LIMIT, () -> writers.acknowledged() > before + 50, () -> "nothing written any more through " + follower);
            say(figure, writers.longestPauseSince(start) / 1e6, "ms");
        }
    }

    /** Fills the database, takes a follower's disk away, and lets it join again as a new server. */
    private void measureReturn(int rows) throws IOException {
        Member leader = leader();
        try (Client client = leader.connect()) {
            for (int done = 0; done < rows; done += BULK_ROWS) {
                StringBuilder operations = new StringBuilder("['Ledger'");
                for (int i = 0; i < BULK_ROWS; i++) {
                    operations.append(",{'op':'insert','table':'Entry','row':{'writer':300,'serial':").append(done + i)
                            .append(",'text':'").append(TEXT).append("'}}");
                }
                client.call("transact", operations.append(']').toString(), LIMIT);
            }
        }
        leader.control("ovsdb-server/compact", "Ledger");
        Member lost = members.stream().filter(member -> member != leader).findFirst().orElseThrow();
        int place = members.indexOf(lost);
        leader.control("cluster/kick", "Ledger", addresses.get(place));
        Waiting.until(LIMIT, () -> !leader.control("cluster/status", "Ledger").contains(addresses.get(place)), () -> "still a member: " + lost);
        lost.kill();
        Tree.delete(lost.host().disk());
        members.remove(lost);
        addresses.remove(place);
        long start = System.nanoTime();
        add(new LoopbackHost(directory, "m9"));
        say("a server without its disk is back, " + rows + " rows", (System.nanoTime() - start) / 1e9, "s");
    }
}
