package dev.understudy.net.tls;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.Certificates;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The handshake before the first: it goes all the way that the next ones go, and what it cannot do is no mistake. */
class TlsRehearsalTest {
    @TempDir
    private Path directory;

    private static boolean run(Certificates certificates, Path authority) throws TlsContext.UnusableException {
        return TlsRehearsal.run(TlsContext.load(TlsSettings.of(certificates.key("server"), certificates.certificate("server"),
                new TlsSettings.TrustFile(authority))));
    }

    @Test
    void comesToItsEnd() throws Exception {
        Certificates certificates = Certificates.make(directory);
        assertTrue(run(certificates, certificates.authority()));
    }

    @Test
    void isRefusedWhereOurOwnCertificateIsNotAccepted() throws Exception {
        Certificates certificates = Certificates.make(directory);
        assertFalse(run(certificates, certificates.certificate("client")));
    }
}
