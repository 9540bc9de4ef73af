package dev.understudy.serve.readiness;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.net.group.Health;
import dev.understudy.net.tls.Tls;
import dev.understudy.net.tls.TlsSettings;
import dev.understudy.serve.health.Finding;
import dev.understudy.serve.health.FindingCode;
import dev.understudy.serve.role.Remedy;
import dev.understudy.support.Certificates;
import dev.understudy.support.Program;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How the results of probes become findings. */
class ReadinessTest {
    @TempDir
    Path directory;

    private record Plan(List<Probe> probes, SortedMap<String, String> settings, List<Finding> warnings) implements ReadinessWatch.Plan {}

    private static ReadinessWatch watch(Probe... probes) {
        return new ReadinessWatch(new Plan(List.of(probes), new TreeMap<>(Map.of(Profile.FAILOVER, "vote")), List.of()));
    }

    private static List<String> reasons(ReadinessWatch watch, String database) {
        return watch.findings(database).stream().map(Finding::reason).toList();
    }

    @Test
    void aProbeThatHangsDegradesUntilItPasses() {
        CompletableFuture<Profile> answer = new CompletableFuture<>();
        try (ReadinessWatch watch = watch(Probe.ofPeer("D", "b", _ -> answer.join()))) {
            watch.start();
            assertEquals(Health.DEGRADED, Finding.worst(watch.findings("D")));
            assertEquals(List.of(), watch.findings("E"));
            Waiting.until("the probe times out", () -> reasons(watch, "D").getFirst().contains("got no answer"));
            answer.complete(Profile.decode(""));
            Waiting.until("the probe passes", () -> watch.findings("D").isEmpty());
        }
    }

    @Test
    void aSlowProbeIsNeitherInterruptedNorRepeated() {
        CountDownLatch answer = new CountDownLatch(1);
        AtomicInteger attempts = new AtomicInteger();
        Probe slow = Probe.local("D", FindingCode.DISK_PROBE, "", Remedy.of("wait"), () -> {
            attempts.incrementAndGet();
            assertDoesNotThrow(() -> answer.await());
        });
        try (ReadinessWatch watch = watch(slow)) {
            watch.runAll();
            watch.runAll();
            assertTrue(reasons(watch, "D").getFirst().contains("got no answer"), reasons(watch, "D")::toString);
            answer.countDown();
            Waiting.until("the late result counts", () -> watch.findings("D").isEmpty());
            assertEquals(1, attempts.get());
        }
    }

    @Test
    void newConnectionsAreTestedWhenTheCredentialsChangeAndOnRequest() {
        AtomicReference<String> secret = new AtomicReference<>("right");
        AtomicInteger connections = new AtomicInteger();
        Probe probe = Probe.ofPeer("D", "b", tests -> {
            tests.run("b:7800", "", () -> {
                connections.incrementAndGet();
                if (!secret.get().equals("right")) {
                    throw new IOException("another secret");
                }
            });
            return null;
        });
        record Keyed(List<Probe> probes, SortedMap<String, String> settings, List<Finding> warnings, Supplier<String> key) implements ReadinessWatch.Plan {
            @Override
            public Object credentials() {
                return key.get();
            }
        }
        try (ReadinessWatch watch = new ReadinessWatch(new Keyed(List.of(probe), new TreeMap<>(), List.of(), secret::get))) {
            watch.start();
            Waiting.until("the probe passes", () -> watch.findings("D").isEmpty());
            assertEquals(Optional.empty(), watch.testConnections());
            assertEquals(2, connections.get());
            secret.set("wrong");
            Waiting.until("the change is noticed", () -> reasons(watch, "D").equals(List.of("another secret")));
            assertEquals(Optional.of("another secret"), watch.testConnections());
        }
    }

    @Test
    void aSuccessorWithoutSpaceDegradesItsPartnerWithoutAnEcho() {
        try (ReadinessWatch b = watch(HostProbes.disk("D", directory, () -> Long.MAX_VALUE / 2));
                ReadinessWatch a = watch(Probe.ofPeer("D", "b", _ -> Profile.decode(b.profile("D").encode())))) {
            b.runAll();
            a.runAll();
            assertTrue(reasons(a, "D").getFirst().startsWith("b reports: " + directory + " has less than"), reasons(a, "D")::toString);
            assertEquals("", a.profile("D").fault());
        }
    }

    @Test
    void anotherFailoverModeDegradesAndAnotherVersionFailsOnlyTheCheck() {
        try (ReadinessWatch watch = watch(Probe.ofPeer("D", "b", _ -> Profile.decode("{\"--failover\":\"manual\"}")),
                Probe.ofPeer("E", "c", _ -> Profile.decode("n")))) {
            String report = new CheckReport(watch, Map::of).reply(false);
            assertEquals(List.of("--failover is vote here, and manual on b"), reasons(watch, Probe.ALL));
            assertTrue(report.startsWith("degraded\n") && report.contains("and unknown on c"), report);
            assertTrue(report.contains("\n    code: SETTING_DIFFERS\n"), report);
        }
    }

    @Test
    void aStricterSuccessorIsAConflict() {
        Profile lenient = Profile.decode("{\"--commit-policy of D\":\"sync:1\"}");
        Profile strict = Profile.decode("{\"--commit-policy of D\":\"sync-strict:1\"}");
        assertTrue(lenient.conflict("b", strict).isPresent());
        assertFalse(strict.conflict("a", lenient).isPresent() || strict.conflict("a", strict).isPresent());
    }

    @Test
    void anOwnNameOnLoopbackIsNamedAsTheCause() throws IOException {
        HostProbes.requireOwnName("localhost", List.of("127.0.0.2"), true);
        String reason = assertThrows(IOException.class, () -> HostProbes.requireOwnName("localhost", List.of("192.0.2.1"), true)).getMessage();
        assertTrue(reason.startsWith("localhost resolves to the loopback address"), reason);
    }

    @Test
    void aCertificateAndItsAuthorityWarnFourteenDaysAhead() throws IOException {
        Certificates certificates = Certificates.make(directory);
        Tls tls = new Tls(Runnable::run);
        tls.configure(TlsSettings.of(certificates.key("server"), certificates.certificate("server"), new TlsSettings.TrustFile(certificates.authority())));
        Instant end = tls.certificateValidUntil();
        assertEquals(List.of(), HostProbes.certificates(tls, end.minus(Duration.ofDays(14).plusHours(1))));
        List<Finding> early = HostProbes.certificates(tls, end.minus(Duration.ofDays(14).minusHours(1)));
        assertEquals(List.of("expiry CN=server", "expiry CN=authority"), early.stream().map(Finding::subject).toList());
        assertEquals(Health.GOOD, Finding.worst(early), "a certificate for two days is not overdue yet");
        assertEquals(Health.DEGRADED, Finding.worst(HostProbes.certificates(tls, end.minus(Duration.ofHours(1)))));

        Files.delete(certificates.key("server"));
        tls.look();
        assertEquals("keys", HostProbes.certificates(tls, Instant.now()).getFirst().subject());
    }

    @Test
    void theCaOfOnlyTheClientsWarnsAndIsCompared() throws IOException {
        Certificates certificates = Certificates.make(directory);
        String clients = Program.of("openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-keyout", directory.resolve("clients.key").toString(),
                "-subj", "/CN=clients", "-days", "1").output();
        Tls tls = new Tls(Runnable::run);
        tls.configure(TlsSettings.of(certificates.key("server"), certificates.certificate("server"), new TlsSettings.TrustFile(certificates.authority())));
        String before = tls.current().trustFingerprint();
        Files.writeString(certificates.authority(), clients, StandardOpenOption.APPEND);
        assertNotEquals(before, tls.current().trustFingerprint());
        List<Finding> findings = HostProbes.certificates(tls, Instant.now().minus(Duration.ofDays(13).minusHours(1)));
        assertEquals(List.of("expiry CN=clients"), findings.stream().map(Finding::subject).toList());
    }
}
