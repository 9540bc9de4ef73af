package dev.understudy.serve.health;

import dev.understudy.base.vlog.PlainText;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.serve.configuration.FailoverMode;
import dev.understudy.serve.configuration.FailoverSettings;
import dev.understudy.serve.role.CommitPolicy;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.ServerId;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * What the loss of one server would mean for a healthy database.
 *
 * @param isReady whether writes would resume without an operator
 * @param text one line for the status; empty where nothing is claimed
 */
public record Resilience(boolean isReady, String text) {
    public static final Resilience NONE = new Resilience(false, "");

    private static String survives(Collection<String> servers) {
        return "survives the loss of any one of " + String.join(", ", new TreeSet<>(servers));
    }

    public static Resilience ofCluster(Collection<String> voters) {
        return voters.size() >= FailoverSettings.LEAST_VOTERS ? new Resilience(true, survives(voters))
                : new Resilience(false, "writes stop if a voter is lost: a failover needs " + FailoverSettings.LEAST_VOTERS + " voters");
    }

    /** For a status. */
    public String line() {
        return text.isEmpty() ? "" : "  " + PlainText.line(text) + "\n";
    }

    public void write(JsonWriter out) {
        out.name("failover_ready").value(isReady).name("readiness").value(text);
    }

    /** @param voters empty unless the servers vote */
    public static Resilience ofPair(FailoverMode mode, CommitPolicy policy, Register register, Collection<String> voters) {
        if (register.backups() < 1) {
            return NONE;
        } else if (policy instanceof CommitPolicy.SyncStrict(int backups) && register.backups() <= backups) {
            return new Resilience(false, "writes stop if a server is lost: commit policy sync-strict needs every backup that is now in sync");
        } else if (mode == FailoverMode.MANUAL) {
            ServerId active = register.epoch().active();
            List<String> backups = register.inSync().stream().filter(server -> !server.equals(active)).map(ServerId::name).toList();
            return new Resilience(false, "failover is manual: if " + active + " is lost, run on " + String.join(" or ", backups) + ": understudy promote");
        }
        return new Resilience(true, survives(Stream.concat(register.inSync().stream().map(ServerId::name), voters.stream()).toList()));
    }
}
