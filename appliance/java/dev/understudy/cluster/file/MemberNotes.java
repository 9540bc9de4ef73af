package dev.understudy.cluster.file;

import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonWriter;
import java.nio.charset.StandardCharsets;

/** The notes in which a member's file holds what Open vSwitch's format has no place for. Each has JSON in its comment. Open vSwitch ignores them. */
final class MemberNotes {
    /** Describes the header of the file, which it follows at once: an {@link EmbeddedSnapshot}. */
    static final String SNAPSHOT = "understudy snapshot";
    /** A {@link MemberIdentity}. The last one counts. */
    static final String IDENTITY = "understudy member";
    /** Notes can be found without parsing the other records. */
    static final byte[] PREFIX = "{\"note\":".getBytes(StandardCharsets.US_ASCII);

    private MemberNotes() {}

    /** @param comment may be null */
    static byte[] record(String note, String comment) {
        JsonWriter text = new JsonWriter().beginObject().name("note").value(note);
        if (comment != null) {
            text.name("comment").value(comment);
        }
        return text.endObject().toByteArray();
    }

    /** A reader at the JSON of a record that is such a note; else null. */
    static JsonReader contents(ClusterRecord record, String note) {
        return record instanceof ClusterRecord.Note(String comment, String text) && text.equals(note) && comment != null
                ? new JsonReader(comment.getBytes(StandardCharsets.UTF_8)) : null;
    }
}
