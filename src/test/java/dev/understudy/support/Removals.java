package dev.understudy.support;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.util.ArrayList;
import java.util.List;

/** Finds the files that a crash at the wrong moment would leave missing. */
public final class Removals {
    private static final String END_MARK = "end-of-removals";

    private Removals() {}

    /** The names that disappear from a directory during an action, however briefly. */
    public static List<String> during(Path directory, Runnable action) throws IOException, InterruptedException {
        List<String> removed = new ArrayList<>();
        try (WatchService watch = directory.getFileSystem().newWatchService()) {
            directory.register(watch, StandardWatchEventKinds.ENTRY_DELETE);
            action.run();
            Files.delete(Files.createFile(directory.resolve(END_MARK)));
            while (!removed.remove(END_MARK)) {
                WatchKey key = watch.take();
                key.pollEvents().forEach(event -> removed.add(event.context().toString()));
                key.reset();
            }
        }
        return removed;
    }
}
