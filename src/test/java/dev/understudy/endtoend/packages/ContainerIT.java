package dev.understudy.endtoend.packages;

import dev.understudy.support.Program;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The image that the Containerfile makes of the package runs alone, and as the manifest for Kubernetes has it. */
class ContainerIT {
    private static final Duration LIMIT = Duration.ofMinutes(15);

    @TempDir
    Path directory;

    @Test
    void servesThroughWhatBefallsPods() {
        Path checkout = Path.of("").toAbsolutePath();
        Program.of(checkout.resolve("src/test/bin/container-image").toString(), directory.toString()).limit(LIMIT).output();
        Program.of("unshare", "--net", "--pid", "--fork", "--kill-child", "--mount-proc", "/usr/bin/python3", "src/test/python/pods.py", directory.toString())
                .in(checkout).limit(LIMIT).output();
    }
}
