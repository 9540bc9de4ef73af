package dev.understudy.cli.site;

import dev.understudy.store.disk.IoErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;

/** Moves files that an instance must no longer use into a directory beside them, where they stay until an operator deletes them. */
final class SetAside {
    private SetAside() {}

    static Path directory(Surroundings surroundings, String instance, long nowMs) {
        return surroundings.directories().instancesData().resolve(instance + ".former-" + nowMs);
    }

    /** Skips files that do not exist. */
    static void move(Path directory, List<Path> files) {
        for (Path file : files.stream().filter(each -> Files.exists(each, LinkOption.NOFOLLOW_LINKS)).toList()) {
            try {
                Files.move(file, Files.createDirectories(directory).resolve(file.getFileName()));
            } catch (IOException e) {
                throw IoErrors.of(file + ": cannot move it to " + directory, e);
            }
        }
    }
}
