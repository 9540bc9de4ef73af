package dev.understudy.bench;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalDouble;
import java.util.regex.Pattern;
import java.util.stream.DoubleStream;

/** Has the JVMs of servers log their pauses in a directory. */
record JvmPauses(Path directory) {
    private static final Pattern PAUSE = Pattern.compile("Total: (\\d+) ns");

    ServerKind logging(ServerKind kind) {
        return new ServerKind(kind.name(), kind.program(), kind.jvmOptions() + " -Xlog:safepoint:file=" + directory.resolve("pauses-%p.log"));
    }

    /** Forgets the pauses so far. The JVMs append to their logs. */
    void forget() throws IOException {
        try (DirectoryStream<Path> logs = Files.newDirectoryStream(directory, "pauses-*")) {
            for (Path log : logs) {
                Files.writeString(log, "");
            }
        }
    }

    /** The longest time for which a JVM has stopped all its threads. Empty for Open vSwitch. */
    OptionalDouble longestMs() throws IOException {
        DoubleStream.Builder pauses = DoubleStream.builder();
        try (DirectoryStream<Path> logs = Files.newDirectoryStream(directory, "pauses-*")) {
            for (Path log : logs) {
                PAUSE.matcher(Files.readString(log)).results().forEach(pause -> pauses.add(Long.parseLong(pause.group(1)) / 1e6));
            }
        }
        return pauses.build().max();
    }
}
