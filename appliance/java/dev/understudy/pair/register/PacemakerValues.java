package dev.understudy.pair.register;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.UnaryOperator;

/** Interprets configuration values as Pacemaker does. Its booleans differ from those of the shell function {@code ocf_is_true}. */
public final class PacemakerValues {
    /** Stands for a cluster property that has no value. */
    public static final String UNSET = "unset";
    /** The newer name takes precedence. */
    private static final List<String> FENCING_PROPERTIES = List.of("fencing-enabled", "stonith-enabled");
    private static final Set<String> TRUE = Set.of("true", "on", "yes", "y", "1");
    private static final Set<String> FALSE = Set.of("false", "off", "no", "n", "0");

    /** Whether the cluster fences lost nodes. */
    public enum Fencing { ON, OFF, UNKNOWN }

    private PacemakerValues() {}

    public static boolean isTrue(String value) {
        return TRUE.contains(value.toLowerCase(Locale.ROOT));
    }

    /** @param properties returns the value of a cluster property, or {@link #UNSET} */
    public static Fencing fencing(UnaryOperator<String> properties) {
        for (String property : FENCING_PROPERTIES) {
            String value = properties.apply(property);
            if (!value.equals(UNSET)) {
                return isTrue(value) ? Fencing.ON : FALSE.contains(value.toLowerCase(Locale.ROOT)) ? Fencing.OFF : Fencing.UNKNOWN;
            }
        }
        return Fencing.ON;
    }
}
