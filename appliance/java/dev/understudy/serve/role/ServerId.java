package dev.understudy.serve.role;

import com.fasterxml.jackson.annotation.JsonValue;
import dev.understudy.net.group.MemberAddress;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name of a server among those that hold copies of one database. The constructor takes any text, because stored files must open whatever names they
 * hold. Check a name from the network with {@link #isValid} first.
 */
public record ServerId(@JsonValue String name) implements Comparable<ServerId> {
    /** Allows spaces before a name, and an equals sign and more text after it. Existing pairs may have stored such names. */
    private static final Pattern PADDED = Pattern.compile(" {0,8}([^=]*)(?:=[^\\p{C}\\p{Zl}\\p{Zp}]{0,64})?");

    /**
     * Whether a server can have this name: a {@linkplain MemberAddress#isName member's name}, which includes the UUID of a server that was given none.
     * The empty name in {@link Epoch#NONE} is not valid.
     */
    public static boolean isValid(String name) {
        Matcher padded = PADDED.matcher(name);
        return padded.matches() && MemberAddress.isName(padded.group(1));
    }

    /** Whether the name is valid, and can stand in a list that spaces or commas separate. True of every member of a group. */
    public boolean isWord() {
        return isValid(name) && name.chars().noneMatch(c -> c == ' ' || c == ',');
    }

    @Override
    public int compareTo(ServerId other) {
        return name.compareTo(other.name);
    }

    @Override
    public String toString() {
        return name;
    }
}
