package dev.understudy.cluster.file;

import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonToken;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.JsonMembers;
import dev.understudy.data.value.UuidAtom;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/**
 * Who a member is, and what it must remember besides its log.
 *
 * @param header its origin is {@link ClusterHeader.Joining}, or {@link ClusterHeader.Member} with the last known servers and without a snapshot
 * @param electionTimerMs the election timer, in ms
 * @param hasMoved whether an operator has given the member its address, and no leader has confirmed it yet
 */
public record MemberIdentity(ClusterHeader header, long electionTimerMs, boolean hasMoved) {
    public static final int ELECTION_TIMER_DEFAULT_MS = 1_000;

    public MemberIdentity(ClusterHeader header, long electionTimerMs) {
        this(header, electionTimerMs, false);
    }

    /** Whether the server is the only member of its cluster. */
    public boolean isAlone() {
        return header.origin() instanceof ClusterHeader.Member member && member.servers().size() == 1;
    }

    /** The addresses of the other servers that it knows. */
    public List<String> otherAddresses() {
        return header.origin() instanceof ClusterHeader.Member member
                ? member.servers().entrySet().stream().filter(server -> !server.getKey().equals(header.serverId())).map(Map.Entry::getValue).toList()
                : ((ClusterHeader.Joining) header.origin()).remoteAddresses();
    }

    static MemberIdentity parse(JsonReader reader) {
        JsonMembers members = new JsonMembers(reader, "cluster member identity");
        members.require("election_timer", JsonToken.NUMBER);
        long timerMs = reader.readLong();
        boolean hasMoved = members.find("moved", JsonToken.BOOLEAN) && reader.readBoolean();
        members.require("member", JsonToken.OBJECT);
        return new MemberIdentity(ClusterReader.header(reader), timerMs, hasMoved);
    }

    String text() {
        JsonWriter text = new JsonWriter().beginObject().name("election_timer").value(electionTimerMs);
        if (hasMoved) {
            text.name("moved").value(true);
        }
        return writeHeader(text.name("member"), header).endObject().toString();
    }

    /** Writes a header that has no snapshot. */
    static JsonWriter writeHeader(JsonWriter text, ClusterHeader header) {
        writeNames(text.beginObject(), header);
        if (header.origin() instanceof ClusterHeader.Member member) {
            writeServers(text.name("prev_servers"), member.servers());
        } else {
            text.name("remote_addresses").beginArray();
            ((ClusterHeader.Joining) header.origin()).remoteAddresses().forEach(text::value);
            text.endArray();
        }
        return text.endObject();
    }

    /** Writes the members of a header that name the server. */
    static void writeNames(JsonWriter text, ClusterHeader header) {
        text.name("cluster_id").value(header.clusterId().toString()).name("local_address").value(header.localAddress());
        text.name("name").value(header.name()).name("server_id").value(header.serverId().toString());
    }

    static void writeServers(JsonWriter text, SortedMap<UuidAtom, String> servers) {
        text.beginObject();
        servers.forEach((id, address) -> text.uuidName(id.high(), id.low()).value(address));
        text.endObject();
    }
}
