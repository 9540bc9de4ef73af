package dev.understudy.net.tls;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PublicKey;
import java.security.Signature;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.NamedParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.security.spec.XECPublicKeySpec;
import javax.crypto.KeyAgreement;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** OpenSSL's results against the JDK's own providers. */
class OpenSslProviderTest {
    private static final String OURS = "Understudy-OpenSSL";

    @BeforeAll
    static void install() {
        OpenSslProvider.install();
    }

    @ParameterizedTest
    @ValueSource(ints = {256, 384, 512})
    void theJdkVerifiesItsSignatures(int bits) throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(2_048);
        KeyPair keys = generator.generateKeyPair();
        PSSParameterSpec parameters = new PSSParameterSpec("SHA-" + bits, "MGF1", new MGF1ParameterSpec("SHA-" + bits), bits / Byte.SIZE, 1);
        Signature signer = Signature.getInstance("RSASSA-PSS");
        signer.initSign(OpenSslProvider.adopt(keys.getPrivate()));
        signer.setParameter(parameters);
        signer.update(new byte[] {1, 2, 3});
        Signature verifier = Signature.getInstance("RSASSA-PSS");
        verifier.initVerify(keys.getPublic());
        verifier.setParameter(parameters);
        verifier.update(new byte[] {1, 2, 3});
        assertTrue(verifier.verify(signer.sign()));
        assertEquals(OURS + " SunRsaSign", signer.getProvider().getName() + " " + verifier.getProvider().getName());
    }

    private static KeyPair generate(KeyPairGenerator generator, NamedParameterSpec curve) throws GeneralSecurityException {
        generator.initialize(curve);
        return generator.generateKeyPair();
    }

    private static byte[] agree(KeyPair own, PublicKey peer) throws GeneralSecurityException {
        KeyAgreement agreement = KeyAgreement.getInstance("XDH");
        agreement.init(own.getPrivate());
        agreement.doPhase(peer, true);
        return agreement.generateSecret();
    }

    /** One key in 256 begins with a zero byte. */
    @Test
    void bothSidesOfAKeyExchangeGetTheSameSecret() throws GeneralSecurityException {
        for (int i = 0; i < 1_000; i++) {
            NamedParameterSpec curve = i == 0 ? NamedParameterSpec.X448 : NamedParameterSpec.X25519;
            KeyPair ours = generate(KeyPairGenerator.getInstance("XDH"), curve);
            KeyPair theirs = generate(KeyPairGenerator.getInstance("XDH", "SunEC"), curve);
            assertEquals(i > 0, ours.getPrivate() instanceof OpenSslX25519);
            assertArrayEquals(agree(theirs, ours.getPublic()), agree(ours, theirs.getPublic()));
        }
    }

    @Test
    void aKeyOfSmallOrderIsRefused() throws GeneralSecurityException {
        PublicKey weak = KeyFactory.getInstance("XDH").generatePublic(new XECPublicKeySpec(NamedParameterSpec.X25519, BigInteger.ONE));
        KeyPair ours = generate(KeyPairGenerator.getInstance("XDH"), NamedParameterSpec.X25519);
        assertThrows(InvalidKeyException.class, () -> agree(ours, weak));
    }
}
