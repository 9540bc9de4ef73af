package dev.understudy.cli.instance;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Finds the TLS options on a server's command line, whose other options may be unknown. Accepts two words, single letters and abbreviations. */
public final class TlsArguments {
    private static final Map<String, String> LETTERS = Map.of("-p", "private-key", "-c", "certificate", "-C", "ca-cert");
    /** Each name, with its shortest abbreviation. */
    private static final Map<String, String> NAMES = Map.of("private-key", "pr", "certificate", "ce", "ca-cert", "ca", "bootstrap-ca-cert", "b",
            "peer-ca-cert", "pe", "ssl-protocols", "ssl-p", "ssl-ciphers", "ssl-ciphers", "ssl-ciphersuites", "ssl-ciphersu");

    private TlsArguments() {}

    /** The values by the options' full names, in the order of the command line. */
    public static Map<String, String> find(List<String> arguments) {
        Map<String, String> options = new LinkedHashMap<>();
        for (Iterator<String> words = arguments.stream().takeWhile(word -> !word.equals("--")).iterator(); words.hasNext();) {
            String word = words.next();
            boolean isLong = word.startsWith("--");
            int nameEnd = !isLong ? Math.min(2, word.length()) : word.contains("=") ? word.indexOf('=') : word.length();
            String name = isLong ? fullName(word.substring(2, nameEnd)) : LETTERS.get(word.substring(0, nameEnd));
            if (name != null && nameEnd < word.length()) {
                options.put(name, word.substring(isLong ? nameEnd + 1 : nameEnd));
            } else if (name != null && words.hasNext()) {
                options.put(name, words.next());
            }
        }
        return options;
    }

    private static String fullName(String given) {
        return NAMES.keySet().stream().filter(name -> name.startsWith(given) && given.startsWith(NAMES.get(name))).findFirst().orElse(null);
    }

    /** The options as {@code --NAME=VALUE}. */
    public static List<String> words(Map<String, String> options) {
        return options.entrySet().stream().map(option -> "--" + option.getKey() + "=" + option.getValue()).toList();
    }
}
