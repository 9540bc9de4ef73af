package dev.understudy.cli.understudy;

import dev.understudy.base.vlog.Durations;
import dev.understudy.base.vlog.NumberText;
import dev.understudy.base.vlog.PlainText;
import java.time.LocalTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Draws what a server did between two moments, as lines of text. */
final class TopScreen {
    private static final double NS_A_SECOND = 1e9;
    private static final String CLIENT_LINE = "%-28s %-24s %7s %6s %10s %12s %10s %10s";
    private static final String TABLE_LINE = "%-44s %10s %10s %10s %10s %10s %10s";
    private static final int TABLES_SHOWN = 5;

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
        addTables(before, now, seconds, lines);
        lines.add("");
        lines.add(CLIENT_LINE.formatted("CONNECTION", "CLIENT", "AGE", "CPU%", "SENT", "TRANSACTIONS", "CONDITIONS", "BACKLOG"));
        for (TopSample.Session session : now.clients().stream().sorted(Comparator.comparingDouble(TopSample.Session::cpuShare).reversed()).toList()) {
            lines.add(CLIENT_LINE.formatted(session.connection(), session.client().isEmpty() ? "-" : session.client(), NumberText.age(session.ageMs()),
                    NumberText.percent(session.cpuShare()), NumberText.bytes(session.sentBytes()), session.transactions(), session.conditionChanges(),
                    NumberText.bytes(session.queuedBytes())));
        }
        return lines.stream().map(PlainText::line).toList();
    }

    /** The tables with the most changes, and then the largest, so that the screen keeps its shape when the server is idle. */
    private static void addTables(TopSample before, TopSample now, double seconds, List<String> lines) {
        Map<String, TopSample.Table> tables = new TreeMap<>();
        for (TopSample.Database database : now.databases()) {
            Map<String, TopSample.Table> earlier = new HashMap<>();
            before.before(database).tables().forEach(table -> earlier.put(table.name(), table));
            database.tables().stream().map(table -> table.since(earlier.get(table.name()))).filter(table -> table.rows() > 0 || table.writes() > 0)
                    .forEach(table -> tables.put((now.databases().size() == 1 ? "" : database.name() + "/") + table.name(), table));
        }
        if (!tables.isEmpty()) {
            lines.add("");
            lines.add(TABLE_LINE.formatted("TABLE", "ROWS", "INSERTED/s", "UPDATED/s", "DELETED/s", "BYTES/s", "WRITES/s"));
        }
        Comparator<TopSample.Table> order = Comparator.comparingLong(TopSample.Table::changedRows).thenComparingLong(TopSample.Table::rows).reversed();
        tables.keySet().stream().sorted(Comparator.comparing(tables::get, order)).limit(TABLES_SHOWN).forEach(name -> {
            TopSample.Table table = tables.get(name);
            lines.add(TABLE_LINE.formatted(name, NumberText.number(table.rows()), NumberText.number(table.inserted() / seconds),
                    NumberText.number(table.updated() / seconds), NumberText.number(table.deleted() / seconds),
                    NumberText.bytes(Math.round((table.addedBytes() + table.removedBytes()) / seconds)), NumberText.number(table.writes() / seconds)));
        });
    }

    private static String latency(long[] replies, double part) {
        double limit = Durations.quantile(replies, part);
        return limit == 0 ? "-" : NumberText.seconds(limit);
    }
}
