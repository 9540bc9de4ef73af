package dev.understudy.net.tls;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;

/**
 * A key made for this process, and the certificate without which TLS would not use it (RFC 5280, section 4.1). It tells nothing about its owner.
 *
 * @param key the private key
 * @param certificate signed with that key
 */
record TlsSelfSigned(PrivateKey key, X509Certificate certificate) {
    private static final int SEQUENCE = 0x30;
    private static final int SET = 0x31;
    private static final int UTF8_STRING = 0x0c;
    private static final int UTC_TIME = 0x17;
    private static final int GENERALIZED_TIME = 0x18;
    private static final int BIT_STRING = 3;
    private static final byte[] VERSION_3 = {(byte) 0xa0, 3, 2, 1, 2};
    private static final byte[] SERIAL = {2, 1, 1};
    /** ecdsa-with-SHA256, 1.2.840.10045.4.3.2. */
    private static final byte[] ALGORITHM = {6, 8, 0x2a, (byte) 0x86, 0x48, (byte) 0xce, 0x3d, 4, 3, 2};
    /** commonName, 2.5.4.3. */
    private static final byte[] COMMON_NAME = {6, 3, 0x55, 4, 3};

    static TlsSelfSigned make() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        KeyPair pair = generator.generateKeyPair();
        byte[] name = PemFile.der(SEQUENCE, PemFile.der(SET, PemFile.der(SEQUENCE, COMMON_NAME,
                PemFile.der(UTF8_STRING, "understudy".getBytes(StandardCharsets.US_ASCII)))));
        byte[] always = PemFile.der(SEQUENCE, PemFile.der(UTC_TIME, "200101000000Z".getBytes(StandardCharsets.US_ASCII)),
                PemFile.der(GENERALIZED_TIME, "99991231235959Z".getBytes(StandardCharsets.US_ASCII)));
        byte[] algorithm = PemFile.der(SEQUENCE, ALGORITHM);
        byte[] text = PemFile.der(SEQUENCE, VERSION_3, SERIAL, algorithm, name, always, name, pair.getPublic().getEncoded());
        Signature signature = Signature.getInstance("SHA256withECDSA");
        signature.initSign(pair.getPrivate());
        signature.update(text);
        byte[] all = PemFile.der(SEQUENCE, text, algorithm, PemFile.der(BIT_STRING, new byte[1], signature.sign()));
        return new TlsSelfSigned(pair.getPrivate(),
                (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(all)));
    }
}
