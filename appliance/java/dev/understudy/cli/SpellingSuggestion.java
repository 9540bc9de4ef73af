package dev.understudy.cli;

import java.util.Comparator;
import java.util.stream.Stream;

/** Guesses what somebody meant who mistyped a word. */
public final class SpellingSuggestion {
    /** So many letters of a word may lead to one mistake. */
    private static final int LETTERS_A_MISTAKE = 3;

    private SpellingSuggestion() {
    }

    /** A line that offers the word that is most like the one given, behind the end of another line; empty when none is like it. */
    public static String hint(String given, Stream<String> words) {
        return words.distinct().filter(word -> mistakes(given, word) <= Math.max(1, given.length() / LETTERS_A_MISTAKE))
                .min(Comparator.comparingInt(word -> mistakes(given, word))).map(word -> "\ndid you mean '" + word + "'?").orElse("");
    }

    /** How many letters are too many, missing, wrong, or exchanged with their neighbours. */
    static int mistakes(String given, String word) {
        int[][] counts = new int[given.length() + 1][word.length() + 1];
        for (int i = 0; i <= given.length(); i++) {
            for (int j = 0; j <= word.length(); j++) {
                if (i == 0 || j == 0) {
                    counts[i][j] = i + j;
                    continue;
                }
                boolean isSame = given.charAt(i - 1) == word.charAt(j - 1);
                counts[i][j] = Math.min(counts[i - 1][j - 1] + (isSame ? 0 : 1), 1 + Math.min(counts[i - 1][j], counts[i][j - 1]));
                if (i > 1 && j > 1 && given.charAt(i - 1) == word.charAt(j - 2) && given.charAt(i - 2) == word.charAt(j - 1)) {
                    counts[i][j] = Math.min(counts[i][j], counts[i - 2][j - 2] + 1);
                }
            }
        }
        return counts[given.length()][word.length()];
    }
}
