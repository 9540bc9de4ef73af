package dev.understudy.bench;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * What Linux says of a process, in /proc.
 *
 * @param pid the process id
 */
record ProcessFigures(long pid) {
    /** Linux counts processor time for user space in hundredths of a second on every platform we run on. */
    private static final double MICROS_PER_TICK = 10_000;
    private static final int USER_TIME_FIELD = 14;
    private static final int SYSTEM_TIME_FIELD = 15;
    private static final int CHILDREN_USER_TIME_FIELD = 16;
    private static final int CHILDREN_SYSTEM_TIME_FIELD = 17;
    private static final double KIB_PER_MIB = 1024;

    /** Processor time that all threads of the process have used since it began, in microseconds, to 10,000 microseconds. */
    double cpuMicros() throws IOException {
        return micros(USER_TIME_FIELD, SYSTEM_TIME_FIELD);
    }

    /** The same for the children that have ended. */
    double childrenCpuMicros() throws IOException {
        return micros(CHILDREN_USER_TIME_FIELD, CHILDREN_SYSTEM_TIME_FIELD);
    }

    /** The exact CPU time, including that of threads that have ended. A JVM's compilers are left out, because they rest once it is warm. */
    long workNanos() throws IOException {
        long compilerNanos = 0;
        try (DirectoryStream<Path> threads = Files.newDirectoryStream(Path.of("/proc/" + pid + "/task"))) {
            for (Path thread : threads) {
                try {
                    if (Files.readString(thread.resolve("comm")).contains("CompilerThre")) {
                        compilerNanos += Long.parseLong(Files.readString(thread.resolve("schedstat")).split(" ")[0]);
                    }
                } catch (IOException e) {
                    // The thread has just ended.
                }
            }
        }
        return CpuClock.nanos(pid) - compilerNanos;
    }

    private double micros(int userField, int systemField) throws IOException {
        String stat = Files.readString(Path.of("/proc/" + pid + "/stat"));
        // The second field is the program's name in parentheses, and may hold spaces.
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
        return (Long.parseLong(fields[userField - 3]) + Long.parseLong(fields[systemField - 3])) * MICROS_PER_TICK;
    }

    /** Resident memory now, in MiB. */
    double residentMib() throws IOException {
        return status("VmRSS:");
    }

    /** The most resident memory since the start or {@link #forgetPeak()}, in MiB. */
    double peakMib() throws IOException {
        return status("VmHWM:");
    }

    void forgetPeak() throws IOException {
        Files.writeString(Path.of("/proc/" + pid + "/clear_refs"), "5");
    }

    private double status(String name) throws IOException {
        for (String line : Files.readAllLines(Path.of("/proc/" + pid + "/status"))) {
            if (line.startsWith(name)) {
                return Long.parseLong(line.substring(name.length()).replace("kB", "").strip()) / KIB_PER_MIB;
            }
        }
        throw new IOException("/proc/" + pid + "/status has no " + name);
    }
}
