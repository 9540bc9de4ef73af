package dev.understudy.pair.peering;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.HexFormat;

/** Server keys, by which a server is recognized whatever name it gives. A server shows its key only to those that it was told to connect to. */
public final class PeerIdentity {
    private static final int RANDOM_BYTES = 32;

    private PeerIdentity() {}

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
