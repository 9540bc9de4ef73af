package dev.understudy.net.rpc;

import dev.understudy.net.tls.ChainTrust;
import dev.understudy.net.tls.SelfSigned;
import dev.understudy.net.tls.TlsEngines;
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
import java.security.cert.X509Certificate;
import java.security.spec.NamedParameterSpec;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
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

    private final Supplier<List<byte[]>> secrets;
    private final String purpose;

    /** By the secret in hexadecimal, which is also the key's alias. */
    private final Map<String, Identity> identities = new ConcurrentHashMap<>();

    private TlsEngines engines;

    private record Identity(PrivateKey key, X509Certificate certificate) {}

    private SecretKeys(Supplier<List<byte[]>> secrets, String purpose) {
        this.secrets = secrets;
        this.purpose = purpose;
    }

    /**
     * @param secrets called at each handshake: the secret to prove, followed by any others to accept
     * @param purpose who they are; one secret gives another key for each
     */
    public static Credentials of(Supplier<List<byte[]>> secrets, String purpose) {
        return new Credentials(new SecretKeys(secrets, purpose)::engines, true);
    }

    /** Made by the first handshake, so that a server's start does not wait for the TLS classes. */
    private synchronized TlsEngines engines() {
        if (engines == null) {
            engines = TlsEngines.ofJdk(new Keys(), new ChainTrust((chain, _) -> check(chain)));
        }
        return engines;
    }

    private String alias() {
        return HexFormat.of().formatHex(secrets.get().getFirst());
    }

    private Identity identity(String alias) {
        return identities.computeIfAbsent(alias, this::derive);
    }

    private Identity derive(String alias) {
        try {
            KeyPair pair = pair(seed(alias.toCharArray()));
            return new Identity(pair.getPrivate(), SelfSigned.certificate(pair));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK cannot derive a key from the shared secret: " + e.getMessage(), e);
        }
    }

    private byte[] seed(char[] password) throws GeneralSecurityException {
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
                throw new IllegalStateException("the key generator requested a seed of " + bytes.length + " bytes instead of " + seed.length);
            }
            System.arraycopy(seed, 0, bytes, 0, bytes.length);
        }
    }

    /** There is one key, whatever is asked. */
    private final class Keys extends X509ExtendedKeyManager {
        @Override
        public String[] getClientAliases(String keyType, Principal[] issuers) {
            return new String[] {alias()};
        }

        @Override
        public String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
            return alias();
        }

        @Override
        public String chooseEngineClientAlias(String[] keyTypes, Principal[] issuers, SSLEngine engine) {
            return alias();
        }

        @Override
        public String[] getServerAliases(String keyType, Principal[] issuers) {
            return new String[] {alias()};
        }

        @Override
        public String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
            return alias();
        }

        @Override
        public String chooseEngineServerAlias(String keyType, Principal[] issuers, SSLEngine engine) {
            return alias();
        }

        @Override
        public X509Certificate[] getCertificateChain(String alias) {
            return new X509Certificate[] {identity(alias).certificate};
        }

        @Override
        public PrivateKey getPrivateKey(String alias) {
            return identity(alias).key;
        }
    }

    /** The other one knows the secret if it has the same key; that it has it, the handshake proves. */
    private void check(X509Certificate[] chain) throws CertificateException {
        if (chain == null || chain.length != 1 || secrets.get().stream().map(HexFormat.of()::formatHex).noneMatch(
                alias -> MessageDigest.isEqual(chain[0].getPublicKey().getEncoded(), identity(alias).certificate.getPublicKey().getEncoded()))) {
            throw new CertificateException("the peer has a different secret, or none");
        }
    }
}
