package dev.understudy.net.tls;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.InvalidAlgorithmParameterException;
import java.security.InvalidKeyException;
import java.security.InvalidParameterException;
import java.security.Key;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGeneratorSpi;
import java.security.ProviderException;
import java.security.SecureRandom;
import java.security.interfaces.XECPrivateKey;
import java.security.interfaces.XECPublicKey;
import java.security.spec.AlgorithmParameterSpec;
import java.security.spec.NamedParameterSpec;
import java.security.spec.XECPublicKeySpec;
import java.util.Optional;
import javax.crypto.KeyAgreementSpi;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;

/** The private key of one X25519 key exchange (RFC 7748), with which OpenSSL calculates. */
@SuppressWarnings("serial")
final class OpenSslX25519 implements XECPrivateKey {
    private static final int NID_X25519 = 1034;
    private static final int KEY_BYTES = 32;

    private final OpenSsl openssl;
    private final byte[] scalar;

    private OpenSslX25519(OpenSsl openssl, byte[] scalar) {
        this.openssl = openssl;
        this.scalar = scalar;
    }

    static boolean isAvailable(OpenSsl openssl) {
        OpenSslX25519 sample = new OpenSslX25519(openssl, new byte[KEY_BYTES]);
        byte[] publicKey = sample.calculate(null);
        return publicKey != null && sample.calculate(publicKey) != null;
    }

    /**
     * Returns the secret shared with a peer, or without one this key's public key. Null if that fails, as it does for a peer's key of small order.
     *
     * @param peer in little-endian order, as is the result
     */
    private byte[] calculate(byte[] peer) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment bytes = arena.allocateFrom(ValueLayout.JAVA_BYTE, scalar);
            MemorySegment length = arena.allocateFrom(ValueLayout.JAVA_LONG, KEY_BYTES);
            long own = openssl.call("EVP_PKEY_new_raw_private_key", NID_X25519, 0, bytes.address(), KEY_BYTES);
            boolean isDone = own != 0 && (peer == null ? openssl.callInt("EVP_PKEY_get_raw_public_key", own, bytes.address(), length.address()) > 0
                    : derive(own, arena.allocateFrom(ValueLayout.JAVA_BYTE, peer), bytes, length));
            byte[] result = isDone ? bytes.toArray(ValueLayout.JAVA_BYTE) : null;
            bytes.fill((byte) 0);
            openssl.call("EVP_PKEY_free", own);
            openssl.call("ERR_clear_error");
            return result;
        }
    }

    private boolean derive(long own, MemorySegment peer, MemorySegment secret, MemorySegment length) {
        long other = openssl.call("EVP_PKEY_new_raw_public_key", NID_X25519, 0, peer.address(), KEY_BYTES);
        long context = openssl.call("EVP_PKEY_CTX_new", own, 0);
        boolean isDone = other != 0 && context != 0 && openssl.callInt("EVP_PKEY_derive_init", context) > 0
                && openssl.callInt("EVP_PKEY_derive_set_peer", context, other) > 0
                && openssl.callInt("EVP_PKEY_derive", context, secret.address(), length.address()) > 0;
        openssl.call("EVP_PKEY_CTX_free", context);
        openssl.call("EVP_PKEY_free", other);
        return isDone;
    }

    private static boolean isX25519(AlgorithmParameterSpec parameters) {
        return parameters instanceof NamedParameterSpec named && named.getName().equalsIgnoreCase(NamedParameterSpec.X25519.getName());
    }

    /** The same number in the other byte order, at the length of a key. */
    private static byte[] reversed(byte[] bytes) {
        byte[] reversed = new byte[KEY_BYTES];
        for (int i = 0; i < Math.min(bytes.length, KEY_BYTES); i++) {
            reversed[i] = bytes[bytes.length - 1 - i];
        }
        return reversed;
    }

    /** Leaves other curves to the next provider. */
    static final class Generator extends KeyPairGeneratorSpi {
        private static final SecureRandom RANDOM = new SecureRandom();

        private final OpenSsl openssl;

        Generator(OpenSsl openssl) {
            this.openssl = openssl;
        }

        @Override
        public void initialize(int bits, SecureRandom random) {
            throw new InvalidParameterException("only by name");
        }

        @Override
        public void initialize(AlgorithmParameterSpec parameters, SecureRandom random) throws InvalidAlgorithmParameterException {
            if (!isX25519(parameters)) {
                throw new InvalidAlgorithmParameterException("only X25519");
            }
        }

        @Override
        public KeyPair generateKeyPair() {
            OpenSslX25519 key = new OpenSslX25519(openssl, new byte[KEY_BYTES]);
            RANDOM.nextBytes(key.scalar);
            BigInteger u = new BigInteger(1, reversed(key.calculate(null)));
            try {
                return new KeyPair(KeyFactory.getInstance("XDH").generatePublic(new XECPublicKeySpec(NamedParameterSpec.X25519, u)), key);
            } catch (GeneralSecurityException e) {
                throw new ProviderException(e);
            }
        }
    }

    static final class Agreement extends KeyAgreementSpi {
        private OpenSslX25519 own;
        private byte[] secret;

        @Override
        protected void engineInit(Key key, SecureRandom random) throws InvalidKeyException {
            if (!(key instanceof OpenSslX25519 ours)) {
                throw new InvalidKeyException("not a key of this provider");
            }
            own = ours;
        }

        @Override
        protected void engineInit(Key key, AlgorithmParameterSpec parameters, SecureRandom random) throws InvalidKeyException {
            engineInit(key, random);
        }

        @Override
        protected Key engineDoPhase(Key key, boolean isLast) throws InvalidKeyException {
            secret = key instanceof XECPublicKey peer && isX25519(peer.getParams()) ? own.calculate(reversed(peer.getU().toByteArray())) : null;
            if (secret == null) {
                throw new InvalidKeyException("not a usable X25519 key");
            }
            return null;
        }

        @Override
        protected byte[] engineGenerateSecret() {
            return secret.clone();
        }

        @Override
        protected int engineGenerateSecret(byte[] out, int offset) {
            System.arraycopy(secret, 0, out, offset, KEY_BYTES);
            return KEY_BYTES;
        }

        @Override
        protected SecretKey engineGenerateSecret(String algorithm) {
            return new SecretKeySpec(secret, algorithm);
        }
    }

    @Override
    public Optional<byte[]> getScalar() {
        return Optional.of(scalar.clone());
    }

    @Override
    public AlgorithmParameterSpec getParams() {
        return NamedParameterSpec.X25519;
    }

    @Override
    public String getAlgorithm() {
        return "XDH";
    }

    @Override
    public String getFormat() {
        return null;
    }

    @Override
    public byte[] getEncoded() {
        return null;
    }
}
