package dev.understudy.cli.instance;

import dev.understudy.cli.FatalException;
import dev.understudy.net.socket.Remote;
import dev.understudy.store.disk.IoErrors;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Parses an instance file as people save it: with a byte order mark, Windows line ends, quoted values and trailing comments. */
final class InstanceFile {
    /** An option and a value with blanks between them, as on a command line. */
    private static final Pattern TWO_WORDS = Pattern.compile("(--[^ \t=]*|-[^ \t=])[ \t]+(.*)", Pattern.DOTALL);
    private static final Pattern COMMENT = Pattern.compile("[ \t]+#.*", Pattern.DOTALL);
    /** An option without its dashes or with typographic ones, or a remote alone. A database that is missing may have a blank in its name. */
    private static final Pattern DASHLESS = Pattern.compile("(?!relay:|[^=]*\\.db$)(\\p{Pd}.*|[A-Za-z][\\w-]*([=:].*|[ \t].*)?)", Pattern.DOTALL);

    private InstanceFile() {}

    /** The options and databases in the file, each as one word. */
    static List<String> read(Path file) {
        String[] lines;
        try {
            lines = new String(Files.readAllBytes(file), StandardCharsets.UTF_8).replaceFirst("^\ufeff", "").split("\r?\n|\r\\z");
        } catch (IOException e) {
            throw new FatalException(file + ": " + IoErrors.reason(e));
        }
        if (Stream.of(lines).allMatch(String::isBlank)) {
            // An interrupted write leaves such a file. A server of a pair would start without its partner.
            throw new FatalException(file + " is empty; restore it or, for a standalone server with the default database and socket, add a comment line");
        }
        return parse(file, List.of(lines));
    }

    /** The same for lines that may not have been written yet. */
    static List<String> parse(Path file, List<String> lines) {
        boolean isWitness = lines.stream().anyMatch(line -> COMMENT.matcher(line).replaceFirst("").strip().equals(Instance.WITNESS));
        List<String> words = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++) {
            try {
                words.add(word(lines.get(i), isWitness));
            } catch (IllegalArgumentException e) {
                throw new FatalException(file + ", line " + (i + 1) + ": " + e.getMessage());
            }
        }
        words.removeIf(String::isEmpty);
        return words;
    }

    private static String word(String text, boolean isWitness) {
        if (text.contains("\r")) {
            throw new IllegalArgumentException("the line contains a carriage return; save the file with Unix line endings");
        } else if (text.contains("\0")) {
            throw new IllegalArgumentException("the line contains a null character; save the file as UTF-8");
        }
        String line = text.strip();
        if (line.isEmpty() || line.startsWith("#")) {
            return "";
        } else if (line.startsWith("-")) {
            return option(line);
        }
        // A file name may contain what looks like a comment.
        return Files.exists(Path.of(line)) ? line : operand(value(line), isWitness);
    }

    private static String operand(String word, boolean isWitness) {
        // A witness creates its directory.
        boolean isPossible = word.equals(Instance.WITNESS) || word.equals(Instance.MEMBER) || isWitness && word.matches("\\w+") || Files.exists(Path.of(word));
        if (!isPossible && DASHLESS.matcher(word).matches()) {
            throw new IllegalArgumentException("'" + word + "' is neither an option nor a file; " + (Remote.looksLikeRemote(word) || word.startsWith("db:")
                    ? "write --remote=" + word : "an option begins with two hyphens (--), and a JVM option with -J"));
        }
        return word;
    }

    private static String option(String line) {
        Matcher words = TWO_WORDS.matcher(line);
        if (words.matches()) {
            String name = words.group(1);
            return words.group(2).startsWith("#") ? name : name + (name.startsWith("--") ? "=" : "") + value(words.group(2));
        }
        int valueStart = line.indexOf('=') + 1;
        return line.substring(0, valueStart) + value(line.substring(valueStart));
    }

    /** Removes the quotes around a value and the comment after it. */
    private static String value(String text) {
        if (!text.startsWith("\"") && !text.startsWith("'")) {
            return COMMENT.matcher(text).replaceFirst("");
        }
        int end = text.indexOf(text.charAt(0), 1);
        if (end < 0) {
            throw new IllegalArgumentException("the quotation mark " + text.charAt(0) + " is not closed");
        }
        String rest = text.substring(end + 1).strip();
        if (!rest.isEmpty() && !rest.startsWith("#")) {
            throw new IllegalArgumentException("'" + rest + "' follows the closing quotation mark"
                    + (rest.startsWith("-") ? "; put each option on its own line" : ""));
        }
        return text.substring(1, end);
    }
}
