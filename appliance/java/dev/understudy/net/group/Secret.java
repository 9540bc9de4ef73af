package dev.understudy.net.group;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Set;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What all members know and nobody else. It never leaves the process; members prove that they know it. Any thread may use it. */
public final class Secret {
    private static final Logger LOG = LoggerFactory.getLogger("group");

    /** What is shorter can be guessed by somebody who saw one proof. */
    private static final int LENGTH_MIN_BYTES = 16;
    private static final int FILE_LIMIT_BYTES = 4096;
    private static final String ALGORITHM = "HmacSHA256";
    /** How long a proof is. */
    static final int PROOF_BYTES = 32;

    private final SecretKeySpec key;

    Secret(byte[] words) {
        key = new SecretKeySpec(words, ALGORITHM);
    }

    static Secret read(Path file) throws GroupException {
        return new Secret(words(file));
    }

    /** Reads a secret file. White space at its end is no part of the secret: editors add it. */
    public static byte[] words(Path file) throws GroupException {
        byte[] words;
        try {
            if (Files.size(file) > FILE_LIMIT_BYTES) {
                throw new GroupException("secret file " + file + " is longer than " + FILE_LIMIT_BYTES + " bytes");
            }
            words = Files.readAllBytes(file);
            warnWhenOthersRead(file);
        } catch (NoSuchFileException missing) {
            throw new GroupException("cannot read secret file " + file + ": No such file or directory");
        } catch (IOException problem) {
            throw new GroupException("cannot read secret file " + file + ": " + problem.getMessage());
        }
        int length = words.length;
        while (length > 0 && words[length - 1] <= ' ' && words[length - 1] >= 0) {
            length--;
        }
        if (length < LENGTH_MIN_BYTES) {
            throw new GroupException("secret file " + file + " holds " + length + " bytes, at least " + LENGTH_MIN_BYTES
                    + " are needed (openssl rand -hex 32 makes a good one)");
        }
        return Arrays.copyOf(words, length);
    }

    private static void warnWhenOthersRead(Path file) throws IOException {
        try {
            Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(file);
            if (permissions.contains(PosixFilePermission.OTHERS_READ) || permissions.contains(PosixFilePermission.OTHERS_WRITE)) {
                LOG.warn("secret file {} is open to every user of this host", file);
            }
        } catch (UnsupportedOperationException noPosix) {
            LOG.debug("permissions of {} are not known", file);
        }
    }

    /** Proves knowledge of the secret, for one purpose ({@code label}) and one TLS session ({@code binding}), and vouches for a text. */
    byte[] proof(String label, byte[] binding, byte[] text) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(key);
            mac.update(label.getBytes(java.nio.charset.StandardCharsets.US_ASCII));
            mac.update((byte) 0);
            mac.update(binding);
            mac.update(text);
            return mac.doFinal();
        } catch (GeneralSecurityException impossible) {
            throw new AssertionError("every JVM has " + ALGORITHM, impossible);
        }
    }
}
