package dev.understudy.serve.configuration;

import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.SortedSet;
import java.util.StringTokenizer;
import java.util.TreeSet;

/**
 * Tables that a backup does not copy.
 *
 * @param names each {@code DATABASE:TABLE}, in the order in which they were given
 */
public record ExcludedTables(SequencedSet<String> names) {
    /** Every table is copied. */
    public static final ExcludedTables NONE = new ExcludedTables(Collections.unmodifiableSequencedSet(new LinkedHashSet<>()));

    /**
     * Reads {@code DATABASE:TABLE,...}; blanks separate as well as commas do.
     *
     * @throws AdministrationException naming the word that is not such a pair
     */
    public static ExcludedTables parse(String text) {
        SequencedSet<String> names = new LinkedHashSet<>();
        StringTokenizer words = new StringTokenizer(text, ", ");
        while (words.hasMoreTokens()) {
            String word = words.nextToken();
            int colon = word.indexOf(':');
            if (colon <= 0 || colon == word.length() - 1) {
                throw new AdministrationException("Can't parse excluded table: " + word);
            }
            names.add(word);
        }
        return new ExcludedTables(Collections.unmodifiableSequencedSet(names));
    }

    /** The names of the tables of one database. */
    public SortedSet<String> of(String database) {
        SortedSet<String> tables = new TreeSet<>();
        for (String name : names) {
            if (name.startsWith(database + ":")) {
                tables.add(name.substring(database.length() + 1));
            }
        }
        return tables;
    }

    /** The text that {@link #parse} reads. */
    @Override
    public String toString() {
        return String.join(",", names);
    }
}
