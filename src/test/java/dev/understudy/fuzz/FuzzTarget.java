package dev.understudy.fuzz;

import java.io.IOException;
import java.util.List;

/** A parser under test. The documented exceptions of the parser are caught here, so any exception that escapes is a finding. */
public interface FuzzTarget {
    /** Valid inputs, from which the fuzzer starts. */
    List<byte[]> seeds() throws IOException;

    /** Returns whether the parser accepted the input. */
    boolean accepts(byte[] input) throws IOException;

    default void close() {}

    static void check(boolean holds, String expectation) {
        if (!holds) {
            throw new AssertionError("expected that " + expectation);
        }
    }
}
