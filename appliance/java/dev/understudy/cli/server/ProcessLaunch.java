package dev.understudy.cli.server;

import java.io.OutputStream;
import java.io.PrintStream;
import java.util.Map;

/**
 * Keeps a server able to run its register program after an upgrade has replaced its Java runtime. By default the JDK starts programs through a helper in the
 * runtime, which refuses a JVM of another version. Plain fork would stop the server for a time that grows with its heap, so this selects vfork.
 */
final class ProcessLaunch {
    private ProcessLaunch() {}

    /** Call first of all. The JDK reads its property once, together with the environment, and then prints a deprecation warning. */
    static void avoidRuntimeHelper() {
        System.getProperties().putIfAbsent("jdk.lang.Process.launchMechanism", "VFORK");
        PrintStream errors = System.err;
        System.setErr(new PrintStream(OutputStream.nullOutputStream()));
        Map<String, String> _ = System.getenv();
        System.setErr(errors);
    }
}
