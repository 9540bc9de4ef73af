package dev.understudy.support;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import org.junit.jupiter.api.extension.Extension;

/**
 * Gives each test JVM, with the programs that it starts, an equal share of the CPU. Linux divides CPU time among sessions (see "autogroup" in sched(7)).
 * In a common session, one test's busy threads or detached servers would make the servers of all other tests miss their heartbeats.
 */
public final class OwnSession implements Extension {
    static {
        if (setsid() > 0) {
            // The terminal's signals do not reach the new session. Maven ends this JVM, which has to end its programs.
            Runtime.getRuntime().addShutdownHook(new Thread(() -> ProcessHandle.current().descendants().forEach(ProcessHandle::destroy)));
        }
    }

    @SuppressWarnings("restricted")
    private static int setsid() {
        Linker linker = Linker.nativeLinker();
        try {
            return (int) linker.downcallHandle(linker.defaultLookup().findOrThrow("setsid"), FunctionDescriptor.of(ValueLayout.JAVA_INT)).invokeExact();
        } catch (Throwable e) {
            throw new IllegalStateException("cannot call setsid", e);
        }
    }
}
