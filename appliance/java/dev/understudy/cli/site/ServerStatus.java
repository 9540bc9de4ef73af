package dev.understudy.cli.site;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.understudy.cli.FatalException;
import java.util.List;
import java.util.Set;

/** The reply to {@code understudy/status --json} of a server with one database, a relay or a witness. */
record ServerStatus(JsonNode status) {
    static final ObjectMapper JSON = new ObjectMapper();

    /** The findings of a server that has just started, and is not yet of use to the others. */
    private static final Set<String> STARTING = Set.of("NO_ACTIVE_SERVER", "SOURCE_UNREACHABLE", "RELAY_DISCONNECTED", "CATCHING_UP", "ROLE_CHANGING",
            "WITNESS_NOT_VOTING", "NO_LEADER", "MEMBER_JOINING", "WRITES_REFUSED", "TOO_FEW_BACKUPS");

    /** @throws FatalException if the server does not answer */
    static ServerStatus of(Host host, String target) {
        try {
            JsonNode reply = JSON.readTree(String.join("\n", host.control(target, "understudy/status", "--json")));
            return new ServerStatus(reply.path("databases").has(0) ? reply.at("/databases/0") : reply.path("relays").has(0) ? reply.at("/relays/0") : reply);
        } catch (JsonProcessingException e) {
            throw new FatalException(target + ": its status is not JSON: " + e.getOriginalMessage(), e);
        }
    }

    String health() {
        return status.path("health").asText();
    }

    /** The server that was promoted last, as far as this one knows; empty if none ever was. */
    String active() {
        return status.path("active").asText();
    }

    List<String> servers() {
        return status.path("servers").findValuesAsText("server");
    }

    /**
     * Whether the voters have no record of an active server, as after manual failover, and this server provably has every acknowledged write. It was active
     * last, all others are connected and know of no later promotion, none is ahead, and none that was in sync has lost its data.
     */
    boolean mayResume(String self, List<String> others) {
        boolean isUnrecorded = status.path("findings").valueStream().anyMatch(finding -> finding.path("code").asText().equals("REGISTER_PROBE")
                && finding.at("/commands/0/1").asText().equals("promote"));
        List<String> inSync = status.path("in_sync").valueStream().map(JsonNode::asText).toList();
        List<String> behind = status.path("servers").valueStream().filter(server -> server.path("connected").asBoolean() && knowsNoLaterEpoch(server)
                        && server.path("held").asLong() <= status.path("position").asLong()
                        && (server.path("held").asLong() > 0 || !inSync.contains(server.path("server").asText())))
                .map(server -> server.path("server").asText()).toList();
        return isUnrecorded && active().equals(self) && status.path("position").asLong() > 0 && behind.containsAll(others)
                && inSync.stream().allMatch(server -> server.equals(self) || behind.contains(server));
    }

    /** A new connection is not enough: this server learns of the other's epoch only some time after it. */
    private boolean knowsNoLaterEpoch(JsonNode server) {
        long epoch = server.path("known_epoch").asLong(Long.MAX_VALUE);
        return epoch < status.path("epoch").asLong() || epoch == status.path("epoch").asLong() && server.path("known_active").asText().equals(active());
    }

    boolean isStarting() {
        return status.path("findings").findValuesAsText("code").stream().anyMatch(STARTING::contains);
    }

    List<String> faults() {
        return status.path("findings").valueStream().filter(finding -> !finding.path("health").asText().equals("ok"))
                .map(finding -> finding.path("reason").asText()).toList();
    }
}
