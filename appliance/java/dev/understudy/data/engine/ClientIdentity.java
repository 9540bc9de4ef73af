package dev.understudy.data.engine;

import dev.understudy.base.vlog.PlainText;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The text that names a client in records: fields such as {@code cert=hv17 addr=10.0.0.5} or {@code user=root program=ovn-nbctl pid=812}. Values never
 * hold an equals sign, so a client cannot forge a field by its choice of name. Fields that only the client vouches for begin with "claimed-".
 */
public final class ClientIdentity {
    private static final String CLAIMED = "claimed-";
    private static final int VALUE_LIMIT_CHARACTERS = 64;
    /** Enough for a client behind three relays. */
    private static final int CLAIM_LIMIT_FIELDS = 10;
    private static final Pattern FIELD = Pattern.compile("(?:^| )([a-z-]{1,64})=([^=]*?)(?= [a-z-]{1,64}=|$)");
    private static final Pattern PROCESS_ID = Pattern.compile(" (?:" + CLAIMED + ")*pid=\\d+(?= [a-z-]+=|$)");

    private ClientIdentity() {
    }

    /** Appends a field, unless its value is null. */
    public static String with(String identity, String name, String value) {
        if (value == null) {
            return identity;
        }
        String safe = printable(value.substring(0, Math.min(value.length(), VALUE_LIMIT_CHARACTERS))).replace('=', '?');
        return identity + (identity.isEmpty() ? "" : " ") + name + "=" + safe;
    }

    /** Appends the fields by which a relay describes its own client. */
    public static String withClaim(String identity, String claim) {
        String result = identity;
        for (Map.Entry<String, String> field : fields(claim).entrySet().stream().limit(CLAIM_LIMIT_FIELDS).toList()) {
            result = with(result, CLAIMED + field.getKey(), field.getValue());
        }
        return result;
    }

    public static Map<String, String> fields(String identity) {
        Map<String, String> fields = new LinkedHashMap<>();
        for (Matcher field = FIELD.matcher(identity); field.find(); ) {
            fields.putIfAbsent(field.group(1), field.group(2));
        }
        return fields;
    }

    /** The same for all runs of a program, also behind relays. An address has no port, so it already is the same for all connections. */
    public static String withoutProcessId(String identity) {
        return identity.contains("pid=") ? PROCESS_ID.matcher(identity).replaceAll("") : identity;
    }

    /** Whether a client is meant by the value of any field, or by {@code FIELD=VALUE}. */
    public static boolean matches(String identity, String wanted) {
        return fields(identity).entrySet().stream()
                .anyMatch(field -> wanted.equals(field.getValue()) || wanted.equals(field.getKey() + "=" + field.getValue()));
    }

    /** Replaces the characters with which a client's text could control a terminal, or reorder what it shows. */
    public static String printable(String text) {
        StringBuilder printable = new StringBuilder();
        text.codePoints().forEach(c -> printable.appendCodePoint(c != '\t' && PlainText.isPlain(c) ? c : '?'));
        return printable.toString();
    }
}
