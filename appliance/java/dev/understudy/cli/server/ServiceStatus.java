package dev.understudy.cli.server;

import dev.understudy.net.group.Health;
import dev.understudy.serve.role.DatabaseStatus;
import dev.understudy.serve.role.RoleStatus;
import dev.understudy.server.assembly.Administration;
import java.util.StringJoiner;

/** How a server is doing, in one line: what {@code systemctl status} shows of it. */
final class ServiceStatus {
    private ServiceStatus() {
    }

    /** What is the matter, then each database that has others with {@code active at 1207} or the like, and how many clients there are. */
    static String of(Administration server) {
        StringJoiner text = new StringJoiner("; ");
        server.health().forEach((database, judgement) -> {
            if (judgement.health() != Health.GOOD) {
                text.add(database + " " + judgement.health().word() + ": " + judgement.trouble());
            }
        });
        for (DatabaseStatus status : server.shared()) {
            RoleStatus roleStatus = status.roleStatus();
            text.add(status.database() + ": " + roleStatus.role() + " at " + roleStatus.last().index()
                    + (roleStatus.state().isEmpty() ? "" : ", " + roleStatus.state()));
        }
        return text.add(server.memory().getOrDefault("sessions", 0L) + " clients").toString();
    }
}
