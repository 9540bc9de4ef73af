package dev.understudy.serve.timeline;

import dev.understudy.base.memory.Account;
import dev.understudy.base.memory.NoRoomException;
import dev.understudy.base.memory.Reservation;
import dev.understudy.base.memory.Use;
import dev.understudy.data.engine.ClientIdentity;
import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.serve.transact.ServedDatabase;
import dev.understudy.store.archive.Archive;
import dev.understudy.store.archive.ArchiveException;
import dev.understudy.store.archive.ArchivedTransaction;
import dev.understudy.store.archive.Contents;
import dev.understudy.store.archive.ContentsComparison;
import dev.understudy.store.archive.NetDeltas;
import dev.understudy.store.archive.PastContents;
import dev.understudy.store.archive.Point;
import dev.understudy.store.archive.RowDelta;
import dev.understudy.store.archive.RowKey;
import dev.understudy.store.archive.RowParser;
import dev.understudy.store.archive.Segment;
import dev.understudy.store.disk.FileLocks;
import dev.understudy.store.disk.LocalDisk;
import dev.understudy.store.storage.DatabaseCreator;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Carries out one command about the past of a database. Failures are {@link ArchiveException}s. It waits for the disk. Used by one thread. */
public final class Timeline {
    /** The last words of an undo or a restore that has nothing to do. */
    public static final String NOTHING_TO_CHANGE = "the database already has these contents";
    /** Precedes the fingerprint of a plan. */
    public static final String CONFIRMATION = "to commit exactly this: --yes --plan=";
    public static final String PLAN_CHANGED = "nothing was changed: the plan differs from the one that was confirmed";
    /** How often the text of an answer exists on its way to the control socket. */
    private static final int TEXT_COPIES = 7;

    private final Archive archive;
    /** Null without a server. */
    private final ServedDatabase database;
    /** Why the archive may lack the latest transactions; or null. */
    private final String lag;
    /** Null unless the command may change the database. */
    private final Leader leader;
    /** Is charged for the old rows that a snapshot of the database keeps. Null without a server. */
    private final Account pins;
    private final Names names;
    private Contents present;

    Timeline(Archive archive, ServedDatabase database, String lag, Leader leader, Account pins) {
        this.archive = archive;
        this.database = database;
        this.lag = lag;
        this.leader = leader;
        this.pins = pins;
        this.names = new Names(archive.memory());
    }

    /** For an archive alone, which may be a copy. */
    public static Timeline of(Path directory) {
        return of(directory, "the server may have later transactions; use \"now\" for the end of the archive");
    }

    /** @param lag null if its server has just confirmed that it is up to date */
    public static Timeline of(Path directory, String lag) {
        return new Timeline(Archive.open(directory), null, lag, null, null);
    }

    private Moments moments(Request request) {
        return new Moments(archive, request.times(), lag);
    }

    public Activity activity(Request request) {
        return Activity.of(archive, request);
    }

    /** The answer as text or JSON. */
    public String answer(Request request) {
        return answer(request, Reservation.unlimited());
    }

    /** @param memory is charged for the text */
    String answer(Request request, Reservation memory) {
        Report report = report(request, Report.Style.COMMAND);
        archive.releaseText();
        try {
            return format(report, request, length -> memory.grow((long) TEXT_COPIES * length));
        } catch (NoRoomException e) {
            if (!isCommitted(report.items())) {
                throw e;
            }
            return format(new Report(report.kind(), report.database(), List.of(report.items().getLast()), names, report.times()), request, _ -> { });
        }
    }

    /** The operator must learn that, even if there is no memory for the details. */
    private static boolean isCommitted(List<Report.Item> items) {
        return !items.isEmpty() && items.getLast() instanceof Report.Notice last && last.type().equals(Revision.COMMITTED);
    }

    private static String format(Report report, Request request, IntConsumer growth) {
        return request.option("json") == null ? new ReportText(report).text(growth) : ReportJson.of(report, growth);
    }

    public Report report(Request request, Report.Style style) {
        try {
            Stream.concat(request.selected().stream(), request.excluded().stream()).map(RowPattern::table).forEach(this::requireTable);
            List<Report.Item> items = new ArrayList<>(switch (request.kind()) {
                case LOG -> log(request, style);
                case SHOW -> show(request);
                case DIFF -> narrowIfNeeded(request, isNarrow -> diff(request, isNarrow));
                case UNDO -> revision(request).run(new Undo(moments(request), request, database.schema()));
                case RESTORE -> narrowIfNeeded(request, isNarrow -> restore(request, isNarrow));
            });
            if (lag != null && database != null) {
                items.addFirst(new Report.Notice("lag", lag));
            }
            names.find(items, this::present, archive);
            return new Report(request.kind(), schema().name(), items, names, request.times());
        } catch (OvsdbException e) {
            throw new ArchiveException("a value in the archive does not match the schema: " + ClientIdentity.printable(e.getMessage())
                    + "; use another server's archive or a backup", e);
        }
    }

    private DatabaseSchema schema() {
        return database != null ? database.schema() : archive.parser(archive.intactEnd().segment()).schema();
    }

    private void requireTable(String name) {
        if (name != null && schema().tables().stream().noneMatch(table -> table.name().equalsIgnoreCase(name))) {
            throw new ArchiveException("database " + schema().name() + " has no table " + name + "; choose from: "
                    + String.join(", ", schema().tables().stream().map(TableSchema::name).sorted().toList()));
        }
    }

    private Contents present() {
        if (present == null && database != null && database.model().isAvailable()) {
            DatabaseSnapshot snapshot = Revision.moment(database).snapshot();
            database.monitors().snapshots().pin(snapshot.tables(), pins, Use.SNAPSHOTS);
            present = Contents.of(snapshot);
        } else if (present == null) {
            present = PastContents.open(archive, archive.intactEnd(), archive.parser(archive.intactEnd().segment()));
        }
        return present;
    }

    private Revision revision(Request request) {
        if (leader == null) {
            throw new ArchiveException(request.kind().word() + " changes a running database, so it does not accept --archive"
                    + (request.kind() == Request.Kind.RESTORE ? " without --output" : ""));
        }
        return new Revision(archive, database, leader, request, names);
    }

    private List<Report.Item> log(Request request, Report.Style style) {
        Moments moments = moments(request);
        LogScope scope = new LogScope(moments, request, this::present);
        return request.option("summary") != null ? LogSummary.run(moments, request, scope)
                : new LogSearch(moments, request, scope, style, new Bookkeeping(schema().name())).run();
    }

    private List<Report.Item> show(Request request) {
        ArchivedTransaction transaction = moments(request).transaction(request.operands().getFirst());
        RowParser parser = archive.parser(transaction.after().segment());
        Report.Entry entry = Report.Entry.of(transaction, transaction.rows(parser, request::isOfTable), request.limit(), archive.memory());
        names.want(entry);
        names.learnWanted(transaction, parser);
        return List.of(entry);
    }

    /** A command that selects rows still reports on the others. If there is no room for those, it runs again without them. */
    private static List<Report.Item> narrowIfNeeded(Request request, Function<Boolean, List<Report.Item>> command) {
        try {
            return command.apply(false);
        } catch (NoRoomException e) {
            if (request.selected().isEmpty()) {
                throw e;
            }
            return command.apply(true);
        }
    }

    private List<Report.Item> restore(Request request, boolean isNarrow) {
        Revision revision = revision(request);
        try (Restore restore = new Restore(moments(request), request, database, isNarrow)) {
            List<Report.Item> items = new ArrayList<>(revision.run(restore));
            if (isNarrow) {
                items.addFirst(new Report.Notice("omitted", "left out: the rows that are not selected keep their current values, and are too many to list"));
            }
            return items;
        }
    }

    private List<Report.Item> diff(Request request, boolean isNarrow) {
        Moments moments = moments(request);
        Point from = moments.afterOrEnd(request.operands().getFirst());
        Point to = moments.afterOrEnd(request.operands().size() == 1 ? "now" : request.operands().getLast());
        RowParser parser = archive.parser(Math.max(from.segment(), to.segment()));
        try (NetDeltas changes = Objects.requireNonNullElseGet(netChanges(archive, from, to, parser, isNarrow ? () -> request::isOfTable : null),
                () -> PastContents.read(archive, from, parser, first -> PastContents.read(archive, to, parser,
                        second -> ContentsComparison.changes(first, second, archive.memory()))))) {
            archive.releaseText();
            List<RowDelta> rows = changes.rows();
            Report.Entry entry = Report.Entry.of(null, rows.stream().filter(row -> request.isOfTable(row.key())), request.limit(), archive.memory());
            names.want(entry);
            names.learn(rows.stream().filter(row -> names.isWanted(row.key())).toList());
            return List.of(entry.rowCount() == 0 ? new Report.Notice("unchanged", "there is no difference") : entry);
        }
    }

    /**
     * What leads from one point to another, in either direction. Null if anything but intact transactions lies between them.
     *
     * @param wanted finds the rows to sum up; null for all
     */
    static NetDeltas netChanges(Archive archive, Point from, Point to, RowParser parser, Supplier<Predicate<RowKey>> wanted) {
        if (archive.segments().subList(Math.min(from.segment(), to.segment()) + 1, Math.max(from.segment(), to.segment()) + 1).stream()
                .anyMatch(segment -> segment.start() != Segment.Start.CONTINUES)) {
            return null;
        }
        try {
            return wanted == null ? NetDeltas.between(archive, from, to, parser) : NetDeltas.between(archive, from, to, parser, wanted.get());
        } catch (ArchiveException damaged) {
            return null;
        }
    }

    /** Writes the database of a moment to a new file. Returns a line that says what the file holds. */
    public String restore(Request request, Path output) {
        if (request.isPartial() || request.option("plan") != null) {
            throw new ArchiveException("--output writes a whole database, so it cannot be combined with --table, --row, --exclude, --keep-later or --plan");
        }
        Moments moments = moments(request);
        Point point = moments.surviving(moments.afterOrEnd(request.option("to")), request.option("to"));
        RowParser parser = archive.parser(point.segment());
        String text = describe(point, request.times());
        PastContents.read(archive, point, parser, contents -> {
            new DatabaseCreator(new FileLocks(), new LocalDisk())
                    .create(output, channel -> contents.write(channel, "restored " + text, request.times().nowMs()));
            return output;
        });
        return request.option("json") == null ? "wrote " + output + ": " + text + "\n"
                : format(new Report(request.kind(), parser.schema().name(), List.of(new Report.Notice("written", text)), names, request.times()), request,
                        _ -> { });
    }

    /** @throws ArchiveException if this is the archive of another database */
    public void requireDatabase(String name) {
        if (!schema().name().equals(name)) {
            throw new ArchiveException("the archive holds database " + schema().name() + ", not " + name + "; check --db and --archive");
        }
    }

    /** One row of each table that has any, by the table's name. Reads the whole database. */
    public Map<String, UuidAtom> sampleRows() {
        Map<String, UuidAtom> rows = new HashMap<>();
        present().forEachRow(_ -> true, (table, row) -> rows.putIfAbsent(table.name(), row.uuid()));
        return rows;
    }

    /** Says which state the archive ends with. */
    public String describeEnd(TimeText times) {
        return describe(archive.intactEnd(), times);
    }

    public static String describeEnd(Archive archive, TimeText times) {
        return new Timeline(archive, null, null, null, null).describeEnd(times);
    }

    private String describe(Point point, TimeText times) {
        return archive.parser(point.segment()).schema().name() + " as it was after " + archive.transactions(point.segment()).limit(point.count())
                .reduce((_, later) -> later).map(last -> "transaction " + last.id() + " of " + times.format(last.provenance().dateMs()))
                .orElse("the transactions up to " + times.format(archive.segments().get(point.segment()).startMs()));
    }
}
