package dev.understudy.server.http;

import dev.understudy.base.memory.NoRoomException;
import dev.understudy.base.memory.Reservation;
import dev.understudy.base.vlog.PlainText;
import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.engine.TableSnapshot;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.serve.timeline.Archiver;
import dev.understudy.serve.timeline.Report;
import dev.understudy.serve.timeline.Request;
import dev.understudy.serve.timeline.Summary;
import dev.understudy.serve.timeline.Timeline;
import dev.understudy.server.assembly.Audits;
import dev.understudy.store.archive.ArchiveException;
import dev.understudy.store.archive.RowLabels;
import dev.understudy.store.archive.TransactionId;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.TreeSet;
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
    private static final int SIMILAR_NAMES_SHOWN = 20;
    private static final int NAME_LIMIT_CHARACTERS = 200;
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

    /** @param contents null if the database is not available */
    void writeTimeline(String database, DatabaseSnapshot contents, PageQuery query, Html to) {
        writeFilters(database, contents == null ? List.of() : contents.schema().tables(), query, to);
        String name = parameter(query, "name");
        String table = parameter(query, "table");
        Stream<String> rows = name.isEmpty() ? Stream.empty() : Stream.of((table.matches("\\w+") ? table : "*") + "/" + name);
        Request request = request(Request.Kind.LOG, Stream.concat(rows,
                FILTERS.stream().filter(filter -> !parameter(query, filter).isEmpty()).map(filter -> "--" + filter + "=" + parameter(query, filter))));
        boolean isShown = write(database, name.isEmpty() ? "Changes" : "History of " + PlainText.line(name, NAME_LIMIT_CHARACTERS), to, (timeline, part) -> {
            Report report = timeline.report(request, query.get("all") == null ? Report.Style.FOLDED_PAGE : Report.Style.PAGE);
            if (name.isEmpty()) {
                ActivityChart.draw(timeline.activity(request), address(query, "table", "client", "all"), report.times(), part);
            }
            write(report, address(query, "name", "table", "client", "all", "since"), address(query, "name", "table", "client"), part);
        });
        if (!isShown && !name.isEmpty() && contents != null && hasArchive(database)) {
            writeSimilarNames(contents, query, to);
        }
    }

    /** The archive finds only whole names, so a part of one is looked up among the present rows. */
    private static void writeSimilarNames(DatabaseSnapshot contents, PageQuery query, Html to) {
        String wanted = parameter(query, "name");
        String part = wanted.toLowerCase(Locale.ROOT);
        String chosenTable = parameter(query, "table");
        TreeSet<String> names = new TreeSet<>();
        for (TableSnapshot table : contents.tables()) {
            if (chosenTable.isEmpty() ? RowLabels.hasNameColumn(table.schema()) : chosenTable.equalsIgnoreCase(table.schema().name())) {
                RowLabels labels = new RowLabels(table.schema());
                table.forEach(row -> labels.forEachLabel(row::get, label -> {
                    if (label.length() <= NAME_LIMIT_CHARACTERS && label.toLowerCase(Locale.ROOT).contains(part) && !label.equals(wanted) && names.add(label)
                            && names.size() > SIMILAR_NAMES_SHOWN) {
                        names.removeLast();
                    }
                }));
            }
        }
        if (!names.isEmpty()) {
            to.add("<section id=\"similar\"><h2>Similar names%s</h2><p>", names.size() < SIMILAR_NAMES_SHOWN ? "" : ": the first " + SIMILAR_NAMES_SHOWN);
            names.forEach(name -> to.add("<a href=\"%s\">%s</a> ", address(query, "table", "client", "all", "since", "until") + "&name="
                    + ValueHtml.encoded(name), PlainText.line(name)));
            to.add("</p></section>");
        }
    }

    private static void writeFilters(String database, List<TableSchema> tables, PageQuery query, Html to) {
        to.add("<form id=\"filters\"><input type=\"hidden\" name=\"db\" value=\"%s\">", database);
        to.add("<input type=\"search\" name=\"name\" aria-label=\"name\" placeholder=\"name or UUID of a port, a chassis or any other row\" value=\"%s\">",
                parameter(query, "name"));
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
        write(database, "Transaction", to, (timeline, part) -> write(timeline.report(request, Report.Style.PAGE), null, null, part));
    }

    void writeRow(String database, String table, UuidAtom row, Html to) {
        Request request = request(Request.Kind.LOG, Stream.of(table + "/" + row));
        String address = "/history?db=" + ValueHtml.encoded(database) + "&table=" + ValueHtml.encoded(table) + "&name=" + row;
        write(database, "History", to, (timeline, part) -> write(timeline.report(request, Report.Style.PAGE), address + "&all=on", null, part));
    }

    private static Request request(Request.Kind kind, Stream<String> arguments) {
        return new Request(kind, Stream.concat(Stream.of("--zone=UTC", "--limit=" + TRANSACTIONS_SHOWN), arguments).toList());
    }

    /** Returns false if it has written an error instead. */
    private boolean write(String database, String title, Html to, BiConsumer<Timeline, Html> body) {
        to.add("<section id=\"history\"><h2>%s <small>times in UTC</small></h2>", title);
        try {
            to.add(read(audits.archiver(database), body, to.memory())).add("</section>");
            return true;
        } catch (ArchiveException | NoRoomException e) {
            to.add("<p class=\"soft\">%s</p></section>", e.getMessage());
            return false;
        }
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

    /**
     * @param earlierAddress of the list, without an end; null for a single transaction
     * @param foldAddress of the list, without a range; null if nothing is folded
     */
    private static void write(Report report, String earlierAddress, String foldAddress, Html to) {
        String oldest = null;
        report.items().stream().filter(item -> item instanceof Report.Notice notice && notice.type().equals("lag"))
                .forEach(lag -> to.add("<p class=\"warn\">%s</p>", ((Report.Notice) lag).text()));
        for (Report.Item item : report.items().reversed()) {
            switch (item) {
                case Report.Notice notice when notice.type().equals("lag") -> { }
                case Report.Notice notice when notice.type().equals("limit") -> to.add("<p><a href=\"%s\">earlier transactions</a></p>",
                        earlierAddress + "&until=" + ValueHtml.encoded(oldest + "^"));
                case Report.Notice notice -> to.add("<p class=\"%s\">%s</p>", notice.type().equals("gap") ? "warn" : "soft", notice.text());
                case Report.Fold fold -> {
                    oldest = fold.firstId();
                    to.add("<p class=\"fold\"><a href=\"%s\">%s</a></p>",
                            foldAddress + "&all=on&since=" + fold.firstId() + "&until=" + fold.lastId(), fold.text());
                }
                case Report.Entry entry -> {
                    oldest = entry.id();
                    new TransactionHtml(report, entry, to).write();
                }
                case Summary _ -> throw new IllegalArgumentException("internal error: a page has requested a summary");
            }
        }
    }
}
