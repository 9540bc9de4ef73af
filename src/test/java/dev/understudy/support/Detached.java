package dev.understudy.support;

import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A program that has detached, and so is no child of the test. */
public record Detached(Path pidfile, long pid) {
    /** The one that a pidfile names now. */
    public static Detached of(Path pidfile) {
        try {
            return new Detached(pidfile, Long.parseLong(Files.readString(pidfile).strip()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits until it has ended in good order. The peer's programs remove their pidfile before they write their last output and give up their locks. */
    public void awaitEnd() {
        Path whileItRuns = Path.of("/proc/" + pid + "/cwd");
        Waiting.until("the end of the process of " + pidfile, () -> !Files.exists(pidfile) && !Files.exists(whileItRuns));
    }
}
