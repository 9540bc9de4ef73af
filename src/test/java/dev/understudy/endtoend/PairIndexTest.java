package dev.understudy.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.support.DatabaseFile;
import dev.understudy.support.EmbeddedServers;
import dev.understudy.support.Endpoint;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.pair.LoopbackHost;
import dev.understudy.support.pair.Member;
import dev.understudy.support.pair.Product;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client that keeps running never goes back in time on a manual pair, and never refuses a current server. The client is ovn-nbctl's daemon. */
@Tag("long")
@EmbeddedServers
class PairIndexTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String NAME = "OVN_Northbound";
    private static final String NBCTL = ServerKind.installed("/usr/bin/ovn-nbctl");
    private static final Path RELEASE = Path.of("target/release-552e7d89/appliance/bin/ovsdb-server").toAbsolutePath();
    /** What {@link #index} returns for an empty column. */
    private static final long NONE = -1;

    @TempDir
    Path directory;

    private final List<Member> members = new ArrayList<>();
    private Member a;
    private Member b;

    @BeforeEach
    void create() {
        a = member("a");
        b = member("b");
    }

    @AfterEach
    void stop() throws IOException {
        Path pidFile = directory.resolve("nbctl.pid");
        if (Files.exists(pidFile)) {
            ProcessHandle.of(Long.parseLong(Files.readString(pidFile).strip())).ifPresent(ProcessHandle::destroyForcibly);
        }
        members.forEach(Member::close);
    }

    private Member member(String name) {
        Member member = new Member(Product.OURS, new LoopbackHost(directory, name), "nb.db");
        DatabaseFile.create(Product.PEER.tool(), member.database(), DatabaseFile.NORTHBOUND);
        members.add(member);
        return member;
    }

    private Member inRelease(Member member) {
        assertTrue(Files.exists(RELEASE), "the last release is not built; run: make target/release-552e7d89/target/understudy.jar");
        members.add(new Member(Product.OURS.at(RELEASE), member.host(), "nb.db"));
        return members.getLast();
    }

    private static void start(Member member, Member partner, String... more) {
        List<String> options = new ArrayList<>(List.of("--server-name=" + member.name(), "--sync-from=" + partner.remote(), "--pair-model=clustered"));
        options.addAll(List.of(more));
        member.start(options);
    }

    private void startPair() {
        start(a, b, "--active");
        start(b, a);
        awaitOk(a, b);
    }

    private static void awaitOk(Member... servers) {
        for (Member server : servers) {
            Waiting.until(LIMIT, () -> server.control("understudy/status", "--check").lines().anyMatch("ok"::equals), server::toString);
        }
    }

    private void startClient(String... options) {
        Program.of(NBCTL, "--detach", "--pidfile=" + directory.resolve("nbctl.pid"), "--unixctl=" + directory.resolve("nbctl.ctl"),
                "--log-file=" + directory.resolve("nbctl.log"), "-vconsole:off", "-vsyslog:off", "--no-shuffle-remotes",
                "--db=" + a.remote() + "," + b.remote()).with(options).output();
    }

    private String client(String... words) {
        return Program.of(NBCTL, "-u", directory.resolve("nbctl.ctl").toString()).with(words).limit(LIMIT).output();
    }

    /** The daemon fails a command if its server goes away meanwhile. */
    private void write(String name) {
        Program add = Program.of(NBCTL, "-u", directory.resolve("nbctl.ctl").toString(), "--may-exist", "ls-add", name).limit(LIMIT);
        Waiting.until(LIMIT, () -> add.run().status() == 0, () -> "cannot add " + name);
    }

    /** @throws IOException also if the server closes the connection, as it does when it installs another schema */
    private static long index(Member member) throws IOException {
        try (JsonRpcClient client = JsonRpcClient.connect(member.socket())) {
            JsonNode index = client.poll("['_Server',{'op':'select','table':'Database','where':[['name','==','" + NAME + "']]}]").at("/0/rows/0/index");
            return index.isNumber() ? index.asLong() : NONE;
        }
    }

    /** Waits until both servers show the same index, above an earlier one, and returns it. */
    private long awaitIndexAbove(long earlier) {
        AtomicLong shown = new AtomicLong();
        Waiting.until(LIMIT, () -> {
            shown.set(index(a));
            return shown.get() > earlier && shown.get() == index(b);
        }, () -> "no common index above " + earlier + ": " + a + b);
        return shown.get();
    }

    private void rewrite(Path tool, String command, String... more) throws IOException {
        Path before = Files.move(a.database(), directory.resolve("before.db"), StandardCopyOption.REPLACE_EXISTING);
        Program.of(tool.toString(), command, a.database().toString(), before.toString()).with(more).output();
    }

    @Test
    void aPairReplacesAClusterAndAClusterThePair() throws IOException {
        String address = "unix:" + directory.resolve("raft.sock");
        rewrite(Product.OURS.tool(), "create-cluster", address);
        a.start(List.of());
        startClient();
        write("on-the-cluster");
        a.stop();
        rewrite(Product.OURS.tool(), "cluster-to-standalone");
        startPair();
        write("on-the-pair");
        b.stop();
        a.stop();
        rewrite(Product.OURS.tool(), "create-cluster", address);
        Files.delete(a.database().resolveSibling("nb.db.understudy"));
        a.start(List.of());
        write("on-the-next-cluster");
        assertEquals(3, client("ls-list").lines().count());
    }

    @Test
    void aClientRefusesABackupThatLacksWhatItHasSeen() throws IOException {
        startPair();
        startClient("--no-leader-only");
        write("on-both");
        awaitIndexAbove(0);
        b.stop();
        write("on-one");
        a.stop();
        b.start();
        Path log = directory.resolve("nbctl.log");
        Waiting.until(LIMIT, () -> Files.readString(log).contains(b.remote() + ": clustered database server has stale data"), b::toString);
        a.start();
        awaitOk(a, b);
        assertTrue(client("ls-list").contains("on-one"));
    }

    @Test
    void aBackupWithoutActiveServerSendsNetworkClientsAwayAndCanStillBeRead() throws IOException {
        startPair();
        startClient();
        write("kept");
        awaitIndexAbove(0);
        Endpoint network = new Endpoint.Tcp(b.host().port());
        JsonNode server = Json.of("['_Server',1,{'Database':{'columns':['connected']}}]");
        JsonNode data = Json.of("['" + NAME + "',2,{'Logical_Switch':{'columns':['name']}}]");
        try (JsonRpcClient early = JsonRpcClient.connect(network); JsonRpcClient late = JsonRpcClient.connect(network)) {
            early.call("monitor", server).expectResult();
            early.call("monitor", data).expectResult();
            a.kill();
            assertTrue(early.closedWithin(LIMIT));
            late.call("monitor", server).expectResult();
            assertNull(late.replyUnlessClosed(late.request("monitor", data)));
        }
        assertTrue(Program.of(NBCTL, "--no-leader-only", "--db=unix:" + b.socket(), "ls-list").output().contains("kept"));
        assertTrue(Program.of(ServerKind.PEER.client(), "--no-leader-only", "backup", b.remote(), NAME).output().contains("kept"));
        Member other = member("other");
        other.start(List.of());
        assertEquals("", Program.of(NBCTL, "--no-leader-only", "--no-shuffle-remotes", "--db=" + b.remote() + "," + other.remote(), "ls-list").output());
        b.control("understudy/promote", "--force");
        write("after");
    }

    @Test
    void aRecorderOnTheSocketOfABackupWithoutActiveServerIsNotRecording() throws IOException {
        startPair();
        try (Recorded recorder = Recorded.start(directory.resolve("recorded.db"), "unix:" + b.socket())) {
            recorder.awaitStatus(NAME + ": ok");
            a.kill();
            recorder.awaitStatus("NOT_RECORDING");
            b.control("understudy/promote", "--force");
            recorder.awaitStatus(NAME + ": ok");
        }
    }

    @Test
    void bothServersShowOneRisingIndexThroughEveryChange() throws IOException {
        startPair();
        startClient();
        write("first");
        long index = awaitIndexAbove(0);
        String backup = Program.of(ServerKind.PEER.client(), "backup", a.remote(), NAME).output();
        a.control("understudy/switchover");
        index = awaitIndexAbove(index);
        Program.of(ServerKind.PEER.client(), "convert", b.remote(), DatabaseFile.NORTHBOUND.toString()).output();
        index = awaitIndexAbove(index);
        write("converted");
        index = awaitIndexAbove(index);

        a.stop();
        b.stop();
        Program.of(Product.PEER.tool().toString(), "compact", b.database().toString()).output();
        b.start();
        a.start();
        write("compacted");
        index = awaitIndexAbove(index);
        awaitOk(a, b);

        a.stop();
        b.stop();
        Files.writeString(b.database(), backup);
        b.start();
        b.control("understudy/promote", "--force");
        write("restored");
        assertFalse(client("ls-list").contains("compacted"));
        a.start();
        index = awaitIndexAbove(index);

        Member replica = member("r");
        start(replica, b, "--replica");
        long last = index;
        Waiting.until(LIMIT, () -> index(replica) >= last && index(replica) == index(b), replica::toString);
    }

    @Test
    @Tag("release")
    void aPairWithoutAGroupIsUpgradedOneServerAtATime() throws IOException {
        Member oldA = inRelease(a);
        Member oldB = inRelease(b);
        start(oldA, oldB, "--active");
        start(oldB, oldA);
        awaitOk(oldA, oldB);
        startClient();
        oldB.stop();
        start(b, a);
        awaitOk(oldA, b);
        oldA.control("understudy/switchover");
        write("on-the-new-version");
        awaitOk(oldA, b);
        b.control("understudy/switchover");
        write("on-the-old-version");
        awaitOk(oldA, b);
        oldA.control("understudy/switchover");
        oldA.stop();
        start(a, b);
        awaitIndexAbove(0);
        write("upgraded");
    }
}
