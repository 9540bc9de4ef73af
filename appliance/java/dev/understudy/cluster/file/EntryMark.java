package dev.understudy.cluster.file;

import dev.understudy.data.schema.ErrorTag;
import dev.understudy.data.schema.OvsdbException;
import java.util.Base64;

/**
 * The comment of the record with which an entry of Understudy's log begins. Open vSwitch takes that record for an entry that changes no rows.
 *
 * @param dataRecords how many records follow, each with one transaction of the entry
 * @param text what the log needs besides those to restore the entry
 */
public record EntryMark(Form form, int dataRecords, String text) {
    private static final String PREFIX = "understudy ";
    private static final Form[] FORMS = Form.values();

    /** What the text is. The first letter of the name is stored. */
    public enum Form {
        /** The first line of the entry. Its transactions are in the records that follow. */
        LINE,
        /** The whole entry, in base64. */
        WHOLE,
        /** The same, of an entry that names the members. */
        MEMBERS
    }

    /**
     * Null when the comment is missing, or is no mark.
     *
     * @throws OvsdbException when the mark is malformed
     */
    static EntryMark parse(String comment) {
        if (comment == null || !comment.startsWith(PREFIX)) {
            return null;
        }
        int space = comment.indexOf(' ', PREFIX.length());
        for (Form form : FORMS) {
            if (space > 0 && comment.charAt(PREFIX.length()) == form.name().charAt(0)) {
                return new EntryMark(form, count(comment, space), comment.substring(space + 1));
            }
        }
        return null;
    }

    private static int count(String comment, int end) {
        try {
            return Integer.parseUnsignedInt(comment, PREFIX.length() + 1, end, 10);
        } catch (NumberFormatException e) {
            throw new OvsdbException(ErrorTag.SYNTAX_ERROR, "a log entry does not state the number of its records");
        }
    }

    /** @throws OvsdbException when the text is not base64 */
    static byte[] decode(String entry) {
        try {
            return Base64.getDecoder().decode(entry);
        } catch (IllegalArgumentException e) {
            throw new OvsdbException(ErrorTag.SYNTAX_ERROR, "a log entry is not valid base64");
        }
    }

    String comment() {
        return PREFIX + form.name().charAt(0) + dataRecords + " " + text;
    }
}
