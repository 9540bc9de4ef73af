package dev.understudy.serve.timeline;

import dev.understudy.data.engine.ClientIdentity;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.serve.transact.ServedDatabase;
import dev.understudy.store.archive.Archive;
import dev.understudy.store.archive.ArchiveException;
import dev.understudy.store.archive.ArchivedTransaction;
import dev.understudy.store.archive.Contents;
import dev.understudy.store.archive.NetDeltas;
import dev.understudy.store.archive.PastContents;
import dev.understudy.store.archive.Point;
import dev.understudy.store.archive.RowDelta;
import dev.understudy.store.archive.RowParser;
import dev.understudy.store.archive.Segment;
import dev.understudy.store.disk.FileLocks;
import dev.understudy.store.disk.LocalDisk;
import dev.understudy.store.storage.DatabaseCreator;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Carries out one command about the past of a database. Failures are {@link ArchiveException}s. It waits for the disk. Used by one thread. */
public final class Timeline {
    /** The last words of an undo or a restore that has nothing to do. */
    public static final String NOTHING_TO_CHANGE = "the database already has these contents";

    private final Archive archive;
    /** Null without a server. */
    private final ServedDatabase database;
    /** Why the archive may lack the latest transactions; or null. */
    private final String lag;
    private final Names names = new Names();
    private Contents present;

    Timeline(Archive archive, ServedDatabase database, String lag) {
        this.archive = archive;
        this.database = database;
        this.lag = lag;
    }

    /** For an archive alone, which may be a copy. */
    public static Timeline of(Path directory) {
        return new Timeline(Archive.open(directory), null, null);
    }

    /** The answer as text or JSON. */
    public String answer(Request request) {
        Report report = report(request);
        return request.option("json") == null ? new ReportText(report).text() : ReportJson.of(report);
    }

    public Report report(Request request) {
        try {
            requireTable(request.option("table"));
            List<Report.Item> items = new ArrayList<>(switch (request.kind()) {
                case LOG -> new LogSearch(archive, request, this::present).run();
                case SHOW -> show(request);
                case DIFF -> diff(request);
                case UNDO -> revision(request).undo();
                case RESTORE -> revision(request).restore();
            });
            if (lag != null) {
                items.addFirst(new Report.Notice("lag", lag));
            }
            items.stream().filter(Report.Entry.class::isInstance).forEach(item -> names.want((Report.Entry) item));
            names.resolve(this::present, archive);
            return new Report(schema().name(), items, names, request.times());
        } catch (OvsdbException e) {
            throw new ArchiveException("a value in the archive does not fit the schema: " + ClientIdentity.printable(e.getMessage()), e);
        }
    }

    private DatabaseSchema schema() {
        return database != null ? database.schema() : archive.parser(lastIntact()).schema();
    }

    private int lastIntact() {
        int index = archive.end().segment();
        while (index > 0 && archive.segments().get(index).start() == Segment.Start.FAULT) {
            index--;
        }
        return index;
    }

    private void requireTable(String name) {
        if (name != null && schema().tables().stream().noneMatch(table -> table.name().equalsIgnoreCase(name))) {
            throw new ArchiveException("database " + schema().name() + " has no table " + name);
        }
    }

    private Contents present() {
        if (present == null) {
            present = database != null && database.model().isAvailable() ? Contents.of(Revision.moment(database).snapshot())
                    : new PastContents(archive, archive.end(), archive.parser(archive.end().segment()));
        }
        return present;
    }

    private Revision revision(Request request) {
        if (database == null) {
            throw new ArchiveException(request.kind().word() + " changes a running database, so it does not take --archive"
                    + (request.kind() == Request.Kind.RESTORE ? " without --output" : ""));
        }
        return new Revision(archive, database, request, names);
    }

    private List<Report.Item> show(Request request) {
        ArchivedTransaction transaction = new Moments(archive, request.times()).transaction(request.operands().getFirst());
        List<RowDelta> rows = transaction.rows(archive.parser(transaction.after().segment()));
        names.learn(rows);
        return List.of(Report.Entry.of(transaction, request.ofTable(rows), request.limit()));
    }

    private List<Report.Item> diff(Request request) {
        Moments moments = new Moments(archive, request.times());
        Point from = moments.state(request.operands().getFirst());
        Point to = moments.state(request.operands().size() == 1 ? "now" : request.operands().getLast());
        RowParser parser = archive.parser(Math.max(from.segment(), to.segment()));
        NetDeltas changes = Objects.requireNonNullElseGet(netChanges(archive, from, to, parser),
                () -> new PastContents(archive, from, parser).changesTo(new PastContents(archive, to, parser)));
        names.learn(changes.rows());
        List<RowDelta> rows = request.ofTable(changes.rows());
        return List.of(rows.isEmpty() ? new Report.Notice("unchanged", "there is no difference") : Report.Entry.of(null, rows, request.limit()));
    }

    /** What leads from one point to another, in either direction. Null if more than transactions lies between them. */
    static NetDeltas netChanges(Archive archive, Point from, Point to, RowParser parser) {
        return archive.segments().subList(Math.min(from.segment(), to.segment()) + 1, Math.max(from.segment(), to.segment()) + 1).stream()
                .anyMatch(segment -> segment.start() != Segment.Start.CONTINUES && segment.start() != Segment.Start.FAULT)
                ? null : NetDeltas.between(archive, from, to, parser);
    }

    /** Writes the database of a moment to a new file. Returns a line that says what the file holds. */
    public String restore(Request request, Path output) {
        Point point = new Moments(archive, request.times()).state(request.option("to"));
        Point start = new Point(point.segment(), 0);
        String[] after = {"the transactions up to " + request.times().format(archive.segments().get(point.segment()).startMs())};
        archive.scan(start, point, true, null, (transaction, parser) -> {
            after[0] = "transaction " + transaction.id() + " of " + request.times().format(transaction.provenance().dateMs());
            return false;
        });
        PastContents contents = new PastContents(archive, point, archive.parser(point.segment()));
        String text = contents.schema().name() + " as it was after " + after[0];
        new DatabaseCreator(new FileLocks(), new LocalDisk()).create(output, channel -> contents.write(channel, "restored " + text, request.times().nowMs()));
        return request.option("json") == null ? "wrote " + output + ": " + text + "\n"
                : ReportJson.of(new Report(contents.schema().name(), List.of(new Report.Notice("written", text)), names, request.times()));
    }
}
