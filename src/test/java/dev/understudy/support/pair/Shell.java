package dev.understudy.support.pair;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Running a program to its end. */
public final class Shell {
    private static final long LIMIT_SECONDS = 60;

    private Shell() {
    }

    /** Returns what the program printed on either stream; fails, with that, if its exit status is not 0. */
    public static String run(String... command) throws IOException {
        return run(List.of(command));
    }

    /** The same. */
    public static String run(List<String> command) throws IOException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true)
                .redirectInput(ProcessBuilder.Redirect.from(new java.io.File("/dev/null"))).start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        try {
            if (!process.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly();
                throw new IOException("does not end: " + String.join(" ", command));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
        if (process.exitValue() != 0) {
            throw new IOException(String.join(" ", command) + ": status " + process.exitValue() + ": " + said.strip());
        }
        return said;
    }
}
