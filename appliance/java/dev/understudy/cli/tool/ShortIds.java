package dev.understudy.cli.tool;

import dev.understudy.data.value.UuidAtom;

/** The ids of clusters and servers as people see them: the first four digits. */
final class ShortIds {
    private static final int SHOWN_DIGITS = 4;

    private ShortIds() {
    }

    static String shown(UuidAtom id) {
        return id.toString().substring(0, SHOWN_DIGITS);
    }
}
