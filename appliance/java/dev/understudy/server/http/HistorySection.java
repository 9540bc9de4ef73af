package dev.understudy.server.http;

import dev.understudy.base.memory.NoRoomException;
import dev.understudy.base.memory.Reservation;
import dev.understudy.base.vlog.PlainText;
import dev.understudy.data.engine.ClientIdentity;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.serve.timeline.Archiver;
import dev.understudy.serve.timeline.Report;
import dev.understudy.serve.timeline.ReportText;
import dev.understudy.serve.timeline.Request;
import dev.understudy.serve.timeline.Timeline;
import dev.understudy.server.assembly.Audits;
import dev.understudy.store.archive.ArchiveException;
import dev.understudy.store.archive.TransactionId;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The archived transactions of a database or of one row, newest first, as a part of a page. Thread-safe. */
final class HistorySection {
    private static final int TRANSACTIONS_SHOWN = 50;
    private static final int PATIENCE_MS = 3_000;

    private static final int COUNTS_SHOWN = 3;
    private static final List<String> FILTERS = List.of("table", "client", "since", "until");
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss", Locale.ROOT).withZone(ZoneOffset.UTC);

    private final Audits audits;
    /** The archive's disk may hang, and the thread that makes pages also serves the metrics. So one other thread at a time reads it. */
    private final Semaphore reader = new Semaphore(1);

    HistorySection(Audits audits) {
        this.audits = audits;
    }

    boolean hasArchive(String database) {
        return audits.archiver(database) != null;
    }

    static String time(long dateMs) {
        return TIME.format(Instant.ofEpochMilli(dateMs));
    }

    private static String parameter(PageQuery query, String name) {
        return Objects.requireNonNullElse(query.get(name), "").strip();
    }

    /** The address of the timeline with some of a query's parameters. */
    private static String address(PageQuery query, String... kept) {
        return "/history?" + Stream.concat(Stream.of("db"), Stream.of(kept)).filter(name -> !parameter(query, name).isEmpty())
                .map(name -> name + "=" + ValueHtml.encoded(parameter(query, name))).collect(Collectors.joining("&"));
    }

    void writeTimeline(String database, List<TableSchema> tables, PageQuery query, Html to) {
        writeFilters(database, tables, query, to);
        Request request = request(Request.Kind.LOG,
                FILTERS.stream().filter(name -> !parameter(query, name).isEmpty()).map(name -> "--" + name + "=" + parameter(query, name)));
        write(database, "Changes", to, (timeline, part) -> {
            Report report = timeline.report(request, query.get("all") == null);
            ActivityChart.draw(timeline.activity(request), address(query, "table", "client", "all"), report.times(), part);
            write(report, query, part);
        });
    }

    private static void writeFilters(String database, List<TableSchema> tables, PageQuery query, Html to) {
        to.add("<form id=\"filters\"><input type=\"hidden\" name=\"db\" value=\"%s\">", database);
        to.add("<select name=\"table\" aria-label=\"table\"><option value=\"\">all tables");
        tables.forEach(table -> to.add("<option%s>%s", table.name().equalsIgnoreCase(query.get("table")) ? " selected" : "", table.name()));
        to.add("</select>");
        for (String hint : List.of("client: any", "since: 10m, 7am", "until: now")) {
            String name = hint.substring(0, hint.indexOf(':'));
            to.add("<input type=\"search\" name=\"%s\" aria-label=\"%s\" placeholder=\"%s\" value=\"%s\">", name, name, hint, parameter(query, name));
        }
        to.add("<label><input type=\"checkbox\" name=\"all\"%s> include updates of nb_cfg and the like</label>", query.get("all") == null ? "" : " checked");
        to.add("<button>Show</button><a href=\"%s\">reset</a></form>", address(query));
    }

    void writeTransaction(String database, String id, Html to) {
        Request request = request(Request.Kind.SHOW, Stream.of(Objects.requireNonNullElse(TransactionId.parse(id), "?")));
        write(database, "Transaction", to, (timeline, part) -> write(timeline.report(request, false), null, part));
    }

    void writeRow(String database, String table, UuidAtom row, Html to) {
        Request request = request(Request.Kind.LOG, Stream.of(table + "/" + row));
        write(database, "History", to, (timeline, part) -> write(timeline.report(request, false), null, part));
    }

    private static Request request(Request.Kind kind, Stream<String> arguments) {
        return new Request(kind, Stream.concat(Stream.of("--zone=UTC", "--limit=" + TRANSACTIONS_SHOWN), arguments).toList());
    }

    private void write(String database, String title, Html to, BiConsumer<Timeline, Html> body) {
        to.add("<section id=\"history\"><h2>%s <small>times in UTC</small></h2>", title);
        try {
            to.add(read(audits.archiver(database), body, to.memory()));
        } catch (ArchiveException | NoRoomException e) {
            to.add("<p class=\"soft\">%s</p>", e.getMessage());
        }
        to.add("</section>");
    }

    private Html read(Archiver archiver, BiConsumer<Timeline, Html> body, Reservation memory) {
        if (archiver == null) {
            throw new ArchiveException("This server keeps no archive of this database, so it cannot show who changed what. "
                    + "To keep one, restart it with --archive. For a relay, open this page on its source.");
        } else if (reader.tryAcquire()) {
            Reservation partMemory = memory.part();
            CompletableFuture<Html> writing = CompletableFuture.supplyAsync(() -> archiver.read(partMemory, timeline -> {
                Html part = new Html(partMemory);
                body.accept(timeline, part);
                return part;
            }), task -> Thread.ofPlatform().daemon().name("http-archive").start(task)).whenComplete((done, failure) -> reader.release());
            try {
                return writing.copy().orTimeout(PATIENCE_MS, TimeUnit.MILLISECONDS).join();
            } catch (CompletionException e) {
                // This also stops a reader that is late.
                partMemory.close();
                if (e.getCause() instanceof ArchiveException || e.getCause() instanceof NoRoomException) {
                    throw (RuntimeException) e.getCause();
                } else if (!(e.getCause() instanceof TimeoutException)) {
                    throw e;
                }
            }
        }
        throw new ArchiveException("The archive did not respond in time. Reload this page, select a shorter range, or run \"understudy log\".");
    }

    /** @param query that of the timeline; null on the page of a row or a transaction */
    private static void write(Report report, PageQuery query, Html to) {
        String oldest = null;
        report.items().stream().filter(item -> item instanceof Report.Notice notice && notice.type().equals("lag"))
                .forEach(lag -> to.add("<p class=\"warn\">%s</p>", ((Report.Notice) lag).text()));
        for (Report.Item item : report.items().reversed()) {
            switch (item) {
                case Report.Notice notice when notice.type().equals("lag") -> { }
                case Report.Notice notice when notice.type().equals("limit") && query != null -> to.add("<p><a href=\"%s\">earlier transactions</a></p>",
                        address(query, "table", "client", "all", "since") + "&until=" + ValueHtml.encoded(oldest + "^"));
                case Report.Notice notice -> to.add("<p class=\"%s\">%s</p>", notice.type().equals("gap") ? "warn" : "soft", notice.text());
                case Report.Fold fold -> {
                    oldest = fold.firstId();
                    to.add("<p class=\"fold\"><a href=\"%s\">%s</a></p>",
                            address(query, "table", "client") + "&all=on&since=" + fold.firstId() + "&until=" + fold.lastId(), fold.text());
                }
                case Report.Entry entry -> {
                    oldest = entry.id();
                    write(report, entry, query == null, to);
                }
            }
        }
    }

    /** One line, which opens to the details. */
    private static void write(Report report, Report.Entry entry, boolean isOpen, Html to) {
        String address = "/history?db=" + ValueHtml.encoded(report.database());
        Map<String, String> fields = ClientIdentity.fields(entry.provenance().client());
        String client = Stream.of("cert", "program", "addr", "user", "socket").map(fields::get).filter(Objects::nonNull).findFirst().orElse("");
        to.add("<article id=\"t-%s\"><details%s><summary><time>%s</time> <a class=\"id\" href=\"%s\">%s</a> <a class=\"client\" href=\"%s\">%s</a>", entry.id(),
                isOpen ? " open" : "", time(entry.provenance().dateMs()), address + "&id=" + entry.id(), entry.id(),
                address + "&client=" + ValueHtml.encoded(client), ClientIdentity.printable(client));
        entry.counts().stream().sorted(Comparator.comparing((Report.Count count) -> !count.action().equals("deleted")).thenComparingInt(count -> -count.rows()))
                .limit(COUNTS_SHOWN).forEach(count -> to.add(" <span class=\"%s\">%s %s %s</span>", count.action(), NumberText.number(count.rows()),
                        count.table(), count.action()));
        to.add(" <small>%s</small></summary><pre>%s", ClientIdentity.printable(ReportText.brief(entry.provenance().comment())),
                ClientIdentity.printable(ReportText.client(entry.provenance())));
        new ReportText(report).body(entry, line -> to.add("\n%s", PlainText.line(ClientIdentity.printable(line))));
        to.add("</pre><p>");
        entry.counts().stream().flatMap(count -> count.examples().stream()).forEach(row -> to.add("<a href=\"%s\">%s</a> ",
                ValueHtml.address(report.database(), row.table().name(), "row", row.uuid().toString()),
                ClientIdentity.printable(Objects.requireNonNullElse(report.names().of(row.uuid()), RowNames.brief(row.uuid())))));
        to.add("</p><p>").command(List.of("understudy", "undo", entry.id(), "--db=" + report.database())).add("</p></details></article>");
    }
}
