package dev.understudy.cluster.file;

import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonToken;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.JsonMembers;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.store.record.CompactFile;
import dev.understudy.store.record.Pace;
import dev.understudy.store.record.Position;
import dev.understudy.store.record.PositionText;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.SortedMap;

/**
 * The snapshot in the header of a member's file. Members send it to each other as a standalone file, from which it is made in place.
 *
 * @param term that of the last entry for which it stands
 * @param index the index of that entry in Understudy's log
 * @param members an entry that names the members: those at that index, or later ones
 */
public record EmbeddedSnapshot(long term, long index, byte[] members, CompactFile layout) {
    /** Open vSwitch never writes the space, so it marks a header as ours. */
    static final byte[] PREFIX = "{\"prev_data\": [".getBytes(StandardCharsets.US_ASCII);
    private static final int FORMAT_VERSION = 2;

    /**
     * Turns the standalone file that this describes into a header.
     *
     * @param servers the same members, for Open vSwitch
     */
    EmbeddedSnapshot embed(FileChannel channel, MemberIdentity identity, SortedMap<UuidAtom, String> servers, Pace pace) throws IOException {
        JsonWriter rest = new JsonWriter().put(']');
        MemberIdentity.writeNames(rest, identity.header());
        rest.name("prev_eid").value(layout.position().id().toString()).name("prev_election_timer").value(identity.electionTimerMs());
        rest.name("prev_index").value(index + layout.position().index()).name("prev_term").value(term);
        MemberIdentity.writeServers(rest.name("prev_servers"), servers);
        return new EmbeddedSnapshot(term, index, members, layout.embed(channel, PREFIX, rest.endObject().toString(), pace));
    }

    /** The JSON of its note. */
    String text() {
        JsonWriter text = new JsonWriter().beginObject().name("format").value(FORMAT_VERSION).name("term").value(term).name("index").value(index);
        text.name("members").value(Base64.getEncoder().encodeToString(members));
        text.name("schema_line").value(layout.schemaLine()).name("rows_line").value(layout.rowsLine()).name("schema_offset").value(layout.schemaOffset());
        PositionText.write(text.name("position"), layout.position());
        return text.endObject().toString();
    }

    /** @throws IOException when a later version has written it */
    static EmbeddedSnapshot parse(JsonReader reader, Path file) throws IOException {
        JsonMembers note = new JsonMembers(reader, "snapshot metadata");
        long format = number(note, reader, "format");
        if (format != FORMAT_VERSION) {
            throw new IOException(file + ": has format version " + format + ", which this release cannot read; upgrade Understudy on this host");
        }
        note.require("position", JsonToken.OBJECT);
        Position position = PositionText.read(reader);
        if (position == null) {
            throw note.typeMismatch("position");
        }
        return new EmbeddedSnapshot(number(note, reader, "term"), number(note, reader, "index"), EntryMark.decode(string(note, reader, "members")),
                new CompactFile(string(note, reader, "schema_line"), string(note, reader, "rows_line"), number(note, reader, "schema_offset"), position));
    }

    private static long number(JsonMembers note, JsonReader reader, String name) {
        note.require(name, JsonToken.NUMBER);
        return reader.readLong();
    }

    private static String string(JsonMembers note, JsonReader reader, String name) {
        note.require(name, JsonToken.STRING);
        return reader.readString();
    }
}
