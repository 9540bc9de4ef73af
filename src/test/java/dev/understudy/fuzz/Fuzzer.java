package dev.understudy.fuzz;

import com.sun.management.ThreadMXBean;
import dev.understudy.base.vlog.Vlog;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The entry points for src/test/bin/fuzz, and for Jazzer, which finds them by name. The targets' files go into the JVM's temporary directory. */
public final class Fuzzer {
    /** Buffers of a fixed size fit into this, and so does the work on the largest input. */
    private static final long ALLOCATION_LIMIT_BYTES = 64 << 20;
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private static FuzzTarget target;

    private Fuzzer() {}

    /** Lists the targets with their weights, or runs one on a file: {@code Fuzzer [TARGET FILE]}. */
    public static void main(String[] arguments) throws IOException {
        if (arguments.length == 0) {
            Stream.of(Parser.values()).forEach(parser -> System.out.println(parser.word() + " " + parser.weight));
            return;
        }
        open(arguments[0]);
        try {
            fuzzerTestOneInput(Files.readAllBytes(Path.of(arguments[1])));
        } finally {
            target.close();
        }
    }

    private static void open(String name) throws IOException {
        target = Parser.of(name).target(Files.createTempDirectory(name));
    }

    /** Opens a target, and adds its seeds to a corpus: {@code TARGET DIRECTORY}. */
    public static void fuzzerInitialize(String[] arguments) throws IOException {
        Vlog.system().set("off");
        open(arguments[0]);
        List<byte[]> seeds = target.seeds();
        for (int i = 0; i < seeds.size(); i++) {
            Files.write(Path.of(arguments[1], "seed-" + i), seeds.get(i));
        }
    }

    public static void fuzzerTestOneInput(byte[] input) throws IOException {
        // The first run may also load and instrument classes.
        if (allocatedBytes(input) > ALLOCATION_LIMIT_BYTES) {
            long bytes = allocatedBytes(input);
            FuzzTarget.check(bytes <= ALLOCATION_LIMIT_BYTES, input.length + " bytes of input need less than " + bytes + " bytes of memory");
        }
    }

    private static long allocatedBytes(byte[] input) throws IOException {
        long before = THREADS.getCurrentThreadAllocatedBytes();
        target.accepts(input);
        return THREADS.getCurrentThreadAllocatedBytes() - before;
    }
}
