package dev.understudy.net.group;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.List;
import java.util.function.Supplier;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Makes and checks proofs of the group's secret, which never leaves the process. Thread-safe.
 *
 * @param secrets as {@link SecretFiles#secrets}
 */
record Secret(Supplier<List<byte[]>> secrets) {
    static final int PROOF_BYTES = 32;
    private static final String ALGORITHM = "HmacSHA256";

    /** Proves knowledge of the secret, for one purpose ({@code label}) and one TLS session ({@code binding}), and vouches for a text. */
    byte[] proof(String label, byte[] binding, byte[] text) {
        return mac(secrets.get().getFirst(), label, binding, text);
    }

    boolean accepts(byte[] proof, String label, byte[] binding, byte[] text) {
        return secrets.get().stream().anyMatch(secret -> MessageDigest.isEqual(proof, mac(secret, label, binding, text)));
    }

    private static byte[] mac(byte[] secret, String label, byte[] binding, byte[] text) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(secret, ALGORITHM));
            mac.update(label.getBytes(StandardCharsets.US_ASCII));
            mac.update((byte) 0);
            mac.update(binding);
            return mac.doFinal(text);
        } catch (GeneralSecurityException impossible) {
            throw new AssertionError("this JVM does not support " + ALGORITHM, impossible);
        }
    }
}
