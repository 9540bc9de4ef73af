package dev.understudy.endtoend.nemesis;

import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Converts between enum constants and their spelling on the command line, such as KICK_LEADER and kick-leader. */
final class Words {
    private Words() {
    }

    static String of(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    static <E extends Enum<E>> String all(Class<E> type) {
        return Stream.of(type.getEnumConstants()).map(Words::of).collect(Collectors.joining(" "));
    }

    static <E extends Enum<E>> E parse(Class<E> type, String word) {
        return Stream.of(type.getEnumConstants()).filter(constant -> of(constant).equals(word)).findFirst()
                .orElseThrow(() -> new IllegalArgumentException("'" + word + "' is not one of: " + all(type)));
    }
}
