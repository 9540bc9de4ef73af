package dev.understudy.net.group;

import static org.junit.jupiter.api.Assertions.fail;

import dev.understudy.support.pair.Waiting;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A {@link MemberProgram} that runs, perhaps in a network namespace. */
final class MemberProcess implements AutoCloseable {
    private static final int PATIENCE_S = 60;
    private static final Pattern MEMBER_REPORT = Pattern.compile("\\d+ (?:suspicion of )?([a-z]) ");

    private final Process process;
    private final PrintStream in;
    private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();
    private final List<String> seen = new ArrayList<>();
    private final Map<String, String> latestByMember = new HashMap<>();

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

    /**
     * Waits until each text is the latest report about its member, however old; returns the time of the last in nanoseconds.
     * Just after a link returns, a member can be suspected once more, so the number of reports varies.
     */
    long awaitState(String... texts) {
        List<String> wanted = List.of(texts);
        while (!lines.isEmpty() || !latestByMember.values().stream().map(MemberProcess::text).toList().containsAll(wanted)) {
            next(wanted);
        }
        return latestByMember.values().stream().filter(line -> wanted.contains(text(line))).mapToLong(MemberProcess::time).max().orElseThrow();
    }

    private String next(Collection<String> wanted) {
        String line;
        try {
            line = lines.poll(PATIENCE_S, TimeUnit.SECONDS);
        } catch (InterruptedException stopped) {
            throw new AssertionError(stopped);
        }
        if (line == null) {
            return fail("waited in vain for " + wanted + " after\n" + String.join("\n", seen));
        }
        seen.add(line);
        Matcher report = MEMBER_REPORT.matcher(line);
        if (report.lookingAt()) {
            latestByMember.put(report.group(1), line);
        }
        return line;
    }

    private static String text(String line) {
        return line.substring(line.indexOf(' ') + 1);
    }

    private static long time(String line) {
        return Long.parseLong(line.substring(0, line.indexOf(' ')));
    }

    /** Waits until these members miss one member, as far as this one knows. */
    void awaitAnswers(String subject, String answers) {
        Waiting.until(Duration.ofSeconds(PATIENCE_S), () -> {
            in.println("ask " + subject);
            String line;
            do {
                line = next(List.of(answers));
            } while (!line.contains(" answers ["));
            return line.endsWith(answers);
        }, () -> answers + " after\n" + String.join("\n", seen));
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
