package dev.understudy.cli;

import dev.understudy.cli.manual.BashCompletion;
import dev.understudy.cli.manual.Manual;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Writes the man pages of all programs and the bash completion; {@code make man} runs it in the root of the checkout. */
public final class ManPages {
    /** The programs that have a manual. */
    public static final List<String> PROGRAMS = List.of("ovs-appctl", "ovsdb-client", "ovsdb-server", "ovsdb-tool", "understudy",
            "understudy-witness");

    private ManPages() {
    }

    /** Writes the pages to the directory that is the only argument. */
    public static void main(String[] arguments) throws IOException {
        Path directory = Files.createDirectories(Path.of(arguments[0]));
        for (var page : pages().entrySet()) {
            Files.writeString(directory.resolve(page.getKey()), page.getValue());
        }
        Files.writeString(Path.of("appliance/package/completion/understudy"), BashCompletion.script());
    }

    /** All pages, each by the name of its file, such as {@code ovsdb-tool.1}. */
    public static SortedMap<String, String> pages() {
        SortedMap<String, String> pages = new TreeMap<>();
        for (String program : PROGRAMS) {
            pages.put(program + "." + Manual.of(program).chapter(), LocalManuals.page(program));
        }
        return pages;
    }
}
