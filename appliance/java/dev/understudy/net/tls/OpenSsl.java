package dev.understudy.net.tls;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The functions of the system's OpenSSL 3. All that are used take at most five integers or pointers, which x86-64 and AArch64 pass in registers. So one
 * method handle calls them all; a handle for each signature would cost more CPU time than the handshake. Thread-safe.
 */
final class OpenSsl {
    private static final String LIBRARY = "libssl.so.3";
    /** Without this the library frees its state at exit, while other threads may still use it. */
    private static final long INIT_NO_ATEXIT = 0x80000;

    private final SymbolLookup library;
    private final MethodHandle caller;
    private final Map<String, MemorySegment> functions = new ConcurrentHashMap<>();

    @SuppressWarnings("restricted")
    private OpenSsl(SymbolLookup library) {
        this.library = library;
        ValueLayout word = ValueLayout.JAVA_LONG;
        this.caller = Linker.nativeLinker().downcallHandle(FunctionDescriptor.of(word, word, word, word, word, word));
    }

    /** Null when the system has no such library, or it does not initialize. */
    @SuppressWarnings("restricted")
    static OpenSsl load() {
        SymbolLookup library;
        try {
            library = SymbolLookup.libraryLookup(LIBRARY, Arena.global());
        } catch (IllegalArgumentException missing) {
            return null;
        }
        OpenSsl openssl = new OpenSsl(library);
        return openssl.callInt("OPENSSL_init_ssl", INIT_NO_ATEXIT, 0) == 1 ? openssl : null;
    }

    /** Calls a function that returns a pointer, a {@code long} or nothing. */
    long call(String name, long... arguments) {
        MemorySegment function = functions.get(name);
        if (function == null) {
            function = library.findOrThrow(name);
            functions.put(name, function);
        }
        try {
            return (long) caller.invokeExact(function, word(arguments, 0), word(arguments, 1), word(arguments, 2), word(arguments, 3), word(arguments, 4));
        } catch (RuntimeException | Error unchecked) {
            throw unchecked;
        } catch (Throwable impossible) {
            throw new IllegalStateException(name, impossible);
        }
    }

    /** Calls a function that returns an {@code int}, and so leaves the upper half of the register undefined. */
    int callInt(String name, long... arguments) {
        return (int) call(name, arguments);
    }

    private static long word(long[] arguments, int index) {
        return index < arguments.length ? arguments[index] : 0;
    }
}
