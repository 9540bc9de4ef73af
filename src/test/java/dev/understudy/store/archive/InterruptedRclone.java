package dev.understudy.store.archive;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Fails in one of its uploads, and leaves half of each file that it wrote, as storage without atomic uploads does. */
final class InterruptedRclone extends Rclone {
    private final Path storage;
    private int uploadsLeft;

    /** @param storage the directory behind the remote */
    InterruptedRclone(Path configuration, Path scratch, Path storage, int completedUploads) {
        super(configuration, scratch);
        this.storage = storage;
        this.uploadsLeft = completedUploads;
    }

    @Override
    byte[] run(List<String> words) throws IOException {
        Map<Path, List<Object>> before = versions();
        byte[] output = super.run(words);
        List<Path> written = versions().entrySet().stream().filter(file -> !file.getValue().equals(before.get(file.getKey()))).map(Map.Entry::getKey).toList();
        if (words.getFirst().startsWith("copy") && !written.isEmpty() && uploadsLeft-- == 0) {
            for (Path file : written) {
                Files.write(file, Arrays.copyOf(Files.readAllBytes(file), (int) Files.size(file) / 2));
            }
            throw new IOException("interrupted");
        }
        return output;
    }

    private Map<Path, List<Object>> versions() throws IOException {
        Map<Path, List<Object>> versions = new HashMap<>();
        try (Stream<Path> files = Files.list(storage)) {
            for (Path file : files.toList()) {
                versions.put(file, List.of(Files.getAttribute(file, "unix:ctime"), Files.size(file)));
            }
        }
        return versions;
    }
}
