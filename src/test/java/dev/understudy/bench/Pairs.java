package dev.understudy.bench;

import dev.understudy.support.pair.Database;
import dev.understudy.support.pair.Host;
import dev.understudy.support.pair.LoopbackHost;
import dev.understudy.support.pair.ManualPair;
import dev.understudy.support.pair.Member;
import dev.understudy.support.pair.Pair;
import dev.understudy.support.pair.Product;
import dev.understudy.support.pair.VotingPair;
import dev.understudy.support.pair.Wiring;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Makes the pairs that are measured, of either product: Open vSwitch's as it is operated, ours as the command line of the benchmark says. */
final class Pairs implements AutoCloseable {
    private static final List<String> NAMES = List.of("a", "b");
    private static final String FILE = "pair.db";

    private final Path directory;
    private final List<String> options;
    private final boolean voting;
    private Wiring wiring;

    /**
     * @param directory where hosts with cables have their directories
     * @param options for our servers
     * @param voting whether pairs of ours on hosts with cables have a witness and decide by themselves
     */
    Pairs(Path directory, List<String> options, boolean voting) {
        this.directory = directory;
        this.options = options;
        this.voting = voting;
    }

    /** Puts a database file where a member will look for it. */
    interface Preparation {
        void prepare(Member member) throws IOException;
    }

    /** A pair on the loopback, started, in sync. */
    Pair local(ServerKind kind, Path place, Database database, Preparation preparation) throws IOException {
        List<Host> hosts = new ArrayList<>();
        for (String name : NAMES) {
            hosts.add(new LoopbackHost(place, name));
        }
        List<Member> members = members(kind, hosts, preparation);
        return started(new ManualPair(database, members, optionsOf(kind)));
    }

    /** A pair on hosts with cables and disks of their own, started, in sync. */
    Pair wired(ServerKind kind, Database database, Preparation preparation) throws IOException {
        if (wiring == null) {
            wiring = new Wiring(directory);
        }
        List<Host> hosts = new ArrayList<>();
        for (String name : NAMES) {
            hosts.add(wiring.host(kind.name() + "-" + name));
        }
        List<Member> members = members(kind, hosts, preparation);
        return started(voting && kind.isOurs() ? new VotingPair(database, members, wiring.host(kind.name() + "-w"), options)
                : new ManualPair(database, members, optionsOf(kind)));
    }

    private List<String> optionsOf(ServerKind kind) {
        return kind.isOurs() ? options : List.of();
    }

    private static List<Member> members(ServerKind kind, List<Host> hosts, Preparation preparation) throws IOException {
        Product like = kind.isOurs() ? Product.OURS : Product.PEER;
        Product program = new Product(kind.name(), kind.program(), like.tool(), like.isOurs());
        List<Member> members = new ArrayList<>();
        for (Host host : hosts) {
            Member member = new Member(program, host, FILE);
            preparation.prepare(member);
            members.add(member);
        }
        return members;
    }

    private static Pair started(Pair pair) throws IOException {
        try {
            pair.start();
            pair.awaitReady();
            return pair;
        } catch (IOException | RuntimeException e) {
            pair.close();
            throw e;
        }
    }

    @Override
    public void close() {
        if (wiring != null) {
            wiring.close();
        }
    }
}
