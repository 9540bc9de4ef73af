package dev.understudy.net.group;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Supplier;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Makes and checks proofs of the group's secret for replication, which uses the clients' port. Thread-safe.
 *
 * @param secrets as {@link SecretFiles#secrets}
 */
record Secret(Supplier<List<byte[]>> secrets) {
    private static final int PROOF_DIGITS = 64;
    private static final String ALGORITHM = "HmacSHA256";
    private static final String LABEL = "understudy replication\0";

    /** Proves knowledge of the secret for one challenge, and vouches for a text. */
    String proof(String challenge, String text) {
        return HexFormat.of().formatHex(mac(secrets.get().getFirst(), challenge, text));
    }

    boolean accepts(String proof, String challenge, String text) {
        return proof.matches("\\p{XDigit}{" + PROOF_DIGITS + "}")
                && secrets.get().stream().anyMatch(secret -> MessageDigest.isEqual(HexFormat.of().parseHex(proof), mac(secret, challenge, text)));
    }

    private static byte[] mac(byte[] secret, String challenge, String text) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(secret, ALGORITHM));
            return mac.doFinal((LABEL + challenge + text).getBytes(StandardCharsets.UTF_8));
        } catch (GeneralSecurityException impossible) {
            throw new AssertionError("this JVM does not support " + ALGORITHM, impossible);
        }
    }
}
