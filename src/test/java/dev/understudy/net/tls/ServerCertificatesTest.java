package dev.understudy.net.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.Certificates;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which certificates are those of servers. */
class ServerCertificatesTest {
    @TempDir
    Path directory;

    @Test
    void commonNamesAndDnsNamesCount() throws IOException, GeneralSecurityException {
        Certificates certificates = Certificates.make(directory);
        certificates.sign("nb1 id:7", "nb1.example.org");
        ServerCertificates servers = ServerCertificates.parse("NB1.example.org,nb2.example.org,client");
        ServerProof proof = servers.proof(PemFile.certificates(certificates.certificate("nb1 id:7")).getFirst());
        assertEquals("a certificate for nb1 id:7, nb1.example.org", proof.toString());
        assertTrue(proof.isServer() && proof.isOfAnother("nb2.example.org"));
        assertFalse(proof.isStranger() || proof.isOfAnother("nb1.example.org") || proof.isOfAnother("another"));
        assertTrue(servers.proof(PemFile.certificates(certificates.certificate("client")).getFirst()).isServer());
        assertTrue(servers.proof(PemFile.certificates(certificates.certificate("server")).getFirst()).isStranger());
        assertTrue(servers.proof(null).isStranger());
        assertFalse(ServerProof.NONE.isServer() || ServerProof.NONE.isStranger());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a,,b", "a, b", "a,A", "/etc/nb1-cert.pem"})
    void otherTextsAreRefused(String text) {
        assertThrows(IllegalArgumentException.class, () -> ServerCertificates.parse(text));
    }
}
