package dev.understudy.store.disk;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;

/** Allocates space behind the end of a file without changing its length, so that short appends succeed when the disk has filled up: fallocate(2). */
@SuppressWarnings("restricted")
public final class SpareSpace {
    private static final int O_WRONLY_CLOEXEC = 0x80001;
    private static final int FALLOC_FL_KEEP_SIZE = 1;
    private static final MethodHandle OPEN = link("open", FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.ADDRESS, ValueLayout.JAVA_INT));
    private static final MethodHandle ALLOCATE = link("fallocate",
            FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.JAVA_LONG, ValueLayout.JAVA_LONG));
    private static final MethodHandle CLOSE = link("close", FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));

    private SpareSpace() {}

    private static MethodHandle link(String name, FunctionDescriptor signature) {
        return Linker.nativeLinker().downcallHandle(Linker.nativeLinker().defaultLookup().findOrThrow(name), signature);
    }

    /** Returns false when the disk is full, or its file system cannot do it. The first call takes tens of milliseconds. */
    public static boolean reserve(Path file, long offset, long lengthBytes) {
        try (Arena arena = Arena.ofConfined()) {
            int descriptor = (int) OPEN.invokeExact(arena.allocateFrom(file.toString()), O_WRONLY_CLOEXEC);
            if (descriptor < 0) {
                return false;
            }
            boolean isAllocated = (int) ALLOCATE.invokeExact(descriptor, FALLOC_FL_KEEP_SIZE, offset, lengthBytes) == 0;
            return (int) CLOSE.invokeExact(descriptor) == 0 && isAllocated;
        } catch (Throwable impossible) {
            throw new AssertionError(impossible);
        }
    }
}
