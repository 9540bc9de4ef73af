package dev.understudy.net.rpc;

import dev.understudy.net.tls.ChainTrust;
import java.io.ByteArrayInputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.NamedParameterSpec;
import java.util.Arrays;
import java.util.HexFormat;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;

/**
 * What all have in common who know a secret, and nobody else: a key that is derived from the secret, slowly, and a certificate that says
 * nothing but that key. TLS 1.3 with it on both sides proves that each knows the secret, and hides what they say. Certificates of an authority
 * would not do: they say who somebody is, not that he is a member, and the clients of a database have certificates of the same authority.
 */
public final class SecretKeys {
    /** Makes trying out secrets expensive for somebody who was shown the public key; takes a tenth of a second on a cold JVM. */
    private static final int DERIVATION_ROUNDS = 50_000;

    private static final int SEED_BYTES = 32;
    private static final String ALIAS = "secret";

    private final PrivateKey key;
    private final X509Certificate certificate;

    private SecretKeys(PrivateKey key, X509Certificate certificate) {
        this.key = key;
        this.certificate = certificate;
    }

    /** @param purpose who they are; one secret gives another key for each */
    public static Credentials of(byte[] secret, String purpose) {
        try {
            KeyPair pair = pair(seed(secret, purpose));
            byte[] encoded = BareCertificate.of(pair);
            X509Certificate certificate = (X509Certificate) CertificateFactory.getInstance("X.509")
                    .generateCertificate(new ByteArrayInputStream(encoded));
            certificate.verify(pair.getPublic());
            SecretKeys keys = new SecretKeys(pair.getPrivate(), certificate);
            return new Credentials(keys.new Keys(), keys.new Trust());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK cannot make a key of a secret: " + e.getMessage(), e);
        }
    }

    private static byte[] seed(byte[] secret, String purpose) throws GeneralSecurityException {
        char[] password = HexFormat.of().formatHex(secret).toCharArray();
        byte[] salt = ("understudy " + purpose).getBytes(StandardCharsets.UTF_8);
        PBEKeySpec specification = new PBEKeySpec(password, salt, DERIVATION_ROUNDS, SEED_BYTES * 8);
        try {
            return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256").generateSecret(specification).getEncoded();
        } finally {
            specification.clearPassword();
            Arrays.fill(password, ' ');
        }
    }

    /** The pair whose private key is the seed: the generator takes it as what chance has given. */
    private static KeyPair pair(byte[] seed) throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("Ed25519");
        generator.initialize(NamedParameterSpec.ED25519, new Seed(seed));
        return generator.generateKeyPair();
    }

    private static final class Seed extends SecureRandom {
        private static final long serialVersionUID = 1;

        private final byte[] seed;

        Seed(byte[] seed) {
            this.seed = seed;
        }

        @Override
        public void nextBytes(byte[] bytes) {
            if (bytes.length != seed.length) {
                throw new IllegalStateException("the generator asks for " + bytes.length + " bytes");
            }
            System.arraycopy(seed, 0, bytes, 0, bytes.length);
        }
    }

    /** There is one key, whatever is asked. */
    private final class Keys extends X509ExtendedKeyManager {
        @Override
        public String[] getClientAliases(String keyType, Principal[] issuers) {
            return new String[] {ALIAS};
        }

        @Override
        public String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
            return ALIAS;
        }

        @Override
        public String chooseEngineClientAlias(String[] keyTypes, Principal[] issuers, SSLEngine engine) {
            return ALIAS;
        }

        @Override
        public String[] getServerAliases(String keyType, Principal[] issuers) {
            return new String[] {ALIAS};
        }

        @Override
        public String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
            return ALIAS;
        }

        @Override
        public String chooseEngineServerAlias(String keyType, Principal[] issuers, SSLEngine engine) {
            return ALIAS;
        }

        @Override
        public X509Certificate[] getCertificateChain(String alias) {
            return new X509Certificate[] {certificate};
        }

        @Override
        public PrivateKey getPrivateKey(String alias) {
            return key;
        }
    }

    /** The other one knows the secret if it has the same key; that it has it, the handshake proves. */
    private final class Trust extends ChainTrust {
        @Override
        protected void check(X509Certificate[] chain, String authType, boolean isClient) throws CertificateException {
            if (chain == null || chain.length != 1
                    || !MessageDigest.isEqual(chain[0].getPublicKey().getEncoded(), certificate.getPublicKey().getEncoded())) {
                throw new CertificateException("it has no secret, or another one");
            }
        }
    }
}
