package dev.understudy.bench;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.util.concurrent.TimeUnit;

/** Reads the CPU clock of another process. The totals in /proc have a resolution of only 10 ms. */
final class CpuClock {
    private static final MethodHandle FIND_CLOCK = link("clock_getcpuclockid");
    private static final MethodHandle READ_CLOCK = link("clock_gettime");

    private CpuClock() {}

    @SuppressWarnings("restricted")
    private static MethodHandle link(String name) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(linker.defaultLookup().findOrThrow(name),
                FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.ADDRESS));
    }

    static long nanos(long pid) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment clock = arena.allocate(ValueLayout.JAVA_INT);
            MemorySegment time = arena.allocate(ValueLayout.JAVA_LONG, 2);
            if (!succeeds(FIND_CLOCK, Math.toIntExact(pid), clock) || !succeeds(READ_CLOCK, clock.get(ValueLayout.JAVA_INT, 0), time)) {
                throw new IOException("process " + pid + " has ended");
            }
            return TimeUnit.SECONDS.toNanos(time.getAtIndex(ValueLayout.JAVA_LONG, 0)) + time.getAtIndex(ValueLayout.JAVA_LONG, 1);
        }
    }

    private static boolean succeeds(MethodHandle function, int subject, MemorySegment result) {
        try {
            return (int) function.invokeExact(subject, result) == 0;
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }
}
