package dev.understudy.endtoend;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.pair.Contents;
import dev.understudy.support.pair.LoopbackHost;
import dev.understudy.support.pair.ManualPair;
import dev.understudy.support.pair.Member;
import dev.understudy.support.pair.Product;
import dev.understudy.support.pair.VotingPair;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Servers that belong together, each with a database file of its own in a directory of its own. Closing it ends them. */
final class PairStage implements AutoCloseable {
    static final Duration LIMIT = Duration.ofSeconds(90);

    private final Path directory;
    private final List<Member> members = new ArrayList<>();
    private final List<VotingPair> groups = new ArrayList<>();

    PairStage(Path directory) {
        this.directory = directory;
    }

    /** A server that is not started, with an empty database. */
    Member member(Product program, String name) {
        return member(program, new LoopbackHost(directory, name));
    }

    /** The same on a given host. */
    Member member(Product program, LoopbackHost host) {
        Member member = new Member(program, host, "ledger.db");
        members.add(member);
        try {
            Contents.create(member);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return member;
    }

    /** An active server and a backup that has caught up. */
    ManualPair pair(Product program, String... options) throws IOException {
        ManualPair pair = new ManualPair(Contents.LEDGER, List.of(member(program, "a"), member(program, "b")), List.of(options));
        pair.start();
        pair.awaitReady();
        return pair;
    }

    /** Two servers and a witness, who decide themselves; the backup has caught up. */
    VotingPair votingPair(String... options) throws IOException {
        VotingPair pair = new VotingPair(Contents.LEDGER, List.of(member(Product.OURS, "a"), member(Product.OURS, "b")), new LoopbackHost(directory, "w"),
                List.of(options));
        groups.add(pair);
        pair.start();
        pair.awaitSettled();
        return pair;
    }

    static JsonRpcClient client(Member member) {
        try {
            return JsonRpcClient.connect(member.socket());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** What a control command says, which must not fail. */
    static String control(Member member, String... command) {
        try {
            return member.control(command);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Inserts rows with these serials, each in a transaction of its own. */
    static void write(Member member, int first, int last) {
        try (JsonRpcClient client = client(member)) {
            for (int serial = first; serial <= last; serial++) {
                JsonNode result = client.transact("['Ledger',{'op':'insert','table':'Entry','row':{'serial':%d}}]".formatted(serial));
                if (result.get(0).has("error")) {
                    throw new AssertionError(serial + ": " + result + " at " + member);
                }
            }
        } catch (UncheckedIOException e) {
            throw new UncheckedIOException(e.getMessage() + " at " + member, e.getCause());
        }
    }

    /** The same on whichever server is active. The delete makes it safe to repeat a transaction. */
    static void write(VotingPair pair, int first, int last) {
        for (int serial : numbers(first, last)) {
            pair.commit(server -> Contents.LEDGER.transact(server,
                    "{'op':'delete','table':'Entry','where':[['serial','==',%d]]},{'op':'insert','table':'Entry','row':{'serial':%d}}"
                            .formatted(serial, serial)));
        }
    }

    /** The serials that a server shows. */
    static TreeSet<Integer> serials(Member member) {
        try (JsonRpcClient client = client(member)) {
            TreeSet<Integer> serials = new TreeSet<>();
            client.transact("['Ledger',{'op':'select','table':'Entry','where':[],'columns':['serial']}]").get(0).get("rows")
                    .forEach(row -> serials.add(row.get("serial").asInt()));
            return serials;
        }
    }

    static TreeSet<Integer> numbers(int first, int last) {
        TreeSet<Integer> numbers = new TreeSet<>();
        for (int number = first; number <= last; number++) {
            numbers.add(number);
        }
        return numbers;
    }

    static void awaitSerials(Member member, TreeSet<Integer> wanted) {
        Waiting.until(LIMIT, () -> serials(member).equals(wanted), () -> serials(member) + " at " + member);
    }

    /** The files in a member's database directory whose name holds this text. */
    static List<Path> files(Member member, String text) {
        try (Stream<Path> files = Files.list(member.database().getParent())) {
            return files.filter(file -> file.getFileName().toString().contains(text)).sorted().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The text of a file; empty when it is not there. */
    static String textOf(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException notThere) {
            return "";
        }
    }

    @Override
    public void close() {
        members.reversed().forEach(Member::close);
        groups.forEach(VotingPair::close);
    }
}
