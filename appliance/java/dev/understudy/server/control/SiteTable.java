package dev.understudy.server.control;

import dev.understudy.base.vlog.PlainText;
import dev.understudy.server.manage.SiteRow;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The site table as text. */
public final class SiteTable {
    private static final List<String> HEADINGS = List.of("instance", "database", "server", "role", "health", "lag", "clients", "version");

    private SiteTable() {}

    /** The first column is left out unless the rows name their instances. */
    public static String text(List<SiteRow> rows) {
        int skipped = rows.stream().anyMatch(row -> row.instance() != null) ? 0 : 1;
        List<List<String>> lines = new ArrayList<>(List.of(HEADINGS.subList(skipped, HEADINGS.size())));
        for (SiteRow row : rows) {
            lines.add(Stream.of(row.instance(), row.database(), row.server() == null ? null : (row.local() ? "*" : "") + row.label(), row.role(),
                            row.health() + (Boolean.TRUE.equals(row.drained()) ? ", drained" : ""), row.lagRecords(), row.clients(), row.version())
                    .skip(skipped).map(cell -> cell == null ? "-" : PlainText.line(cell.toString())).toList());
        }
        StringBuilder out = new StringBuilder();
        PairingReport.table(out, lines);
        return out.toString().indent(-2);
    }
}
