package dev.understudy.pair.peering;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.HexFormat;

/**
 * By what a server is known again, whatever name it says.
 *
 * @param isProof whether only that server can show it; otherwise it told it to whoever asked
 */
public record PeerIdentity(boolean isProof, String text) {
    private static final int RANDOM_BYTES = 32;

    /** Of who shows this key. A server shows its key only to those that it was told to connect to; everybody else is told the fingerprint. */
    static PeerIdentity ofKey(String key) {
        return new PeerIdentity(true, fingerprint(key));
    }

    /** Of who was found at an address that an operator named, and says that this is its fingerprint. */
    static PeerIdentity ofFingerprint(String fingerprint) {
        return new PeerIdentity(true, fingerprint);
    }

    /** Of a server of an earlier version, which has no key: another one each time it is started. */
    static PeerIdentity ofInstance(String instance) {
        return new PeerIdentity(false, instance);
    }

    /** A text that nobody can guess, in hexadecimal digits. */
    public static String random() {
        byte[] random = new byte[RANDOM_BYTES];
        new SecureRandom().nextBytes(random);
        return HexFormat.of().formatHex(random);
    }

    /** The SHA-256 of a key, in hexadecimal digits. */
    static String fingerprint(String key) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(key.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java runtime has SHA-256", e);
        }
    }
}
