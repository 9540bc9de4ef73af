package dev.understudy.cluster.file;

import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.value.UuidAtom;

/**
 * The term that a server has reached, and its vote in that term.
 *
 * @param server null when it has not voted
 */
public record Vote(long term, UuidAtom server) {
    public static final Vote NONE = new Vote(0, null);

    /** What holds after one more record of a file. */
    Vote after(ClusterRecord record) {
        if (record instanceof ClusterRecord.Vote cast) {
            return cast.term() >= term ? new Vote(cast.term(), cast.server()) : this;
        }
        long named = record instanceof ClusterRecord.Entry entry ? entry.term()
                : record instanceof ClusterRecord.Term begun ? begun.term()
                : record instanceof ClusterRecord.Leader leader ? leader.term() : term;
        return named > term ? new Vote(named, null) : this;
    }

    byte[] record() {
        JsonWriter text = new JsonWriter().beginObject().name("term").value(term);
        if (server != null) {
            text.name("vote").value(server.toString());
        }
        return text.endObject().toByteArray();
    }
}
