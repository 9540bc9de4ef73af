package dev.understudy.endtoend.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.Certificates;
import dev.understudy.support.EmbeddedServers;
import dev.understudy.support.pair.Waiting;
import dev.understudy.support.pair.Writers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A cluster whose servers have certificates of their own, and others that the same authority signed. */
@Timeout(300)
@Tag("long")
@EmbeddedServers
class CertifiedMembersTest {
    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static final String OPTION = "--ssl-server-certificates=";
    private static final String REFUSED = "refused a server that connected to the cluster with a certificate for hv17: ";

    @TempDir
    Path directory;

    private static long count(Cluster cluster, int server, String text) {
        return cluster.server(server).logText().lines().filter(line -> line.contains(text)).count();
    }

    @Test
    @EmbeddedServers(false)
    void whoHasNoCertificateOfAServerIsNoMember() {
        Certificates certificates = Certificates.make(directory);
        List.of("nb1", "nb2", "nb3", "hv17").forEach(certificates::sign);
        List<String> options = new ArrayList<>(certificates.options("nb1"));
        options.add(OPTION + "nb1,NB2,nb3");
        try (Cluster cluster = Cluster.begin(directory, LedgerSchema.in(directory), "ssl", options)) {
            for (String name : List.of("nb2", "nb3")) {
                options.subList(0, 3).clear();
                options.addAll(0, certificates.options(name));
                cluster.join();
            }
            options.clear();
            options.addAll(certificates.options("hv17"));
            options.add("-vraft:file:dbg");
            int stranger;
            try (Writers writers = new Writers(cluster.forClients(), 3, 1, 1, PATIENCE, 20)) {
                stranger = cluster.beginToJoin();
                writers.start();
                Waiting.until(Cluster.LIMIT, () -> count(cluster, stranger, "cannot get the cluster id from") > 3, () -> cluster.server(stranger).tail());
                Waiting.until(Cluster.LIMIT, () -> writers.allWrite() && writers.acknowledged() > 100, () -> "nobody writes: " + writers.refusals());
                writers.stop();
                Waiting.until(Cluster.LIMIT, () -> writers.missing(cluster.entries(0)).isEmpty(), () -> "lost: " + writers.missing(cluster.entries(0)));
            }
            assertFalse(cluster.row(stranger).path("connected").asBoolean());
            for (int i = 0; i < 3; i++) {
                assertEquals(1, count(cluster, i, REFUSED), cluster.server(i).tail());
                String status = cluster.control(i, "cluster/status", "Ledger");
                assertTrue(status.contains(cluster.member(2).address()) && !status.contains(cluster.member(stranger).address()), status);
            }
        }
    }

    @Test
    void whoLacksTheSecretIsNoMemberAndIsToldSo() throws IOException {
        List<String> options = new ArrayList<>(List.of("--cluster-secret=" + Files.writeString(directory.resolve("secret"), "known to the members alone\n")));
        try (Cluster cluster = Cluster.begin(directory, LedgerSchema.in(directory), "tcp", options)) {
            cluster.write(cluster.join(), 1, 1);
            options.set(0, "--cluster-secret=" + Files.writeString(directory.resolve("guess"), "guessed by a stranger"));
            int guesser = cluster.beginToJoin();
            options.clear();
            int plain = cluster.beginToJoin();
            String refusal = cluster.member(0).address() + " and this server do not accept each other as members: ";
            Map.of(guesser, "the peer has a different secret, or none", plain, "the peer requires a secret").forEach((stranger, reason) -> {
                Waiting.until(Cluster.LIMIT, () -> count(cluster, stranger, refusal) == 1 && count(cluster, stranger, reason) > 0,
                        () -> cluster.server(stranger).tail());
                assertFalse(cluster.control(0, "cluster/status", "Ledger").contains(cluster.member(stranger).address()));
            });
        }
    }

    @Test
    void aSecretIsRotatedWithoutARestart() throws IOException {
        Path first = Files.writeString(directory.resolve("first"), "the secret of the first year");
        Path second = Files.copy(first, directory.resolve("second"));
        List<String> options = new ArrayList<>(List.of("--cluster-secret=" + first));
        try (Cluster cluster = Cluster.begin(directory, LedgerSchema.in(directory), "tcp", options)) {
            options.set(0, "--cluster-secret=" + second);
            cluster.join();
            Files.copy(second, directory.resolve("second.accept-old"));
            Files.writeString(second, "the secret of the second year");
            awaitCheck(cluster, "the peer has a different secret, or none");
            cluster.write(1, 1, 1);
            Files.copy(second, directory.resolve("first.accept-new"));
            awaitCheck(cluster, "Ledger: ok");
            awaitCheck(cluster, "a failover needs 3 voters\nversion and settings: different\n  degraded: --cluster-secret is ");
        }
    }

    private static void awaitCheck(Cluster cluster, String text) {
        Waiting.until(Cluster.LIMIT, () -> cluster.control(0, "understudy/check").contains(text), () -> cluster.control(0, "understudy/check"));
    }

    @Test
    void aServerJoinsNobodyButServers() {
        Certificates certificates = Certificates.make(directory);
        List.of("nb1", "hv17").forEach(certificates::sign);
        List<String> options = new ArrayList<>(certificates.options("hv17"));
        try (Cluster cluster = Cluster.begin(directory, LedgerSchema.in(directory), "ssl", options)) {
            options.clear();
            options.addAll(certificates.options("nb1"));
            options.add(OPTION + "nb1");
            int second = cluster.beginToJoin();
            Waiting.until(Cluster.LIMIT, () -> count(cluster, second, "refused to connect to a cluster member with a certificate for hv17: ") == 1,
                    () -> cluster.server(second).tail());
            assertFalse(cluster.control(0, "cluster/status", "Ledger").contains(cluster.member(second).address()));
        }
    }

    @Test
    void namesOfCertificatesAreOfNoUseWithoutCertificates() {
        Certificates certificates = Certificates.make(directory);
        List<String> options = new ArrayList<>(certificates.options("server"));
        options.add(OPTION + "nb1");
        try (Cluster cluster = Cluster.begin(directory, LedgerSchema.in(directory), "tcp", options)) {
            cluster.server(0).awaitLog("--ssl-server-certificates has no effect on the cluster of Ledger");
            cluster.server(0).awaitLog("matches no name in --ssl-server-certificates=nb1");
        }
    }
}
