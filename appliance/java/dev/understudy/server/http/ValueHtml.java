package dev.understudy.server.http;

import dev.understudy.base.vlog.NumberText;
import dev.understudy.data.schema.BaseType;
import dev.understudy.data.schema.ColumnType;
import dev.understudy.data.value.Atom;
import dev.understudy.data.value.AtomMap;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.StringAtom;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;

/** Writes values of columns as people read them: text as it is, and what refers to a row as a link that leads there. */
final class ValueHtml {
    /** What is longer is folded in a table. */
    private static final int LINE_CHARACTERS = 48;

    /**
     * How much of a value is shown.
     *
     * @param elements of a set or map
     * @param characters of each text
     */
    record Limit(int elements, int characters) {}

    private final String database;
    private final RowNames names;

    ValueHtml(String database, RowNames names) {
        this.database = database;
        this.names = names;
    }

    /** Where a table is shown, or one of its rows when more parameters say so. */
    static String address(String database, String table, String... parameters) {
        StringBuilder address = new StringBuilder("/rows?db=").append(encoded(database)).append("&table=").append(encoded(table));
        for (int i = 0; i < parameters.length; i += 2) {
            address.append('&').append(parameters[i]).append('=').append(encoded(parameters[i + 1]));
        }
        return address.toString();
    }

    static String encoded(String word) {
        return URLEncoder.encode(word, StandardCharsets.UTF_8);
    }

    /** Whether there is nothing to show of a value. */
    static boolean isBlank(ColumnType type, Datum value) {
        return value.isEmpty() || type.isScalar() && value instanceof StringAtom string && string.text().isEmpty();
    }

    /** Writes a value in one line, which a click unfolds when there is more of it. */
    void writeFolded(ColumnType type, Datum value, Limit limit, Html to) {
        boolean isFolded = value.size() > 1 || type.isMap() && !value.isEmpty() || value instanceof StringAtom text && text.characterCount() > LINE_CHARACTERS;
        to.add(isFolded ? "<details><summary>" : "");
        if (value.size() > 1 && !type.isMap()) {
            to.add("<small>%s</small> ", NumberText.number(value.size()));
        }
        write(type, value, limit, to);
        to.add(isFolded ? "</summary></details>" : "");
    }

    /** Writes the elements of a value one by one. */
    void write(ColumnType type, Datum value, Limit limit, Html to) {
        if (isBlank(type, value)) {
            return;
        }
        int shown = Math.min(value.size(), limit.elements());
        if (value instanceof AtomMap map) {
            for (int i = 0; i < shown; i++) {
                to.add("<span><i>");
                write(type.key(), map.key(i), limit, to);
                to.add("</i> ");
                write(type.value(), map.value(i), limit, to);
                to.add("</span> ");
            }
        } else {
            List<Atom> atoms = names.elements(value);
            if (type.key().reference() != null) {
                atoms.sort(Comparator.comparing(names::get));
            }
            for (Atom atom : atoms.subList(0, shown)) {
                to.add("<span>");
                write(type.key(), atom, limit, to);
                to.add("</span> ");
            }
        }
        if (shown < value.size()) {
            to.add("<span class=\"soft\">and %s more</span>", NumberText.number(value.size() - shown));
        }
    }

    private void write(BaseType type, Atom atom, Limit limit, Html to) {
        if (type.reference() != null) {
            to.add("<a href=\"%s\" title=\"%s\">%s</a>", address(database, type.reference().table(), "row", atom.toString()), atom, names.get(atom));
        } else {
            String text = atom instanceof StringAtom string ? string.text() : atom.toString();
            to.text(text.isEmpty() ? "\"\"" : text.length() <= limit.characters() ? text : text.substring(0, limit.characters()) + "…");
        }
    }
}
