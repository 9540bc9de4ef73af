package dev.understudy.store.record;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** The hash that guards each record. */
public final class Sha1 {
    static final int LENGTH_BYTES = 20;

    private Sha1() {}

    public static MessageDigest digest() {
        try {
            return MessageDigest.getInstance("SHA-1");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this JVM does not support SHA-1", e);
        }
    }
}
