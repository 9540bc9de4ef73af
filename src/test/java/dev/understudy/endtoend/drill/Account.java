package dev.understudy.endtoend.drill;

import dev.understudy.support.Json;
import java.io.IOException;
import java.util.Map;

/**
 * What a server says of itself in {@code understudy status}.
 *
 * @param role {@code active}, {@code backup} and the like
 * @param health {@code ok}, {@code degraded} or {@code failed}
 * @param text all that it said
 */
record Account(String role, String health, String text) {
    /** Asks the server of a machine. */
    static Account of(Machine machine, String target) throws IOException {
        String text = machine.command("/usr/bin/ovs-appctl", "--timeout=10", "-t", target, "understudy/status", "--json").strip();
        for (Object database : Json.list(Json.map(Json.untyped(text)).get("databases"))) {
            Map<String, Object> status = Json.map(database);
            if (Book.DATABASE.equals(status.get("database"))) {
                return new Account((String) status.get("role"), (String) status.get("health"), text);
            }
        }
        throw new IOException("says nothing of the database: " + text);
    }

    /** The exit status that {@code understudy status --check} then has. */
    int exitStatus() {
        return switch (health) {
            case "ok" -> 0;
            case "degraded" -> 3;
            default -> 4;
        };
    }

    /** Whether {@code /health} then answers yes. */
    boolean isServing() {
        return !health.equals("failed");
    }

    boolean isWell() {
        return health.equals("ok");
    }

    boolean isActive() {
        return role.equals("active");
    }

    /** Whether it may take writes in a moment. */
    boolean isBecomingActive() {
        return role.equals("promoting");
    }
}
