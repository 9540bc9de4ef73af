package dev.understudy.harness.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.understudy.harness.pair.Client;
import dev.understudy.harness.pair.Host;
import dev.understudy.harness.pair.Member;
import dev.understudy.harness.pair.Product;
import dev.understudy.harness.pair.Shell;
import dev.understudy.harness.pair.Waiting;
import dev.understudy.harness.pair.Wiring;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A server joins, however slow the network is that brings it the database. Needs root. */
@Timeout(300)
class SlowNetworkTest {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    /** A megabyte takes a second: longer than the election timer. */
    private static final String RATE = "8mbit";
    private static final int ROWS = 16;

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

    /** Has a host send no faster than at a rate to others. */
    private static void slowDown(Host host) throws IOException {
        List<String> command = new ArrayList<>(host.prefix());
        command.addAll(List.of("tc", "qdisc", "add", "dev", "members", "root", "tbf", "rate", RATE, "burst", "32kb", "latency", "2s"));
        Shell.run(command);
    }

    @Test
    void aServerJoinsOverASlowNetwork() throws IOException {
        try (Wiring wiring = new Wiring(directory); Member first = member(wiring, "s0", "create-cluster")) {
            for (int i = 0; i < ROWS; i++) {
                transact(first, "['Ledger',{'op':'insert','table':'Entry','row':{'writer':1,'serial':" + i + ",'text':'" + "x".repeat(1_000_000) + "'}}]");
            }
            Shell.run("/usr/bin/ovs-appctl", "-t", first.control().toString(), "ovsdb-server/compact", "Ledger");
            slowDown(first.host());
            try (Member second = member(wiring, "s1", "join-cluster", address(first.host()))) {
                String question = "['_Server',{'op':'select','table':'Database','where':[['name','==','Ledger'],['connected','==',true]],'columns':['name']}]";
                Waiting.until(LIMIT, () -> transact(second, question).contains("Ledger"), () -> "no member: " + second);
                String rows = transact(second, "['Ledger',{'op':'select','table':'Entry','where':[],'columns':['serial']}]");
                assertEquals(ROWS, Pattern.compile("serial").matcher(rows).results().count(), rows);
            }
        }
    }
}
