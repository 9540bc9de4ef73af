package dev.understudy.net.tls;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import javax.security.auth.x500.X500Principal;

/** Makes the certificate without which TLS would not use a key (RFC 5280, section 4.1). It has no extensions, never expires, and identifies nobody. */
public final class SelfSigned {
    private static final int BIT_STRING = 3;
    private static final int UTC_TIME = 0x17;
    private static final int GENERALIZED_TIME = 0x18;
    private static final int SEQUENCE = 0x30;
    private static final byte[] SERIAL = {2, 1, 1};
    private static final byte[] ED25519 = {6, 3, 0x2b, 0x65, 0x70};

    private SelfSigned() {}

    /** @param pair for Ed25519 */
    public static X509Certificate certificate(KeyPair pair) throws GeneralSecurityException {
        byte[] algorithm = PemFile.der(SEQUENCE, ED25519);
        byte[] name = new X500Principal("CN=understudy").getEncoded();
        byte[] validity = PemFile.der(SEQUENCE, PemFile.der(UTC_TIME, "700101000000Z".getBytes(StandardCharsets.US_ASCII)),
                PemFile.der(GENERALIZED_TIME, "99991231235959Z".getBytes(StandardCharsets.US_ASCII)));
        byte[] content = PemFile.der(SEQUENCE, SERIAL, algorithm, name, validity, name, pair.getPublic().getEncoded());
        Signature signer = Signature.getInstance("Ed25519");
        signer.initSign(pair.getPrivate());
        signer.update(content);
        byte[] signed = PemFile.der(SEQUENCE, content, algorithm, PemFile.der(BIT_STRING, new byte[1], signer.sign()));
        return (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(signed));
    }
}
