package dev.understudy.net.tls;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.ref.Cleaner;
import java.lang.ref.Reference;
import java.math.BigInteger;
import java.security.AlgorithmParameters;
import java.security.InvalidAlgorithmParameterException;
import java.security.InvalidKeyException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SignatureException;
import java.security.SignatureSpi;
import java.security.interfaces.RSAPrivateCrtKey;
import java.security.spec.AlgorithmParameterSpec;
import java.security.spec.InvalidParameterSpecException;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.util.Set;

/** An RSA key that OpenSSL holds too. It is a whole key, so the JDK makes the signatures that {@link Signer} does not. Thread-safe. */
@SuppressWarnings("serial")
final class OpenSslRsa implements RSAPrivateCrtKey {
    private static final int PSS_PADDING = 6;
    private static final Cleaner CLEANER = Cleaner.create();

    private final OpenSsl openssl;
    private final RSAPrivateCrtKey key;
    private final long handle;

    private OpenSslRsa(OpenSsl openssl, RSAPrivateCrtKey key, long handle) {
        this.openssl = openssl;
        this.key = key;
        this.handle = handle;
        CLEANER.register(this, () -> openssl.call("EVP_PKEY_free", handle));
    }

    /** Null if OpenSSL cannot sign with the key, for example because its policy forbids the size. */
    static OpenSslRsa of(OpenSsl openssl, RSAPrivateCrtKey key) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment encoded = arena.allocateFrom(ValueLayout.JAVA_BYTE, key.getEncoded());
            long handle = openssl.call("d2i_AutoPrivateKey", 0, arena.allocateFrom(ValueLayout.ADDRESS, encoded).address(), encoded.byteSize());
            encoded.fill((byte) 0);
            OpenSslRsa adopted = handle == 0 ? null : new OpenSslRsa(openssl, key, handle);
            return adopted == null || adopted.sign("SHA-256", new byte[32]) == null ? null : adopted;
        }
    }

    /** Signs a digest as TLS does: the same hash for the mask, and a salt as long as the digest. Null if that fails. */
    private byte[] sign(String hash, byte[] digest) {
        long context = openssl.call("EVP_PKEY_CTX_new", handle, 0);
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment signature = arena.allocate(Math.ceilDiv(getModulus().bitLength(), Byte.SIZE));
            MemorySegment length = arena.allocateFrom(ValueLayout.JAVA_LONG, signature.byteSize());
            boolean isSigned = context != 0 && openssl.callInt("EVP_PKEY_sign_init", context) > 0
                    && openssl.callInt("EVP_PKEY_CTX_set_rsa_padding", context, PSS_PADDING) > 0
                    && openssl.callInt("EVP_PKEY_CTX_set_signature_md", context, openssl.call("EVP_sha" + hash.substring("SHA-".length()))) > 0
                    && openssl.callInt("EVP_PKEY_CTX_set_rsa_pss_saltlen", context, digest.length) > 0
                    && openssl.callInt("EVP_PKEY_sign", context, signature.address(), length.address(),
                            arena.allocateFrom(ValueLayout.JAVA_BYTE, digest).address(), digest.length) > 0;
            return isSigned ? signature.toArray(ValueLayout.JAVA_BYTE) : null;
        } finally {
            openssl.call("EVP_PKEY_CTX_free", context);
            openssl.call("ERR_clear_error");
            Reference.reachabilityFence(this);
        }
    }

    /** Signs with the parameters that TLS uses. Other parameters and all verification are left to the next provider. */
    static final class Signer extends SignatureSpi {
        private static final Set<String> HASHES = Set.of("SHA-256", "SHA-384", "SHA-512");

        private OpenSslRsa key;
        private MessageDigest digest;
        private AlgorithmParameters chosen;

        @Override
        protected void engineSetParameter(AlgorithmParameterSpec parameters) throws InvalidAlgorithmParameterException {
            if (!(parameters instanceof PSSParameterSpec pss && HASHES.contains(pss.getDigestAlgorithm())
                    && pss.getMGFParameters() instanceof MGF1ParameterSpec mask && mask.getDigestAlgorithm().equals(pss.getDigestAlgorithm()))) {
                throw new InvalidAlgorithmParameterException("not the parameters of TLS");
            }
            try {
                digest = MessageDigest.getInstance(pss.getDigestAlgorithm());
                chosen = AlgorithmParameters.getInstance("RSASSA-PSS");
                chosen.init(pss);
            } catch (NoSuchAlgorithmException | InvalidParameterSpecException e) {
                throw new InvalidAlgorithmParameterException(e);
            }
            if (pss.getSaltLength() != digest.getDigestLength()) {
                throw new InvalidAlgorithmParameterException("not the salt length of TLS");
            }
        }

        /** TLS offers RSA-PSS only if the first provider answers this. */
        @Override
        protected AlgorithmParameters engineGetParameters() {
            return chosen;
        }

        @Override
        @Deprecated
        protected void engineSetParameter(String name, Object value) {
            throw new UnsupportedOperationException();
        }

        @Override
        protected void engineInitSign(PrivateKey privateKey) throws InvalidKeyException {
            // The JDK relies on this refusal to choose a shorter hash for a small key.
            if (!(privateKey instanceof OpenSslRsa rsa) || digest != null && rsa.getModulus().bitLength() / Byte.SIZE < 2 * digest.getDigestLength() + 2) {
                throw new InvalidKeyException("not a key for this signature");
            }
            key = rsa;
        }

        @Override
        protected void engineUpdate(byte b) {
            digest.update(b);
        }

        @Override
        protected void engineUpdate(byte[] bytes, int offset, int length) {
            digest.update(bytes, offset, length);
        }

        @Override
        protected byte[] engineSign() throws SignatureException {
            byte[] signature = key.sign(digest.getAlgorithm(), digest.digest());
            if (signature == null) {
                throw new SignatureException("OpenSSL could not sign");
            }
            return signature;
        }

        @Override
        protected void engineInitVerify(PublicKey publicKey) throws InvalidKeyException {
            throw new InvalidKeyException("only for signing");
        }

        @Override
        protected boolean engineVerify(byte[] signature) throws SignatureException {
            throw new SignatureException("only for signing");
        }

        @Override
        @Deprecated
        protected Object engineGetParameter(String name) {
            throw new UnsupportedOperationException();
        }
    }

    @Override
    public String getAlgorithm() {
        return key.getAlgorithm();
    }

    @Override
    public String getFormat() {
        return key.getFormat();
    }

    @Override
    public byte[] getEncoded() {
        return key.getEncoded();
    }

    @Override
    public BigInteger getModulus() {
        return key.getModulus();
    }

    @Override
    public BigInteger getPrivateExponent() {
        return key.getPrivateExponent();
    }

    @Override
    public BigInteger getPublicExponent() {
        return key.getPublicExponent();
    }

    @Override
    public BigInteger getPrimeP() {
        return key.getPrimeP();
    }

    @Override
    public BigInteger getPrimeQ() {
        return key.getPrimeQ();
    }

    @Override
    public BigInteger getPrimeExponentP() {
        return key.getPrimeExponentP();
    }

    @Override
    public BigInteger getPrimeExponentQ() {
        return key.getPrimeExponentQ();
    }

    @Override
    public BigInteger getCrtCoefficient() {
        return key.getCrtCoefficient();
    }
}
