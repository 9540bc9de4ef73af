package dev.understudy.cli.understudy;

import dev.understudy.base.vlog.Durations;
import dev.understudy.base.vlog.PlainText;
import dev.understudy.server.http.NumberText;
import java.time.LocalTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Draws what a server did between two moments, as lines of text. */
final class TopScreen {
    private static final double NS_A_SECOND = 1e9;
    private static final String CLIENT_LINE = "%-28s %-24s %7s %6s %10s %12s %10s %10s";

    private TopScreen() {
    }

    /** @param time of the later moment, for the headline */
    static List<String> lines(TopSample before, TopSample now, LocalTime time) {
        List<String> lines = new ArrayList<>();
        lines.add("Understudy " + now.server() + "   " + time.truncatedTo(ChronoUnit.SECONDS) + "   " + now.sessions() + " clients");
        lines.addAll(now.work());
        lines.add("");
        lines.add("%-20s %-10s %12s %10s %10s %10s %7s  %s".formatted("DATABASE", "ROLE", "CHANGES/s", "P50", "P99", "FILE", "VIEWS", "STATE"));
        double seconds = Math.max(1, now.takenNs() - before.takenNs()) / NS_A_SECOND;
        for (TopSample.Database database : now.databases()) {
            TopSample.Database earlier = before.before(database);
            long[] replies = new long[Durations.CLASSES];
            for (int i = 0; i < replies.length; i++) {
                replies[i] = database.replies()[i] - earlier.replies()[i];
            }
            lines.add("%-20s %-10s %12s %10s %10s %10s %7d  %s".formatted(database.name(), database.role(),
                    NumberText.number((database.commits() - earlier.commits()) / seconds), latency(replies, 0.5), latency(replies, 0.99),
                    NumberText.bytes(database.fileBytes()), database.monitors(), database.isReady() ? database.state() : "NOT READY: " + database.state()));
            if (!database.trouble().isEmpty()) {
                lines.add("  " + database.trouble());
            }
            for (TopSample.Follower follower : database.followers()) {
                lines.add("  %-36s %-12s %s".formatted(follower.server(), follower.isInSync() ? "in sync" : "not in sync", !follower.isStreaming()
                        ? "not connected" : follower.lagRecords() == 0 ? "no lag"
                        : NumberText.number(follower.lagRecords()) + " records, " + NumberText.seconds(follower.lagMs() / 1e3) + " behind"));
            }
        }
        lines.add("");
        lines.add(CLIENT_LINE.formatted("CONNECTION", "CLIENT", "AGE", "CPU%", "SENT", "TRANSACTIONS", "CONDITIONS", "BACKLOG"));
        for (TopSample.Session session : now.clients().stream().sorted(Comparator.comparingDouble(TopSample.Session::cpuShare).reversed()).toList()) {
            lines.add(CLIENT_LINE.formatted(session.connection(), session.client().isEmpty() ? "-" : session.client(), NumberText.age(session.ageMs()),
                    NumberText.percent(session.cpuShare()), NumberText.bytes(session.sentBytes()), session.transactions(), session.conditionChanges(),
                    NumberText.bytes(session.queuedBytes())));
        }
        return lines.stream().map(PlainText::line).toList();
    }

    private static String latency(long[] replies, double part) {
        double limit = Durations.quantile(replies, part);
        return limit == 0 ? "-" : NumberText.seconds(limit);
    }
}
