package dev.understudy.cli;

import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.slf4j.LoggerFactory;

/**
 * What the kernel calls this process, in {@code /proc/PID/comm}: ovs-ctl and ovn-ctl consider a daemon running only if it has the name of its
 * program. The launchers start the JVM through a link with the standard name. This class covers the rest: an instance, a renamed program, and a JVM
 * without such a link.
 */
public final class ProcessName {
    private ProcessName() {
    }

    /** Sets the name; the kernel keeps its first 15 bytes. */
    public static void set(String program) {
        try (FileOutputStream out = new FileOutputStream("/proc/self/comm")) {
            out.write(program.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            LoggerFactory.getLogger("daemon_unix").debug("cannot set the name of the process: {}", e.getMessage());
        }
    }
}
