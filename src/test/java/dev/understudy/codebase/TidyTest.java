package dev.understudy.codebase;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Files stay short, packages explain themselves, and nothing is left half said. */
class TidyTest {
    /** A file is split when its work has become two jobs, at whatever length; one that grows past this has to be looked at. */
    private static final int FILE_LENGTH_LIMIT_LINES = 700;

    /** A line that a reader sees whole in a review. */
    private static final int LINE_LENGTH_LIMIT_CHARACTERS = 160;

    /** A package's essay is shorter than this only when it says nothing. */
    private static final int ESSAY_LENGTH_MIN_CHARACTERS = 200;

    /** Words that mark work left undone, and paths that exist on one machine only. Spelled so as not to match themselves. */
    private static final Pattern BANNED = Pattern.compile(
            "\\b(T[O]DO|FI[X]ME|X[X]X|HA[C]K)\\b|(?<![\\w.~})])/(wor[k]|roo[t]|hom[e])/");

    @Test
    void filesAreShort() {
        List<String> offences = new ArrayList<>();
        for (Path file : Repository.files(".java")) {
            offences.addAll(lengthOffences(file.toString(), Repository.text(file)));
        }
        assertEquals(List.of(), offences);
    }

    @Test
    void aLongFileIsCaught() {
        String text = "x\n".repeat(FILE_LENGTH_LIMIT_LINES + 1);
        assertEquals(List.of("Long.java has 701 lines, limit 700: which two jobs does it do?"), lengthOffences("Long.java", text));
    }

    @Test
    void everyPackageHasAnEssay() throws java.io.IOException {
        TreeSet<String> offences = new TreeSet<>();
        try (Stream<Path> sources = Files.walk(Repository.MAIN_SOURCES)) {
            for (Path source : sources.filter(file -> file.toString().endsWith(".java")).toList()) {
                Path essay = source.resolveSibling("package-info.java");
                String text = Files.exists(essay) ? Files.readString(essay) : "";
                int length = text.indexOf("*/") - text.indexOf("/**");
                if (length < ESSAY_LENGTH_MIN_CHARACTERS) {
                    offences.add(Repository.ROOT.relativize(essay) + " says too little: what the package promises, its "
                            + "invariants, what it must not know");
                }
            }
        }
        assertEquals(new TreeSet<>(), offences);
    }

    @Test
    void nothingIsLeftHalfSaid() {
        List<String> offences = new ArrayList<>();
        for (Path file : Repository.files()) {
            String name = file.toString();
            if (Stream.of(".db", ".jar", ".tgz", ".png").noneMatch(name::endsWith) && !name.equals("LICENSE")) {
                offences.addAll(wordOffences(name, Repository.text(file)));
            }
        }
        assertEquals(List.of(), offences);
    }

    @Test
    void bannedWordsAreCaught() {
        assertEquals(List.of("Some.java:2: TO" + "DO"), wordOffences("Some.java", "fine\n// TO" + "DO later\n"));
        assertEquals(List.of("some.md:1: /roo" + "t/"), wordOffences("some.md", "see /roo" + "t/notes\n"));
        assertEquals(List.of(), wordOffences("some.md", "The ${directory}/wor" + "k/ is fine, ~/hom" + "e/ too.\n"));
    }

    private static List<String> lengthOffences(String name, String text) {
        List<String> offences = new ArrayList<>();
        List<String> lines = text.lines().toList();
        if (lines.size() > FILE_LENGTH_LIMIT_LINES) {
            offences.add("%s has %d lines, limit %d: which two jobs does it do?".formatted(name, lines.size(), FILE_LENGTH_LIMIT_LINES));
        }
        for (int i = 0; i < lines.size(); i++) {
            if (lines.get(i).length() > LINE_LENGTH_LIMIT_CHARACTERS) {
                offences.add("%s:%d is %d characters wide".formatted(name, i + 1, lines.get(i).length()));
            }
        }
        return offences;
    }

    private static List<String> wordOffences(String name, String text) {
        List<String> offences = new ArrayList<>();
        List<String> lines = text.lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            Matcher matcher = BANNED.matcher(lines.get(i));
            while (matcher.find()) {
                offences.add("%s:%d: %s".formatted(name, i + 1, matcher.group()));
            }
        }
        return offences;
    }
}
