package dev.understudy.serve.readiness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.net.tls.Tls;
import dev.understudy.net.tls.TlsChannel;
import dev.understudy.net.tls.TlsErrors;
import dev.understudy.net.tls.TlsSettings;
import dev.understudy.support.Pki;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which certificates a server admits, and what it reports, when its revocation lists are unusable, unverified or old. */
class RevocationListsTest {
    @TempDir
    Path directory;

    private final Tls tls = new Tls(Runnable::run);
    private Pki pki;

    @BeforeEach
    void load() {
        pki = new Pki(directory);
        pki.root("ca");
        Stream.of("server", "hv1", "hv2").forEach(name -> pki.leaf(name, "ca"));
        pki.revoke("ca");
        pki.shell("cp ca.pem trusted; cp ca.crl lists");
        tls.configure(new TlsSettings(directory.resolve("server.key"), directory.resolve("server.pem"), new TlsSettings.TrustFile(directory.resolve("trusted")),
                null, null, null, null, null, null, directory.resolve("lists")));
    }

    /** Null if the certificate is admitted. */
    private String refusal(String name) throws IOException {
        Tls client = new Tls(Runnable::run);
        client.configure(TlsSettings.of(directory.resolve(name + ".key"), directory.resolve(name + ".pem"), new TlsSettings.TrustAnyone()));
        try (ServerSocketChannel port = ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
                ExecutorService thread = Executors.newSingleThreadExecutor();
                TlsChannel dialled = new TlsChannel(SocketChannel.open(port.getLocalAddress()), client.engines().connect("127.0.0.1"));
                TlsChannel accepted = new TlsChannel(port.accept(), tls.engines().accept("127.0.0.1"))) {
            thread.submit(() -> {
                dialled.handshake();
                return null;
            });
            accepted.handshake();
            return null;
        } catch (SSLException refused) {
            return TlsErrors.text(refused);
        }
    }

    private void assertRefused(String name, String reason) throws IOException {
        String refusal = String.valueOf(refusal(name));
        assertTrue(refusal.contains(reason), refusal);
    }

    private List<String> findingsIn(int days) {
        tls.look();
        return HostProbes.certificates(tls, Instant.now().plus(Duration.ofDays(days))).stream().map(one -> one.health() + " " + one.subject()).toList();
    }

    /** Appends a list that names hv1 and its CA, and has the signature of another key. */
    private void appendListOfAnotherKey(String editIndex) {
        pki.root("ca@other");
        pki.revoke("ca@other", "hv1");
        pki.shell("sed -i '" + editIndex + "' ca@other.index");
        pki.revoke("ca@other");
        pki.shell("cat ca@other.crl >> lists");
    }

    @ParameterizedTest
    @ValueSource(strings = {"rm lists", ": > lists", "head -3 ca.crl > lists; cat ca.crl >> lists", "tail -3 ca.crl >> lists", "rm trusted"})
    void nobodyIsAdmittedWhileAFileThatExcludesPeersIsUnusable(String damage) throws IOException {
        pki.shell(damage);
        assertRefused("hv1", "cannot be verified: cannot read");
        assertEquals(List.of("DEGRADED keys"), findingsIn(0));
        pki.shell("cp ca.pem trusted; cp ca.crl lists");
        assertNull(refusal("hv1"));
        assertEquals(List.of(), findingsIn(0));
    }

    @Test
    void anUnusableKeyDoesNotDelayARevocation() throws IOException {
        pki.revoke("ca", "hv1");
        pki.shell("rm server.key; cp ca.crl lists");
        assertRefused("hv1", "is revoked");
        assertNull(refusal("hv2"));
        assertEquals(List.of("DEGRADED keys"), findingsIn(0));
    }

    @Test
    void aListOfAnUnknownSignerAppliesUntilItIsKnownToBeAnotherCas() throws IOException {
        appendListOfAnotherKey("");
        assertRefused("hv1", "whose signature cannot be verified");
        assertNull(refusal("hv2"));
        assertEquals(List.of("DEGRADED keys list of CN=ca"), findingsIn(0));
        pki.shell("cat ca@other.pem >> trusted");
        assertNull(refusal("hv1"));
        assertEquals(List.of(), findingsIn(0));
    }

    @Test
    void aRetiredCasListDoesNotApplyToALaterCertificateWithTheSameNumber() throws IOException {
        appendListOfAnotherKey("/^R/s/Z\\t[0-9]*Z/Z\\t200101000000Z/");
        assertNull(refusal("hv1"));
        assertEquals(List.of("DEGRADED keys list of CN=ca"), findingsIn(0));
    }

    @Test
    void everyListInADerFileApplies() throws IOException {
        pki.shell("openssl crl -in ca.crl -outform DER > lists");
        pki.revoke("ca", "hv1");
        pki.shell("openssl crl -in ca.crl -outform DER >> lists");
        assertRefused("hv1", "is revoked");
    }

    @Test
    void aListWarnsBeforeItExpires() {
        assertEquals(List.of(), findingsIn(22));
        assertEquals(List.of("GOOD expiry list of CN=ca"), findingsIn(23));
        assertEquals(List.of("DEGRADED expiry list of CN=ca"), findingsIn(31));
    }

    @Test
    void anExpiredListStaysInForce() throws IOException {
        pki.revoke("ca", "hv1");
        pki.shell("openssl ca -config ca.cnf -keyfile ca.key -cert ca.pem -gencrl -crl_lastupdate 200101000000Z -crl_nextupdate 200201000000Z -out lists");
        assertRefused("hv1", "is revoked");
        assertNull(refusal("hv2"));
        assertEquals(List.of("DEGRADED expiry list of CN=ca"), findingsIn(0));
        pki.shell("cat ca.crl >> lists");
        assertEquals(List.of(), findingsIn(0));
    }

    @Test
    void onlyARevocationChangesTheFingerprintOfTheLists() {
        List<Long> fingerprints = Stream.of(List.<String>of(), List.of("hv1"), List.<String>of()).map(revoked -> {
            pki.revoke("ca", revoked.toArray(String[]::new));
            pki.shell("cp ca.crl next; mv next lists");
            return tls.current().revocations().fingerprint();
        }).toList();
        assertEquals(List.of(0L, fingerprints.get(1), fingerprints.get(1)), fingerprints);
        assertTrue(fingerprints.get(1) != 0);
    }
}
