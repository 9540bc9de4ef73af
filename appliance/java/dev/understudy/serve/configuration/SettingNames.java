package dev.understudy.serve.configuration;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Tells a misplaced or misspelled setting from a member that was never meant for the server. */
final class SettingNames {
    private static final List<String> OF_FILE = List.of("remotes", "databases", ConfigurationReader.EXTENSIONS);
    private static final List<String> OF_PAIR = List.of("commit-policy", "maximum-lag", "pair-model", "replica");
    private static final List<String> OF_DATABASE = List.of("service-model", "source", "backup", "exclude-tables");
    /** A name may have one wrong letter for this many letters. */
    private static final int LETTERS_PER_TYPO = 5;

    private final List<String> options;

    /** @param options the names of command-line options that an operator may take for members */
    SettingNames(List<String> options) {
        this.options = options;
    }

    /** Says where the setting belongs that a member resembles; null if it resembles none. */
    String advice(String member) {
        String meant = Stream.of(OF_FILE, OF_PAIR, OF_DATABASE, RemoteOptionsReader.CONNECTION_OPTIONS, options).flatMap(Collection::stream)
                .filter(name -> resembles(letters(member), letters(name))).findFirst().orElse(null);
        if (meant == null) {
            return null;
        } else if (OF_FILE.contains(meant)) {
            return "the name is spelled \"" + meant + "\"";
        } else if (OF_PAIR.contains(meant)) {
            return "write \"understudy\": {\"databases\": {FILE: {\"" + meant + "\": ...}}}";
        } else if (OF_DATABASE.contains(meant)) {
            return "\"" + meant + "\" belongs in an entry of \"databases\"";
        }
        return options.contains(meant) ? "--" + meant + " is an option for the command line or the instance's file"
                : "\"" + meant + "\" belongs in the options of a remote";
    }

    /** Whether a member resembles one that only Understudy knows. */
    static boolean isOfPair(String member) {
        return OF_PAIR.stream().anyMatch(name -> resembles(letters(member), letters(name)));
    }

    private static String letters(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[-_ ]", "");
    }

    private static boolean resembles(String word, String name) {
        int typos = name.length() / LETTERS_PER_TYPO;
        return Math.abs(word.length() - name.length()) <= typos && distance(word, name) <= typos;
    }

    /** Levenshtein's distance. */
    private static int distance(String a, String b) {
        int[] row = IntStream.rangeClosed(0, b.length()).toArray();
        for (int i = 0; i < a.length(); i++) {
            int diagonal = row[0]++;
            for (int j = 1; j <= b.length(); j++) {
                int replaced = diagonal + (a.charAt(i) == b.charAt(j - 1) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(replaced, Math.min(row[j], row[j - 1]) + 1);
            }
        }
        return row[b.length()];
    }
}
