package dev.understudy.store.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;

/**
 * Which file of the disk a name led to once. The file has to be kept open, or another may take its identity.
 *
 * @param key null when nobody knows
 */
public record FileIdentity(Path path, Object key) {
    public static FileIdentity of(Path path) {
        try {
            return new FileIdentity(path, Files.readAttributes(path, BasicFileAttributes.class).fileKey());
        } catch (IOException missing) {
            return new FileIdentity(path, null);
        }
    }

    /** Whether the name still leads to it. Any thread that may wait for the disk. */
    public boolean isInPlace() {
        return key == null || equals(of(path));
    }
}
