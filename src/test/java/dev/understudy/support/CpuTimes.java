package dev.understudy.support;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Locale;
import java.util.regex.Pattern;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Records the CPU time of each test class in seconds, with that of the processes that it has waited for. CPU time limits the gate. */
public final class CpuTimes implements BeforeAllCallback, AfterAllCallback {
    private static final Path FILE = Path.of("target/cpu-times.txt");
    private static final double TICKS_PER_SECOND = 100;
    /** In proc_pid_stat(5), after the name: utime, stime, cutime and cstime. */
    private static final int FIRST_FIELD = 11;
    private static final int FIELDS = 4;

    private long startTicks;

    @Override
    public void beforeAll(ExtensionContext context) throws IOException {
        if (context.getEnclosingTestClasses().isEmpty()) {
            startTicks = ticks();
        }
    }

    @Override
    public void afterAll(ExtensionContext context) throws IOException {
        if (context.getEnclosingTestClasses().isEmpty()) {
            String line = String.format(Locale.ROOT, "%7.1f %s%n", (ticks() - startTicks) / TICKS_PER_SECOND, context.getRequiredTestClass().getName());
            Files.writeString(FILE, line, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        }
    }

    private static long ticks() throws IOException {
        String stat = Files.readString(Path.of("/proc/self/stat"));
        return Pattern.compile(" ").splitAsStream(stat.substring(stat.lastIndexOf(')') + 2)).skip(FIRST_FIELD).limit(FIELDS).mapToLong(Long::parseLong).sum();
    }
}
