package dev.understudy.server.http;

import dev.understudy.base.vlog.NumberText;
import dev.understudy.base.vlog.PlainText;
import dev.understudy.data.engine.ClientIdentity;
import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.serve.timeline.Report;
import dev.understudy.serve.timeline.ReportText;
import dev.understudy.serve.timeline.Request;
import dev.understudy.store.archive.RowDelta;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** One archived transaction on a page: when, who and what, which opens to the values. */
record TransactionHtml(Report report, Report.Entry entry, Html to) {
    /** A list leaves out the middle of a longer comment, such as a command line with a thousand ports. The transaction's own page has all of it. */
    private static final int COMMENT_LIMIT_CHARACTERS = 600;
    /** The details have all of a longer change. */
    private static final int CHANGE_LIMIT_CHARACTERS = 200;
    /** How far the link to neighbouring transactions reaches in each direction. */
    private static final int AROUND_MS = 10_000;
    private static final Comparator<Report.Count> DELETIONS_FIRST = Comparator.comparing((Report.Count count) -> !count.action().equals("deleted"))
            .thenComparingInt(count -> -count.rows()).thenComparing(Report.Count::table);

    void write() {
        boolean isAlone = report.kind() == Request.Kind.SHOW;
        Map<String, String> fields = ClientIdentity.fields(entry.provenance().client());
        String client = Stream.of("cert", "program", "addr", "user", "socket").map(fields::get).filter(Objects::nonNull).findFirst().orElse("");
        to.add("<article id=\"t-%s\"><details%s><summary><time>%s</time> <a class=\"id\" href=\"%s\">%s</a> <a class=\"client\" href=\"%s\">%s</a> ",
                entry.id(), isAlone ? " open" : "", HistorySection.time(entry.provenance().dateMs()), address("id", entry.id()), entry.id(),
                address("client", client), PlainText.line(client));
        to.add("<span class=\"what\">");
        if (entry.rows().size() == entry.rowCount() && entry.rowCount() <= Report.PAGE_ROWS) {
            entry.rows().forEach(this::writeRow);
        } else {
            writeCounts("", entry.counts());
        }
        writeCounts("with ", entry.others());
        // OVN's daemons often give only their own name.
        String comment = entry.provenance().comment().equals(client) && !isAlone ? "" : entry.provenance().comment();
        to.add("<small>%s</small></span></summary>", isAlone ? comment : ReportText.brief(comment, COMMENT_LIMIT_CHARACTERS));
        writeDetails(isAlone);
        to.add("</details></article>");
    }

    private String address(String parameter, String value) {
        return "/history?db=" + ValueHtml.encoded(report.database()) + "&" + parameter + "=" + ValueHtml.encoded(value);
    }

    private void writeRow(RowDelta row) {
        to.add("<span class=\"line\"><span>%s ", row.table().name());
        writeLink(row);
        to.add("</span> ");
        if (row.isInsert() || row.isDelete()) {
            to.add("<span class=\"%s\">%s</span>", row.action(), row.action());
        } else {
            for (ColumnSchema column : row.table().columns().stream().filter(row::concerns).toList()) {
                to.add("<span><span class=\"soft\">%s:</span> %s</span> ", column.name(),
                        PlainText.line(new ReportText(report).change(row, column), CHANGE_LIMIT_CHARACTERS));
            }
        }
        to.add("</span>");
    }

    private void writeLink(RowDelta row) {
        to.add("<a href=\"%s\">%s</a>", ValueHtml.address(report.database(), row.table().name(), "row", row.uuid().toString()),
                PlainText.line(Objects.requireNonNullElse(report.names().of(row.uuid()), RowNames.brief(row.uuid())), CHANGE_LIMIT_CHARACTERS));
    }

    private void writeCounts(String prefix, List<Report.Count> counts) {
        if (!counts.isEmpty()) {
            to.add(prefix.isEmpty() ? "<span class=\"line\">" : "<span class=\"line others\"><span>" + prefix + "</span>");
            counts.stream().sorted(DELETIONS_FIRST).forEach(count ->
                    to.add("<span class=\"%s\">%s %s %s</span> ", count.action(), NumberText.number(count.rows()), count.table(), count.action()));
            to.add("</span>");
        }
    }

    private void writeDetails(boolean isAlone) {
        to.add("<pre>%s", PlainText.line(ReportText.client(entry.provenance())));
        new ReportText(report).changes(entry, line -> to.add("\n%s", PlainText.line(line)));
        int missing = entry.rowCount() - entry.rows().size();
        if (missing > 0 && isAlone) {
            to.add("\nand %s more rows; \"understudy show\" with --limit lists them", NumberText.number(missing));
        } else if (missing > 0) {
            to.add("\nand <a href=\"%s\">%s more rows</a>", address("id", entry.id()), NumberText.number(missing));
        }
        to.add("</pre><p>");
        entry.counts().stream().flatMap(count -> count.examples().stream()).forEach(row -> {
            writeLink(row);
            to.add(" ");
        });
        to.add("</p><p>").command(List.of("understudy", "undo", entry.id(), "--db=" + report.database()));
        if (entry.provenance().isDated()) {
            Instant date = Instant.ofEpochMilli(entry.provenance().dateMs());
            to.add(" <a href=\"%s&amp;until=%s\">all changes around this time</a>", address("since", date.minusMillis(AROUND_MS).toString()),
                    date.plusMillis(AROUND_MS));
        }
        to.add("</p>");
    }
}
