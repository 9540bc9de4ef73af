package dev.understudy.net.group;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;

/**
 * One run of a member's process. It serves as the member's address in JGroups: the lower half tells the name, so that a view needs no directory
 * of names; the upper half is different for each run.
 *
 * @param high chance
 * @param low the beginning of the name's hash
 */
record Incarnation(long high, long low) {
    /** What stands for no run at all. */
    static final Incarnation NONE = new Incarnation(0, 0);

    /** A new run of the member with this name. */
    static Incarnation of(String name, SecureRandom random) {
        return new Incarnation(random.nextLong(), hash(name));
    }

    /** Whether this is a run of the member with this name. */
    boolean isOf(String name) {
        return low == hash(name);
    }

    private static long hash(String name) {
        try {
            return ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(name.getBytes(StandardCharsets.UTF_8))).getLong();
        } catch (NoSuchAlgorithmException impossible) {
            throw new AssertionError("this JVM does not support SHA-256", impossible);
        }
    }
}
