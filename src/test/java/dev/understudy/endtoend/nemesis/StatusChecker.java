package dev.understudy.endtoend.nemesis;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.support.Json;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** Tries a write on each server, and compares the result with the situation and with what the servers report. Servers need time, so the caller repeats it. */
final class StatusChecker {
    /** A write may wait until the active server has given up a lost backup. */
    private static final Duration WRITE_LIMIT = Duration.ofSeconds(5);
    private static final Map<String, Integer> EXIT_STATUSES = Map.of(Node.OK, 0, Node.DEGRADED, 3, "failed", 4);
    private static final String ACTIVE = "active";

    private final HostedDeployment deployment;
    private final Situation situation;
    /** The position of a write that was acknowledged in this situation, or -1. */
    private long goal = -1;

    private record Report(String role, String health) {
        static Report of(Node node) throws IOException {
            JsonNode status = statusOf(node);
            return new Report(status.path("role").asText(), status.path("health").asText());
        }
    }

    StatusChecker(HostedDeployment deployment, Situation left) {
        this.deployment = deployment;
        situation = deployment.outcome(left);
    }

    /** The workload's database in the output of "status --json". */
    static JsonNode statusOf(Node node) throws IOException {
        for (JsonNode status : Json.parse(node.control(Node.STATUS_LIMIT, "understudy/status", "--json")).path("databases")) {
            if (status.path("database").asText().equals(Queries.DATABASE)) {
                return status;
            }
        }
        throw new IOException(node + " does not report the database");
    }

    static boolean isActive(Node node) {
        try {
            return Report.of(node).role.equals(ACTIVE);
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns the first mismatch, if any. Also records the active server in the deployment. */
    List<String> problems() {
        try {
            check();
            return List.of();
        } catch (IOException e) {
            return List.of(e.getMessage());
        }
    }

    private static void require(boolean condition, String problem) throws IOException {
        if (!condition) {
            throw new IOException(problem);
        }
    }

    private void check() throws IOException {
        List<HostedNode> running = deployment.members.stream().filter(HostedNode::shouldRun).toList();
        List<HostedNode> writable = running.stream().filter(this::takesWrite).toList();
        boolean needsActive = situation == Situation.WHOLE || situation == Situation.ALONE;
        require(writable.size() <= 1 || !deployment.clientsNeedLeader(), "several servers take writes: " + writable);
        require(situation == Situation.UNCERTAIN || writable.isEmpty() != needsActive, "the servers that take writes are " + writable);
        // A server with a full disk can fall behind at any time. Otherwise the goal stays, so that followers can reach it.
        if (!writable.isEmpty() && (goal < 0 || situation == Situation.UNCERTAIN)) {
            goal = deployment.setup.history().highestAcknowledged();
        }
        List<HostedNode> active = writable.stream().filter(StatusChecker::isActive).toList();
        require(active.size() == Math.min(1, writable.size()), writable + " take writes, and " + active + " report that they are active");
        active.forEach(node -> deployment.active = node);
        List<HostedNode> current = running.stream().filter(node -> !writable.isEmpty() && Recovery.position(node) >= goal).toList();
        for (HostedNode node : running) {
            checkReport(node, current);
        }
    }

    private boolean takesWrite(Node node) {
        try (Session session = new Session("probe", node, deployment.setup.history(), new Random(0), WRITE_LIMIT)) {
            session.write(1);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** @param current the servers that show the goal */
    private void checkReport(HostedNode node, List<HostedNode> current) throws IOException {
        Report report = Report.of(node);
        String context = ": " + node + " has " + report + ", and " + current + " are up to date";
        require(!report.role.equals("promoting"), "a promotion does not end" + context);
        boolean isWhole = report.role.equals(ACTIVE) ? current.size() == deployment.members.size() : current.contains(node);
        require(isWhole || !report.health.equals(Node.OK), "the health is too good" + context);
        if (deployment.setup.options().audits()) {
            require(node.passesProbe("/health") != report.health.equals("failed"), "/health disagrees" + context);
            require((situation == Situation.UNCERTAIN && current.isEmpty()) || node.passesProbe("/readyz") == current.contains(node),
                    "/readyz disagrees" + context);
            int status = node.exitStatusOf("status", "--check");
            require(status == EXIT_STATUSES.getOrDefault(report.health, -1) || !Report.of(node).equals(report), "status --check ends with " + status + context);
        }
    }
}
