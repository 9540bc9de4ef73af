package dev.understudy.endtoend.pacemaker;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;

/** Doing something in another network namespace: the sockets that a thread opens, and the threads and processes that it starts, are where the thread is. */
@SuppressWarnings("restricted")
public final class NetworkNamespace {
    /** From the kernel's include/uapi/linux/sched.h. */
    private static final int CLONE_NEWNET = 0x40000000;
    private static final int READ_ONLY = 0;
    private static final String OWN = "/proc/thread-self/ns/net";
    private static final Linker C = Linker.nativeLinker();
    private static final MethodHandle OPEN = function("open", FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.ADDRESS, ValueLayout.JAVA_INT),
            Linker.Option.firstVariadicArg(2));
    private static final MethodHandle SETNS = function("setns", FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));
    private static final MethodHandle CLOSE = function("close", FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));

    private NetworkNamespace() {
    }

    /** What is done there. */
    public interface Step<T> {
        T run() throws IOException;
    }

    /** Runs the step with this thread in the namespace of this name, and returns to where the thread was. */
    static <T> T in(String name, Step<T> step) throws IOException {
        int home = open(OWN);
        try {
            int there = open("/run/netns/" + name);
            try {
                enter(there, name);
            } finally {
                call(CLOSE, there);
            }
            try {
                return step.run();
            } finally {
                enter(home, "where the thread was");
            }
        } finally {
            call(CLOSE, home);
        }
    }

    private static MethodHandle function(String name, FunctionDescriptor type, Linker.Option... options) {
        return C.downcallHandle(C.defaultLookup().findOrThrow(name), type, options);
    }

    private static int open(String path) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            int descriptor = call(OPEN, arena.allocateFrom(path), READ_ONLY);
            if (descriptor < 0) {
                throw new IOException("cannot open " + path);
            }
            return descriptor;
        }
    }

    private static void enter(int descriptor, String name) throws IOException {
        if (call(SETNS, descriptor, CLONE_NEWNET) != 0) {
            throw new IOException("cannot enter the network namespace " + name);
        }
    }

    private static int call(MethodHandle function, Object... arguments) {
        try {
            return (int) function.invokeWithArguments(arguments);
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }
}
