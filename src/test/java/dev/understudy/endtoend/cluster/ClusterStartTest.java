package dev.understudy.endtoend.cluster;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.cluster.file.MemberHint;
import dev.understudy.support.Certificates;
import dev.understudy.support.EmbeddedServers;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import dev.understudy.support.pair.Ledger;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** How members start: with a log that a power cut has torn, without their keys, and before their address is there. */
@Timeout(180)
@Tag("long")
@EmbeddedServers
class ClusterStartTest {
    @TempDir
    Path directory;

    @Test
    @EmbeddedServers(false)
    void whatAPowerCutTearsIsDroppedAndNothingElse() throws Exception {
        try (Cluster cluster = Cluster.ofLedger(directory, 1)) {
            byte[] hint = null;
            for (int i = 1; i <= 50; i++) {
                cluster.write(0, 1, i);
                hint = i == 48 ? Files.readAllBytes(MemberHint.of(cluster.member(0).file())) : hint;
            }
            cluster.server(0).kill();
            Path log = cluster.member(0).file();
            byte[] whole = Files.readAllBytes(log);
            byte[] damaged = erase(whole, "\"serial\":2,");
            Files.write(log, damaged);
            Program.Outcome refusal = ServerProcess.plan(ServerKind.OURS, directory).database(cluster.member(0).file()).startAndFail();
            assertTrue(refusal.status() == 1 && refusal.err().contains(log + ": is damaged: ") && refusal.err().contains("join-cluster"),
                    refusal.toString());
            assertArrayEquals(damaged, Files.readAllBytes(log));
            // The last entry but one never reached the disk, though the last one did; so the hint does not say that either was synced.
            Files.write(log, erase(whole, "\"serial\":49,"));
            Files.write(MemberHint.of(log), hint);
            cluster.server(0).start();
            cluster.awaitConnected(0);
            cluster.server(0).awaitLog(log + ": write torn at offset ");
            cluster.write(0, 1, 49);
            assertEquals(49, cluster.entries(0).size());
            cluster.server(0).kill();
            cluster.server(0).start();
            cluster.awaitConnected(0);
            assertEquals(49, cluster.entries(0).size());
        }
    }

    @Test
    void theSocketOfAMemberMayBeCalledAsTheDirectoryOfFormatOne() {
        Path schema = LedgerSchema.in(directory);
        Path first = directory.resolve("db");
        String address = "unix:" + first + ".raft";
        Cluster.tool("create-cluster", "--election-timer=5000", first.toString(), schema.toString(), address).output();
        Path second = directory.resolve("other");
        Cluster.tool("join-cluster", second.toString(), "Ledger", "unix:" + second + ".raft", address).output();
        try (ServerProcess one = ServerProcess.plan(ServerKind.OURS, directory).name("one").database(first).start();
                ServerProcess other = ServerProcess.plan(ServerKind.OURS, directory).name("two").database(second).start()) {
            Program status = Program.of(ServerKind.PEER.appctl(), "-t", other.control().toString(), "cluster/status", "Ledger");
            Waiting.until(Cluster.LIMIT, () -> status.output().contains("\nStatus: cluster member\n"), () -> one.tail() + other.tail());
            Waiting.until(Cluster.LIMIT, () -> status.output().contains("\nElection timer: 5000\n"), status::output);
        }
        assertTrue(Cluster.tool("show-log", first.toString()).output().contains("Ledger"));
    }

    @Test
    void whatAMemberStoresIsNotForEveryUser() throws IOException {
        try (Cluster cluster = Cluster.ofLedger(directory, 1)) {
            Path file = cluster.member(0).file();
            assertTrue(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)).endsWith("---"));
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
            cluster.control(0, "ovsdb-server/compact", "Ledger");
            assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
        }
    }

    private static byte[] erase(byte[] text, String part) {
        int begin = new String(text, StandardCharsets.ISO_8859_1).indexOf(part);
        byte[] rest = text.clone();
        Arrays.fill(rest, begin, begin + part.length(), (byte) 0);
        return rest;
    }

    @Test
    void membersCanBeEncryptedToEachOther() {
        Certificates certificates = Certificates.make(directory);
        try (Cluster cluster = Cluster.begin(directory, LedgerSchema.in(directory), "ssl", certificates.options("server"))) {
            int second = cluster.join();
            cluster.write(second, 1, 1);
            Waiting.until(Cluster.LIMIT, () -> cluster.entries(0).equals(Set.of(new Ledger.Entry(1, 1))), () -> cluster.server(0).tail());
        }
    }

    @Test
    @EmbeddedServers(false)
    void theKeysForOtherMembersMayBeInTheDatabase() throws Exception {
        Certificates certificates = Certificates.make(directory);
        Path schema = Files.writeString(directory.resolve("keys.ovsschema"), LedgerSchema.TEXT.replace("\"tables\":{", "\"tables\":{\"SSL\":{\"isRoot\":true,"
                + "\"columns\":{\"key\":{\"type\":\"string\"},\"own\":{\"type\":\"string\"},\"ca\":{\"type\":\"string\"}}},"));
        List<String> options = new ArrayList<>(List.of("--private-key=db:Ledger,SSL,key", "--certificate=db:Ledger,SSL,own", "--ca-cert=db:Ledger,SSL,ca"));
        try (Cluster cluster = Cluster.begin(directory, schema, "ssl", options)) {
            assertFalse(cluster.server(0).logText().contains("WARN"), () -> cluster.server(0).tail());
            try (JsonRpcClient client = cluster.server(0).connect()) {
                client.transact("['Ledger',{'op':'insert','table':'SSL','row':{'key':'" + certificates.key("server") + "','own':'"
                        + certificates.certificate("server") + "','ca':'" + certificates.authority() + "'}}]");
            }
            Waiting.until(Cluster.LIMIT, () -> speaksTls(cluster.member(0), certificates), () -> cluster.server(0).tail());
            // It cannot have them from the database before it has its own.
            options.clear();
            options.addAll(certificates.options("server"));
            int second = cluster.join();
            cluster.server(0).kill();
            cluster.server(0).start();
            cluster.awaitConnected(0);
            cluster.write(second, 1, 1);
            Waiting.until(Cluster.LIMIT, () -> cluster.entries(0).equals(Set.of(new Ledger.Entry(1, 1))), () -> cluster.server(0).tail());
        }
    }

    private static boolean speaksTls(Cluster.Member member, Certificates certificates) {
        try (Socket socket = new Socket("127.0.0.1", member.port())) {
            byte[] greeting = {'U', 1, 1, 0, 0, 0, 0, 0};
            socket.getOutputStream().write(greeting);
            socket.getInputStream().readNBytes(greeting.length);
            ((SSLSocket) certificates.context("server").getSocketFactory().createSocket(socket, "127.0.0.1", member.port(), true)).startHandshake();
            return true;
        } catch (IOException noKeys) {
            return false;
        }
    }

    @Test
    void aServerStartsBeforeOthersCanConnect() throws Exception {
        try (Cluster cluster = Cluster.ofLedger(directory, 1)) {
            cluster.server(0).stop();
            try (ServerSocket taken = new ServerSocket(cluster.member(0).port(), 1, InetAddress.getLoopbackAddress())) {
                cluster.server(0).start();
                cluster.awaitConnected(0);
                cluster.write(0, taken.getLocalPort(), 1);
                cluster.server(0).awaitLog(": listen failed (Address already in use)");
            }
            int second = cluster.join();
            cluster.server(second).stop();
            try (ServerSocket taken = new ServerSocket(cluster.member(second).port(), 1, InetAddress.getLoopbackAddress())) {
                cluster.server(second).start();
                assertFalse(cluster.row(second).path("connected").asBoolean(), () -> "is a member that nobody reaches at " + taken);
            }
            cluster.awaitConnected(second);
            assertEquals(1, cluster.entries(second).size());
        }
    }
}
