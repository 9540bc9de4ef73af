package dev.understudy.endtoend;

import dev.understudy.support.ServerProcess;
import dev.understudy.support.pair.Servers;
import dev.understudy.support.pair.Waiting;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Values for the tests that fill a heap, and the check that they do. */
final class FullHeaps {
    private static final int PACKED_TEXTS = 8;
    private static final int PACKED_TEXT_CHARS = 120;
    private static final int NEARLY_FULL_PERCENT = 93;

    private FullHeaps() {}

    /** A set of strings as JSON. A row packs nearly a kilobyte of them, and keeps the remaining characters as one object. */
    static String texts(String name, int chars) {
        return IntStream.rangeClosed(0, PACKED_TEXTS)
                .mapToObj(i -> text(name + "-" + i, i < PACKED_TEXTS ? PACKED_TEXT_CHARS : chars - PACKED_TEXTS * PACKED_TEXT_CHARS))
                .collect(Collectors.joining(",", "[\"set\",[", "]]"));
    }

    /** A string as JSON. */
    static String text(String name, int chars) {
        return "\"" + name + ".".repeat(chars - name.length()) + "\"";
    }

    static void awaitNearlyFull(ServerProcess server) {
        Waiting.until(Duration.ofMinutes(1), () -> 100 * kilobytes(server, "data") > NEARLY_FULL_PERCENT * kilobytes(server, "data-limit"),
                () -> "the data does not fill the heap: " + Servers.control(server, "memory/show"));
    }

    private static long kilobytes(ServerProcess server, String use) {
        Matcher figure = Pattern.compile("\\b" + use + "-kB:(\\d+)").matcher(Servers.control(server, "memory/show"));
        return figure.find() ? Long.parseLong(figure.group(1)) : 0;
    }
}
