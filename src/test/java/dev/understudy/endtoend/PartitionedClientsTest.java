package dev.understudy.endtoend;

import dev.understudy.support.DatabaseFile;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.pair.Client;
import dev.understudy.support.pair.Database;
import dev.understudy.support.pair.Member;
import dev.understudy.support.pair.Product;
import dev.understudy.support.pair.Shell;
import dev.understudy.support.pair.VotingPair;
import dev.understudy.support.pair.Waiting;
import dev.understudy.support.pair.Wiring;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Clients leave a server of a pair that is cut off from the other voters, although they can still reach it. Needs root. */
@Tag("long")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class PartitionedClientsTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String SERIAL = "1000";
    private static final Database LOG = new Database("log", "{'op':'insert','table':'Event','row':{'serial':NUMBER}}",
            "{'op':'select','table':'Event','where':[['serial','==',NUMBER]]}");

    @TempDir
    static Path directory;

    private static Path schema;
    private static Wiring wiring;
    private static VotingPair pair;

    @BeforeAll
    static void start() throws IOException {
        schema = Files.writeString(directory.resolve("log.ovsschema"), PythonIdlTest.SCHEMA);
        wiring = new Wiring(directory);
        List<Member> members = new ArrayList<>();
        for (String name : List.of("a", "b")) {
            members.add(new Member(Product.OURS, wiring.host(name), "log.db"));
            DatabaseFile.create(ServerKind.OURS, members.getLast().database().getParent(), "log", schema);
        }
        pair = new VotingPair(LOG, members, wiring.host("w"), List.of("--pair-model=clustered"));
        pair.start();
    }

    @BeforeEach
    void settle() throws IOException {
        pair.awaitSettled();
    }

    @AfterAll
    static void stop() throws IOException {
        try (Wiring _ = wiring) {
            pair.close();
        }
    }

    @Test
    void aWriterAndAReaderGoOnAtTheNewActiveServer() throws IOException {
        String remotes = pair.members().stream().map(member -> "tcp:" + member.address().getHostString() + ":" + member.address().getPort())
                .collect(Collectors.joining(","));
        try (Program.Running reader = ServerKind.python("follow.py").with(remotes, schema.toString(), SERIAL).start()) {
            Waiting.until(LIMIT, () -> reader.outSoFar().startsWith("ready"), reader::errSoFar);
            pair.awaitInSync();
            pair.active().host().cutFromMembers();
            ServerKind.python("write.py").with(remotes, schema.toString(), SERIAL, "1").limit(LIMIT).output();
            reader.await(LIMIT).expectSuccess();
        }
    }

    /** Clients such as ovn-controller read from any server that says that it is connected. */
    @Test
    @Order(1) // The test without an order leaves the pair partitioned.
    void aBackupSaysThatItIsNotConnectedUntilItFollowsAgain() throws IOException {
        Member backup = pair.backup();
        Waiting.until(LIMIT, () -> isConnected(backup), backup::toString);
        backup.host().cutFromMembers();
        Waiting.until(LIMIT, () -> !isConnected(backup), backup::toString);
        backup.host().reconnect();
        Waiting.until(LIMIT, () -> isConnected(backup), backup::toString);
    }

    @Test
    @Order(2)
    void anActiveServerThatNoVoterReachesIsReplacedAlthoughItsBackupFollowsIt() throws IOException {
        // A server that has been a backup connects to its partner without the group's help.
        pair.switchOver();
        pair.awaitSettled();
        Member active = pair.active();
        Member backup = pair.backup();
        pair.witness().kill();
        backup.kill();
        filter(active, "add table mute; add chain mute out { type filter hook output priority 0; }; add rule mute out tcp sport %1$d drop; "
                + "add rule mute out tcp dport %1$d drop");
        try {
            pair.witness().start();
            backup.start();
            pair.takeOver();
            pair.awaitWritable();
        } finally {
            filter(active, "delete table mute");
        }
    }

    /** @param rules may refer to the group's port */
    private static void filter(Member member, String rules) throws IOException {
        Shell.run(Stream.concat(member.host().prefix().stream(), Stream.of("nft", rules.formatted(member.host().groupPort()))).toList());
    }

    private static boolean isConnected(Member member) throws IOException {
        try (Client client = member.connect()) {
            return client.call("transact", "['_Server',{'op':'select','table':'Database','where':[['name','==','log']],'columns':['connected']}]", LIMIT)
                    .toString().contains("true");
        }
    }
}
