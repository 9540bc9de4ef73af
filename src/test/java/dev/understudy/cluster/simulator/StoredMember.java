package dev.understudy.cluster.simulator;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.support.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;

/**
 * What a member's file says, read without the code under test.
 *
 * @param term that of its last record of the log
 * @param members its newest list; empty before the first snapshot
 */
record StoredMember(String id, String address, long term, long index, RaftConfigurationProto members, boolean hasLeft) {

    static final Comparator<StoredMember> BY_LOG = Comparator.comparingLong(StoredMember::term).thenComparingLong(StoredMember::index);

    private static final String LIST = "understudy M0 ";

    /** Null for a missing file. */
    static StoredMember of(byte[] file) throws IOException {
        if (file == null) {
            return null;
        }
        String text = new String(file, StandardCharsets.UTF_8);
        List<JsonNode> records = text.substring(0, text.lastIndexOf('\n')).lines().filter(line -> line.startsWith("{")).map(Json::parse).toList();
        JsonNode header = records.getFirst();
        long term = header.path("prev_term").asLong();
        long index = header.path("prev_index").asLong();
        TreeMap<Long, String> lists = new TreeMap<>(Map.of(0L, ""));
        for (JsonNode record : records) {
            String comment = record.path("comment").asText();
            if (record.has("index")) {
                term = record.get("term").asLong();
                index = record.get("index").asLong();
                lists.tailMap(index).clear();
            }
            if (comment.startsWith(LIST)) {
                lists.put(index, comment.substring(LIST.length()));
            } else if (record.path("note").asText().equals("understudy snapshot")) {
                lists.put(index, Json.parse(comment).get("members").asText());
            }
        }
        return new StoredMember(header.get("server_id").asText(), header.get("local_address").asText(), term, index,
                LogEntryProto.parseFrom(Base64.getDecoder().decode(lists.lastEntry().getValue())).getConfigurationEntry(),
                records.stream().anyMatch(record -> record.path("note").asText().equals("left")));
    }

    /** Whether some servers are a majority by this file's list, and by both halves of a joint one. */
    boolean isMajority(Collection<StoredMember> servers) {
        return isMajority(members.getPeersList(), servers) && (members.getOldPeersCount() == 0 || isMajority(members.getOldPeersList(), servers));
    }

    private static boolean isMajority(List<RaftPeerProto> voters, Collection<StoredMember> servers) {
        return 2 * servers.stream().filter(server -> voters.stream().anyMatch(server::is)).count() > voters.size();
    }

    /** A server that has moved counts only at its listed address, since the others may not find it elsewhere. */
    private boolean is(RaftPeerProto peer) {
        return peer.getId().toStringUtf8().equals(id) && peer.getAddress().equals(address);
    }

    boolean knows(StoredMember other) {
        return Stream.concat(members.getPeersList().stream(), members.getListenersList().stream()).anyMatch(other::is);
    }

    static String describe(RaftConfigurationProto members) {
        return (members.getOldPeersCount() == 0 ? "" : names(members.getOldPeersList()) + " to ") + names(members.getPeersList())
                + (members.getListenersCount() == 0 ? "" : " listeners " + names(members.getListenersList()));
    }

    private static String names(List<RaftPeerProto> peers) {
        return peers.stream().map(peer -> peer.getAddress().replaceFirst(".*-", "")).sorted().collect(Collectors.joining());
    }

    @Override
    public String toString() {
        return id + " at " + address + " ends with " + term + "/" + index + ", members " + describe(members) + (hasLeft ? ", has left" : "");
    }
}
