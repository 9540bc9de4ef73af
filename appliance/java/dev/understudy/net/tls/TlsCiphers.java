package dev.understudy.net.tls;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Cipher suites by the names of OpenSSL, as {@code --ssl-ciphers} takes them (openssl-ciphers(1)): suites and groups separated by colons,
 * spaces or commas; groups joined by {@code +}; {@code !} removes for good, {@code -} removes, {@code +} moves to the end. Suites that this
 * runtime does not have are no part of any group. {@code @STRENGTH} sorts, and {@link SecurityLevel} reads {@code @SECLEVEL}.
 */
final class TlsCiphers {

    /** A keyword only at the start of the string. */
    private static final String DEFAULT = "DEFAULT";

    /** Keywords that stand for the whole string when they begin it (RFC 6460). */
    private static final Map<String, String> SUITE_B = Map.of(
            "SUITEB128", "ECDHE-ECDSA-AES128-GCM-SHA256:ECDHE-ECDSA-AES256-GCM-SHA384",
            "SUITEB128ONLY", "ECDHE-ECDSA-AES128-GCM-SHA256",
            "SUITEB128C2", "ECDHE-ECDSA-AES256-GCM-SHA384",
            "SUITEB192", "ECDHE-ECDSA-AES256-GCM-SHA384");

    private static final Logger LOG = LoggerFactory.getLogger("stream_ssl");

    /** A suite of TLS 1.2 as both sides name it, with the words that its groups are made of. */
    private record Suite(String opensslName, String standardName, Set<String> words, int strengthBits) {
    }

    private TlsCiphers() {
    }

    /** The suites of both TLS versions that the settings allow, best first. As in Open vSwitch, an option that selects none is logged and ignored. */
    static List<String> select(TlsSettings settings, List<String> available) {
        Set<String> supported = Set.copyOf(available);
        List<String> tls13 = settings.cipherSuites() == null ? List.of() : tls13(settings.cipherSuites(), supported);
        List<String> tls12 = settings.ciphers() == null ? List.of() : tls12(settings.ciphers(), supported);
        if (settings.ciphers() != null && tls12.isEmpty()) {
            LOG.error("SSL_CTX_set_cipher_list: no cipher match in \"{}\", so the default TLS 1.2 ciphers are used; correct --ssl-ciphers", settings.ciphers());
        }
        boolean allowsAes128 = SecurityLevel.of(settings.ciphers()).leastBits() <= 128;
        return Stream.concat(tls13.isEmpty() ? available.stream().filter(TlsCiphers::isTls13) : tls13.stream(),
                tls12.isEmpty() ? available.stream().filter(name -> !isTls13(name)) : tls12.stream())
                .filter(name -> allowsAes128 || !name.contains("AES_128") && !name.endsWith("_SHA")).toList();
    }

    /**
     * The standard names of the suites of TLS 1.2 that a cipher string selects, best first, of those that the runtime supports.
     *
     * @return an empty list when it selects none
     */
    static List<String> tls12(String text, Set<String> supported) {
        List<Suite> available = suites().stream().filter(suite -> supported.contains(suite.standardName())).toList();
        LinkedHashSet<Suite> chosen = new LinkedHashSet<>();
        Set<Suite> banned = new HashSet<>();
        String rules = SUITE_B.getOrDefault(text.split("[:, ;]", 2)[0], text);
        if (rules.regionMatches(true, 0, DEFAULT, 0, DEFAULT.length())) {
            rules = "ALL:" + rules.substring(DEFAULT.length());
        }
        // "!" and "@" also begin an item without a separator.
        for (String item : rules.split("[:, ;]+|(?=[!@])")) {
            if (item.isEmpty()) {
                continue;
            }
            char mark = item.charAt(0);
            if (mark == '@') {
                command(item, chosen);
                continue;
            }
            List<Suite> group = available.stream().filter(group("!-+".indexOf(mark) < 0 ? item : item.substring(1))).toList();
            switch (mark) {
                case '!' -> {
                    banned.addAll(group);
                    group.forEach(chosen::remove);
                }
                case '-' -> group.forEach(chosen::remove);
                case '+' -> group.stream().filter(chosen::remove).toList().forEach(chosen::add);
                default -> group.stream().filter(suite -> !banned.contains(suite)).forEach(chosen::add);
            }
        }
        return chosen.stream().map(Suite::standardName).toList();
    }

    /** The names in a list of suites of TLS 1.3 that the runtime supports; an unknown one is logged. */
    static List<String> tls13(String text, Set<String> supported) {
        List<String> chosen = new ArrayList<>();
        for (String name : text.split("[:, ]+")) {
            if (isTls13(name) && supported.contains(name)) {
                chosen.add(name);
            } else if (!name.isEmpty()) {
                LOG.error("ignoring the unknown TLS 1.3 suite {} in --ssl-ciphersuites; if none is left, the default suites are used; "
                        + "for the names, run: openssl ciphers -s -tls1_3", name);
            }
        }
        return chosen;
    }

    /** Whether a suite is for TLS 1.3, whose suites name no key exchange. */
    static boolean isTls13(String standardName) {
        return standardName.startsWith("TLS_AES_") || standardName.startsWith("TLS_CHACHA20_");
    }

    private static void command(String item, LinkedHashSet<Suite> chosen) {
        if (item.equals("@STRENGTH")) {
            List<Suite> sorted = chosen.stream().sorted((a, b) -> b.strengthBits() - a.strengthBits()).toList();
            chosen.clear();
            chosen.addAll(sorted);
        } else if (!item.matches("@SECLEVEL=[0-5]")) {
            LOG.error("ignoring \"{}\" in --ssl-ciphers: only @STRENGTH and @SECLEVEL=0 to @SECLEVEL=5 are recognized", item);
        }
    }

    /** The suites that belong to every part of a group. */
    private static Predicate<Suite> group(String item) {
        List<String> parts = Arrays.asList(item.toUpperCase(Locale.ROOT).split("\\+", -1));
        return suite -> suite.words().containsAll(parts);
    }

    /** In OpenSSL's order of preference. */
    private static List<Suite> suites() {
        List<Suite> suites = new ArrayList<>();
        for (List<String> exchanges : List.of(List.of("ECDHE-ECDSA", "ECDHE-RSA", "DHE-RSA"), List.of("RSA"))) {
            exchanges.forEach(exchange -> suites.add(suite(exchange, "AES256-GCM", "SHA384", 256)));
            if (!exchanges.contains("RSA")) {
                exchanges.forEach(exchange -> suites.add(suite(exchange, "CHACHA20-POLY1305", "SHA256", 256)));
            }
            exchanges.forEach(exchange -> suites.add(suite(exchange, "AES128-GCM", "SHA256", 128)));
            exchanges.forEach(exchange -> suites.add(suite(exchange, "AES256", exchange.startsWith("EC") ? "SHA384" : "SHA256", 256)));
            exchanges.forEach(exchange -> suites.add(suite(exchange, "AES128", "SHA256", 128)));
            exchanges.forEach(exchange -> suites.add(suite(exchange, "AES256", "SHA", 256)));
            exchanges.forEach(exchange -> suites.add(suite(exchange, "AES128", "SHA", 128)));
        }
        return List.copyOf(suites);
    }

    private static Suite suite(String exchange, String cipher, String hash, int bits) {
        boolean chacha = cipher.startsWith("CHACHA20");
        boolean gcm = cipher.endsWith("-GCM");
        String opensslName = (exchange.equals("RSA") ? "" : exchange + "-") + cipher + (chacha ? "" : "-" + hash);
        String standardCipher = chacha ? "CHACHA20_POLY1305"
                : cipher.substring(0, 3) + "_" + cipher.substring(3, 6) + (gcm ? "_GCM" : "_CBC");
        String standardName = "TLS_" + exchange.replace('-', '_') + "_WITH_" + standardCipher + "_" + hash;
        Set<String> words = new HashSet<>(List.of(opensslName, standardName, "ALL", "HIGH"));
        // "RSA" alone means the key exchange, and "ECDSA" alone the authentication.
        words.addAll(exchange.endsWith("ECDSA") ? List.of("AECDSA", "ECDSA") : List.of("ARSA"));
        words.addAll(switch (exchange) {
            case "RSA" -> List.of("KRSA", "RSA");
            case "DHE-RSA" -> List.of("KDHE", "KEDH", "DHE", "EDH", "DH");
            default -> List.of("KECDHE", "KEECDH", "ECDHE", "EECDH", "ECDH");
        });
        // A version selects the suites that it introduced.
        if (hash.equals("SHA")) {
            words.addAll(exchange.startsWith("EC") ? List.of("TLSV1", "TLSV1.0") : List.of("SSLV3"));
        } else {
            words.add("TLSV1.2");
        }
        if (chacha) {
            words.add("CHACHA20");
        } else {
            words.addAll(List.of("AES", "AES" + bits, "FIPS"));
            if (gcm) {
                words.add("AESGCM");
            } else {
                words.addAll(hash.equals("SHA") ? List.of("SHA", "SHA1", "CBC") : List.of(hash, "CBC"));
            }
        }
        return new Suite(opensslName, standardName, Set.copyOf(words), bits);
    }
}
