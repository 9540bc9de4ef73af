package dev.understudy.endtoend.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.understudy.support.EmbeddedServers;
import dev.understudy.support.pair.Client;
import dev.understudy.support.pair.Host;
import dev.understudy.support.pair.Member;
import dev.understudy.support.pair.Product;
import dev.understudy.support.pair.Shell;
import dev.understudy.support.pair.Waiting;
import dev.understudy.support.pair.Wiring;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A server joins, however slow the network is that brings it the database. Needs root. */
@Timeout(300)
@Tag("long")
@EmbeddedServers
class SlowNetworkTest {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    /** A megabyte takes a second: longer than the election timer. */
    private static final String RATE = "8mbit";
    private static final int ROWS = 16;
    /** More than two snapshots. */
    private static final int LOG_DUE_ROWS = 3 * ROWS;

    @TempDir
    Path directory;

    private Member member(Wiring wiring, String name, String command, String... more) throws IOException {
        Host host = wiring.host(name);
        Member member = new Member(Product.OURS, host, "ledger.db");
        List<String> words = new ArrayList<>(List.of(Product.OURS.tool().toString(), command, member.database().toString(),
                command.equals("create-cluster") ? LedgerSchema.in(directory).toString() : "Ledger", address(host)));
        words.addAll(List.of(more));
        Shell.run(words);
        member.start(List.of());
        return member;
    }

    private static String address(Host host) {
        return "tcp:" + host.forMembers() + ":" + host.groupPort();
    }

    private static String transact(Member member, String text) throws IOException {
        try (Client client = member.connect()) {
            return client.call("transact", text, PATIENCE).toString();
        }
    }

    /** Changes how fast a host sends to the others. */
    private static void changeQueue(Host host, String verb, String... how) throws IOException {
        List<String> command = new ArrayList<>(host.prefix());
        command.addAll(List.of("tc", "qdisc", verb, "dev", "members", "root"));
        command.addAll(List.of(how));
        Shell.run(command);
    }

    /** Writes rows of a megabyte each. */
    private static void write(Member member, int writer, int rows) throws IOException {
        for (int i = 0; i < rows; i++) {
            transact(member, "['Ledger',{'op':'insert','table':'Entry','row':{'writer':" + writer + ",'serial':" + i + ",'text':'" + "x".repeat(1_000_000)
                    + "'}}]");
        }
    }

    private static void fillAndSlowDown(Member member) throws IOException {
        write(member, 1, ROWS);
        Shell.run("/usr/bin/ovs-appctl", "-t", member.control().toString(), "ovsdb-server/compact", "Ledger");
        changeQueue(member.host(), "add", "tbf", "rate", RATE, "burst", "32kb", "latency", "2s");
    }

    /** The hash of the rows in a server's snapshot. */
    private static String snapshotHash(Member member) throws IOException {
        return Pattern.compile("rows_line[^,]*").matcher(Files.readString(member.database())).results().findFirst().orElseThrow().group();
    }

    private static void awaitRows(Member member, int count) throws IOException {
        String question = "['_Server',{'op':'select','table':'Database','where':[['name','==','Ledger'],['connected','==',true]],'columns':['name']}]";
        Waiting.until(LIMIT, () -> transact(member, question).contains("Ledger"), () -> "no member: " + member);
        String rows = transact(member, "['Ledger',{'op':'select','table':'Entry','where':[],'columns':['writer','serial']}]");
        assertEquals(count, Pattern.compile("serial").matcher(rows).results().count(), rows);
    }

    @Test
    void aServerJoinsOverASlowNetwork() throws IOException {
        try (Wiring wiring = new Wiring(directory); Member first = member(wiring, "s0", "create-cluster")) {
            fillAndSlowDown(first);
            try (Member second = member(wiring, "s1", "join-cluster", address(first.host()))) {
                awaitRows(second, ROWS);
            }
        }
    }

    @Test
    void theLeaderKeepsTheLogThatFollowsTheSnapshotWhichItIsSending() throws IOException {
        try (Wiring wiring = new Wiring(directory); Member first = member(wiring, "s0", "create-cluster")) {
            fillAndSlowDown(first);
            try (Member second = member(wiring, "s1", "join-cluster", address(first.host()))) {
                Path received = second.database().resolveSibling("." + second.database().getFileName() + ".received.tmp");
                Waiting.until(LIMIT, () -> Files.exists(received), () -> "is sent nothing: " + second);
                String before = Cluster.snapshotLine(first.database());
                String sent = snapshotHash(first);
                write(first, 2, LOG_DUE_ROWS);
                changeQueue(first.host(), "del");
                awaitRows(second, ROWS + LOG_DUE_ROWS);
                assertEquals(sent, snapshotHash(second), "was sent another snapshot");
                write(first, 3, 1);
                Waiting.until(LIMIT, () -> !before.equals(Cluster.snapshotLine(first.database())), () -> "keeps its log for good: " + first);
            }
        }
    }
}
