package dev.understudy.server.http;

import dev.understudy.data.engine.ClientIdentity;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.serve.timeline.Archiver;
import dev.understudy.serve.timeline.Report;
import dev.understudy.serve.timeline.ReportText;
import dev.understudy.serve.timeline.Request;
import dev.understudy.server.assembly.Audits;
import dev.understudy.store.archive.ArchiveException;
import dev.understudy.store.archive.TransactionId;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/** The archived transactions of a database or of one row, newest first, as a part of a page. Thread-safe. */
final class HistorySection {
    private static final int TRANSACTIONS_SHOWN = 50;
    private static final int PATIENCE_MS = 3_000;

    private final Audits audits;
    /** The archive's disk may hang, and the thread that makes pages also serves the metrics. So one other thread at a time reads it. */
    private final Semaphore reader = new Semaphore(1);

    HistorySection(Audits audits) {
        this.audits = audits;
    }

    boolean hasArchive(String database) {
        return audits.archiver(database) != null;
    }

    /** @param until the id of the last transaction to show; null for the latest */
    void writeTimeline(String database, String until, Html to) {
        List<String> arguments = until == null ? List.of() : List.of("--until=" + until);
        write(database, "Changes", Request.Kind.LOG, arguments, true, to);
    }

    void writeTransaction(String database, String id, Html to) {
        write(database, "Transaction", Request.Kind.SHOW, List.of(Objects.requireNonNullElse(TransactionId.parse(id), "?")), false, to);
    }

    void writeRow(String database, String table, UuidAtom row, Html to) {
        write(database, "History", Request.Kind.LOG, List.of(table + "/" + row), false, to);
    }

    private void write(String database, String title, Request.Kind kind, List<String> arguments, boolean isPaged, Html to) {
        to.add("<section id=\"history\"><h2>%s <small>times in UTC</small></h2>", title);
        try {
            List<String> all = Stream.concat(Stream.of("--zone=UTC", "--limit=" + TRANSACTIONS_SHOWN), arguments.stream()).toList();
            write(database, read(audits.archiver(database), new Request(kind, all)), isPaged, to);
        } catch (ArchiveException e) {
            to.add("<p class=\"soft\">%s</p>", e.getMessage());
        }
        to.add("</section>");
    }

    private Report read(Archiver archiver, Request request) {
        if (archiver == null) {
            throw new ArchiveException("This server keeps no archive. Start it with --archive to see who changed what.");
        } else if (reader.tryAcquire()) {
            CompletableFuture<Report> report = CompletableFuture.supplyAsync(() -> archiver.timeline().report(request),
                    task -> Thread.ofPlatform().daemon().name("http-archive").start(task)).whenComplete((done, failure) -> reader.release());
            try {
                return report.copy().orTimeout(PATIENCE_MS, TimeUnit.MILLISECONDS).join();
            } catch (CompletionException e) {
                if (!(e.getCause() instanceof TimeoutException)) {
                    throw e.getCause() instanceof ArchiveException known ? known : e;
                }
            }
        }
        throw new ArchiveException("The archive is busy. \"understudy log\" waits for it.");
    }

    private static void write(String database, Report report, boolean isPaged, Html to) {
        ReportText text = new ReportText(report);
        String address = "/history?db=" + ValueHtml.encoded(database);
        String oldest = null;
        for (Report.Item item : report.items().reversed()) {
            switch (item) {
                case Report.Notice notice when notice.type().equals("limit") && isPaged ->
                        to.add("<p><a href=\"%s\">earlier transactions</a></p>", address + "&until=" + ValueHtml.encoded(oldest + "^"));
                case Report.Notice notice -> to.add("<p class=\"%s\">%s</p>", notice.type().matches("gap|lag") ? "warn" : "soft", notice.text());
                case Report.Entry entry -> {
                    oldest = entry.id();
                    to.add("<article id=\"t-%s\"><h3>%s <a class=\"id\" href=\"%s\">%s</a> <small>%s</small></h3><pre>%s</pre>", entry.id(),
                            report.times().format(entry.provenance().dateMs()), address + "&id=" + entry.id(), entry.id(),
                            ClientIdentity.printable(ReportText.client(entry.provenance())), String.join("\n", text.body(entry)));
                    entry.counts().stream().flatMap(count -> count.examples().stream()).forEach(row -> to.add("<a href=\"%s\">%s</a> ",
                            ValueHtml.address(database, row.table().name(), "row", row.uuid().toString()),
                            ClientIdentity.printable(Objects.requireNonNullElse(report.names().of(row.uuid()), RowNames.brief(row.uuid())))));
                    to.add("</article>");
                }
            }
        }
    }
}
