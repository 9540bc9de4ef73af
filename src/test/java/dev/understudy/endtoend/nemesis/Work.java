package dev.understudy.endtoend.nemesis;

import java.io.IOException;

/** A task that may fail with an I/O error. */
interface Work {
    void run() throws IOException;
}
