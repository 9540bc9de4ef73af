package dev.understudy.store.archive;

import dev.understudy.data.value.UuidAtom;
import java.util.HexFormat;
import java.util.Locale;
import java.util.regex.Pattern;

/** The short ids of archived transactions: the first digits of the ids that clients see, and so the same on every server. */
public final class TransactionId {
    /** Ids are random, so each digit costs half a byte in the archive however well the rest compresses. */
    static final int DIGITS = 12;
    /** The shortest abbreviation. */
    static final int MIN_DIGITS = 6;
    private static final Pattern TYPED = Pattern.compile("[0-9a-f]{" + MIN_DIGITS + ",32}");

    private TransactionId() {
    }

    public static String of(UuidAtom id) {
        return HexFormat.of().toHexDigits(id.high()).substring(0, DIGITS);
    }

    /** Reads an id, an abbreviation or a whole UUID. Returns null for any other text. */
    public static String parse(String text) {
        String digits = (UuidAtom.parse(text) == null ? text : text.replace("-", "")).toLowerCase(Locale.ROOT);
        return TYPED.matcher(digits).matches() ? digits.substring(0, Math.min(digits.length(), DIGITS)) : null;
    }
}
