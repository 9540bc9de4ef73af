package dev.understudy.net.socket;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;

/** The descriptors of two UNIX sockets that are connected to each other and do not block. They have no address, so nobody else can reach them. */
public record SocketPair(int one, int other) {
    private static final int AF_UNIX = 1;
    private static final int SOCK_STREAM = 1;
    private static final int SOCK_NONBLOCK = 0x800;
    private static final int SOCK_CLOEXEC = 0x80000;

    @SuppressWarnings("restricted")
    private static final MethodHandle SOCKETPAIR = Linker.nativeLinker().downcallHandle(Linker.nativeLinker().defaultLookup().findOrThrow("socketpair"),
            FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.ADDRESS));

    /** Makes them, by socketpair(2); the caller closes both. */
    public static SocketPair open() throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment descriptors = arena.allocate(ValueLayout.JAVA_INT, 2);
            if (call(descriptors) != 0) {
                throw new IOException("the system gives no more sockets");
            }
            return new SocketPair(descriptors.getAtIndex(ValueLayout.JAVA_INT, 0), descriptors.getAtIndex(ValueLayout.JAVA_INT, 1));
        }
    }

    private static int call(MemorySegment descriptors) {
        try {
            return (int) SOCKETPAIR.invokeExact(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0, descriptors);
        } catch (Throwable impossible) {
            throw new AssertionError(impossible);
        }
    }
}
