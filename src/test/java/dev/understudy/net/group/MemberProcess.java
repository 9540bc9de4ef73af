package dev.understudy.net.group;

import static org.junit.jupiter.api.Assertions.fail;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A {@link MemberProgram} that runs, perhaps in a network namespace. */
final class MemberProcess implements AutoCloseable {
    private static final int PATIENCE_S = 60;

    private final Process process;
    private final PrintStream in;
    private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();
    private final List<String> seen = new ArrayList<>();

    private MemberProcess(Process process) {
        this.process = process;
        this.in = new PrintStream(process.getOutputStream(), true, StandardCharsets.UTF_8);
        Thread.ofVirtual().start(() -> {
            try (BufferedReader out = new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
                for (String line = out.readLine(); line != null; line = out.readLine()) {
                    lines.add(line);
                }
            } catch (IOException gone) {
                lines.add("0 gone");
            }
        });
    }

    /** @param before what the command line begins with, such as {@code ip netns exec X} */
    static MemberProcess start(Lab lab, String name, String... before) throws IOException {
        List<String> command = new ArrayList<>(List.of(before));
        command.addAll(List.of(ProcessHandle.current().info().command().orElseThrow(), "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1",
                "-cp", System.getProperty("java.class.path"), MemberProgram.class.getName(), name, lab.list, lab.secret.toString()));
        return new MemberProcess(new ProcessBuilder(command).redirectErrorStream(true).start());
    }

    /** Waits until each text has ended a line since the last call, in any order; returns the time of the last in nanoseconds. */
    long await(String... texts) {
        Set<String> missing = new HashSet<>(List.of(texts));
        long time = 0;
        try {
            while (!missing.isEmpty()) {
                String line = lines.poll(PATIENCE_S, TimeUnit.SECONDS);
                if (line == null) {
                    return fail("waited in vain for " + missing + " after\n" + String.join("\n", seen));
                }
                seen.add(line);
                if (missing.remove(line.substring(line.indexOf(' ') + 1))) {
                    time = Long.parseLong(line.substring(0, line.indexOf(' ')));
                }
            }
        } catch (InterruptedException stopped) {
            throw new AssertionError(stopped);
        }
        return time;
    }

    void say(String text) {
        in.println(text);
    }

    /** Sends a signal; returns the time. */
    long signal(String name) throws IOException, InterruptedException {
        long now = System.nanoTime();
        new ProcessBuilder("kill", "-" + name, Long.toString(process.pid())).inheritIO().start().waitFor();
        return now;
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
