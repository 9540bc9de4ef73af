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

    boolean isStarting() {
        return status.path("findings").findValuesAsText("code").stream().anyMatch(STARTING::contains);
    }

    List<String> faults() {
        return status.path("findings").valueStream().filter(finding -> !finding.path("health").asText().equals("ok"))
                .map(finding -> finding.path("reason").asText()).toList();
    }
}
