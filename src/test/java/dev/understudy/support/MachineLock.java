package dev.understudy.support;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Test classes run in several JVMs at once. One that is tagged {@value #ALONE}, because its servers must meet deadlines, gets the machine to itself. */
public final class MachineLock implements BeforeAllCallback, AfterAllCallback {
    public static final String ALONE = "alone";

    private static final Path FILE = Path.of("target/tests.lock");
    /** Bytes of the file. A class holds the first while it waits for the second, so that later classes cannot overtake it. */
    private static final int QUEUE = 0;
    private static final int MACHINE = 1;

    private FileChannel channel;
    /** Nested classes run under the lock of the outermost. */
    private int depth;

    @Override
    public void beforeAll(ExtensionContext context) throws IOException {
        if (depth++ == 0) {
            channel = FileChannel.open(FILE, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
            try (FileLock _ = channel.lock(QUEUE, 1, false)) {
                channel.lock(MACHINE, 1, !context.getTags().contains(ALONE));
            }
        }
    }

    @Override
    public void afterAll(ExtensionContext context) throws IOException {
        if (--depth == 0) {
            channel.close();
        }
    }
}
