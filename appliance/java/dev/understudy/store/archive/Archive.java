package dev.understudy.store.archive;

import dev.understudy.base.memory.NoRoomException;
import dev.understudy.base.memory.Reservation;
import dev.understudy.base.vlog.LongWork;
import dev.understudy.data.json.JsonException;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.store.disk.DiskWatch;
import dev.understudy.store.disk.IoErrors;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** An archive as it was when it was opened for reading. It needs no server, and a server may write to it meanwhile. Used by one thread. */
public final class Archive {
    /** How often the directory is listed if the server closes the open segment just then. */
    private static final int LISTINGS_LIMIT = 5;
    private static final String FAULT_HINT = "; for the affected transactions, try another server's archive or a backup";
    /** The schemas, parsers and buffers of a reader, and what it keeps of each segment. */
    private static final int READER_BYTES = 256 << 10;
    private static final int SUMMARY_BYTES = 400;
    /** With this much room, a reader holds several segments in order to be faster. */
    private static final long SPARE_BYTES = 64 << 20;
    /** A larger segment is not read ahead. */
    private static final long AHEAD_LIMIT_BYTES = 4 << 20;

    private final ArchiveFiles files;
    private final Reservation memory;
    /** The parts for {@link #openFile} and {@link #readText}. */
    private final Reservation openMemory;
    private final Reservation textMemory;
    private final List<Segment> segments = new ArrayList<>();
    /** What is wrong where a {@link Segment.Start#FAULT} stands, by index. */
    private final Map<Integer, String> faults = new HashMap<>();
    private final Map<ByteBuffer, RowParser> parsers = new HashMap<>();
    private final Map<Integer, RowParser> segmentParsers = new HashMap<>();
    private final Map<Integer, Tally> countedTallies = new HashMap<>();
    private NavigableSet<Long> snapshots;
    /** Null if there is no open segment, or it has made room for another. */
    private OpenSegment.Stored openFile;
    /** The segment that was read last. */
    private int readIndex = -1;
    private SegmentText readText;

    /** Is shown transactions. */
    public interface Visitor {
        /**
         * Returns whether to continue.
         *
         * @param parser reads its rows under the schema that the database had then
         */
        boolean transaction(ArchivedTransaction transaction, RowParser parser);

        /** The start of a segment that does not continue the one before it. */
        default void boundary(int segment) {
        }

        /** A segment cannot be read. The scan continues if this returns. */
        default void damaged(ArchiveException fault) {
            throw fault;
        }
    }

    /**
     * Narrows a scan to the transactions that may concern something.
     *
     * @param key as in {@link SearchKeys}
     * @param text stands in each such transaction
     */
    public record Clue(long key, String text) {
        public static Clue ofRow(UuidAtom uuid) {
            return new Clue(SearchKeys.ofRow(uuid), "\"" + uuid + "\":");
        }

        public static Clue ofLabel(String label) {
            byte[] quoted = new JsonWriter().value(label).toByteArray();
            return new Clue(SearchKeys.ofLabel(label), new String(quoted, 1, quoted.length - 2, StandardCharsets.ISO_8859_1));
        }
    }

    private Archive(Path directory, Reservation memory) {
        files = new ArchiveFiles(directory);
        this.memory = memory;
        openMemory = memory.part();
        textMemory = memory.part();
    }

    /** The same archive, for another thread. */
    Archive copy(Reservation copyMemory) {
        Archive copy = new Archive(files.directory(), copyMemory);
        copy.segments.addAll(segments);
        copy.faults.putAll(faults);
        copy.snapshots = snapshots;
        copy.openFile = openFile;
        return copy;
    }

    /** Charges no server's budget. */
    public static Archive open(Path directory) {
        return open(directory, Reservation.ofProgram());
    }

    /** @param memory is charged for what the archive and its readers hold, so any of their methods may throw a {@link NoRoomException} */
    public static Archive open(Path directory, Reservation memory) {
        for (int listing = 1; ; listing++) {
            Archive archive = new Archive(directory, memory.part());
            try {
                archive.list();
            } catch (IOException e) {
                throw new ArchiveException(directory + ": the archive cannot be read: " + IoErrors.reason(e), e);
            }
            if (archive.faults.isEmpty() || listing == LISTINGS_LIMIT) {
                return archive;
            }
            archive.memory.close();
        }
    }

    private void list() throws IOException {
        Map<ArchiveFiles.Kind, NavigableSet<Long>> numbers = files.list();
        NavigableSet<Long> closed = numbers.get(ArchiveFiles.Kind.CLOSED);
        NavigableSet<Long> open = numbers.get(ArchiveFiles.Kind.OPEN);
        snapshots = numbers.get(ArchiveFiles.Kind.SNAPSHOT);
        if (closed.isEmpty() && open.isEmpty()) {
            throw new ArchiveException(files.directory() + ": there is no archive in this directory"
                    + "; give the directory of the server's --archive option, or of a backup");
        }
        NavigableSet<Long> all = new TreeSet<>(closed);
        all.addAll(open.isEmpty() ? Set.of() : Set.of(open.last()));
        memory.grow(READER_BYTES + (long) all.size() * SUMMARY_BYTES);
        // Retention removes a snapshot before its segments, so a segment that has a snapshot must be there.
        long next = snapshots.isEmpty() ? all.first() : Math.min(all.first(), snapshots.first());
        for (long number : all) {
            if (number > next) {
                String more = number > next + 1 ? ", along with the next " + (number - next - 1) + " segment(s)" : "";
                addFault(next, files.path(next, ArchiveFiles.Kind.CLOSED) + " is missing" + more);
            }
            add(number, closed.contains(number));
            next = number + 1;
        }
        if (!open.contains(all.last())) {
            addFault(next, files.path(next, ArchiveFiles.Kind.OPEN) + " is missing, and so are any segments after it");
        }
    }

    private void add(long number, boolean isClosed) {
        Path file = files.path(number, isClosed ? ArchiveFiles.Kind.CLOSED : ArchiveFiles.Kind.OPEN);
        try {
            OpenSegment.Stored stored = isClosed ? null : readOpen(file);
            Segment segment = isClosed ? ClosedSegment.summary(file) : stored.segment();
            if (segment.number() != number) {
                throw new IOException("it holds segment " + segment.number() + " instead of segment " + number);
            } else if (!segments.isEmpty() && !follows(segment, segments.getLast())) {
                addFault(number, file + " does not follow the segment before it: one of the two was altered, or belongs to another archive");
            }
            segments.add(segment);
            openFile = stored;
            if (!isClosed && stored.isDamaged()) {
                addFault(number, file + " is damaged after byte " + stored.lengthBytes());
            }
        } catch (IOException e) {
            addFault(number, file + " cannot be used: " + IoErrors.reason(e));
        }
    }

    private OpenSegment.Stored readOpen(Path file) throws IOException {
        openMemory.resize(Files.size(file));
        return OpenSegment.read(file);
    }

    private static boolean follows(Segment segment, Segment previous) {
        return previous.start() == Segment.Start.FAULT || (segment.previousHash().isEmpty() || segment.previousHash().equals(previous.hash()))
                && (segment.start() != Segment.Start.CONTINUES || segment.before().equals(previous.after()));
    }

    /** It starts just after the last transaction before it. */
    private void addFault(long number, String fault) {
        faults.put(segments.size(), fault);
        segments.add(Segment.empty(number, Segment.Start.FAULT, UuidAtom.ZERO, segments.isEmpty() ? 0 : segments.getLast().endMs() + 1, ""));
    }

    ArchiveFiles files() {
        return files;
    }

    /** For the memory of whatever is read from this archive. */
    public Reservation memory() {
        return memory;
    }

    boolean hasRoomToSpare() {
        return memory.roomBytes() >= SPARE_BYTES;
    }

    /** Releases the segments that it holds. They are read again when they are needed. */
    public void releaseText() {
        readIndex = -1;
        readText = null;
        textMemory.resize(0);
        openFile = null;
        openMemory.resize(0);
    }

    OpenSegment.Stored openFile() {
        return openFile;
    }

    public List<Segment> segments() {
        return segments;
    }

    public Point start() {
        return new Point(0, 0);
    }

    public Point end() {
        return new Point(segments.size() - 1, segments.getLast().count());
    }

    /** Differs from {@link #end} if the last files are missing or damaged. */
    public Point intactEnd() {
        int index = segments.size() - 1;
        while (index > 0 && faults.containsKey(index)) {
            index--;
        }
        return new Point(index, segments.get(index).count());
    }

    /** Reads the segment if its summary has none. */
    public Tally tally(int index) {
        return segments.get(index).tally() != null ? segments.get(index).tally() : countedTallies.computeIfAbsent(index, _ ->
                transactions(index).map(each -> Tally.of(each.provenance(), each.rows(parser(index)))).reduce(Tally.EMPTY, Tally::plus));
    }

    /** Those of one segment, oldest first. */
    public Stream<ArchivedTransaction> transactions(int index) {
        return IntStream.range(0, segments.get(index).count()).mapToObj(place -> transaction(index, place));
    }

    private ArchivedTransaction transaction(int index, int place) {
        return text(index).transaction(place, () -> text(index));
    }

    /**
     * Damage in other segments does not matter.
     *
     * @param id as {@link TransactionId#parse} returns it
     */
    public ArchivedTransaction find(String id) {
        List<ArchivedTransaction> found = new ArrayList<>();
        List<String> reasons = new ArrayList<>(List.of("the archive has no transaction " + id + " (\"understudy log\" lists the ids)"));
        scan(start(), end(), true, List.of(new Clue(SearchKeys.ofTransaction(id), "[\"" + id)), tolerating(reasons::add, (transaction, parser) -> {
            if (transaction.id().startsWith(id)) {
                found.add(transaction);
            }
            return found.isEmpty() || id.length() < TransactionId.DIGITS;
        }));
        if (found.size() != 1) {
            throw new ArchiveException(found.isEmpty() ? String.join("; ", reasons)
                    : id + " is ambiguous; use one of: " + found.stream().map(ArchivedTransaction::id).collect(Collectors.joining(", ")));
        }
        return found.getFirst();
    }

    /** A visitor of transactions that passes over damaged segments. */
    public static Visitor tolerating(Consumer<String> onDamage, Visitor visitor) {
        return new Visitor() {
            @Override
            public boolean transaction(ArchivedTransaction transaction, RowParser parser) {
                return visitor.transaction(transaction, parser);
            }

            @Override
            public void damaged(ArchiveException fault) {
                onDamage.accept(fault.getMessage());
            }
        };
    }

    /**
     * Visits the transactions between two points.
     *
     * @param clues any of which makes a transaction worth visiting; null for all transactions
     */
    public void scan(Point from, Point to, boolean isNewestFirst, List<Clue> clues, Visitor visitor) {
        int count = to.segment() - from.segment() + 1;
        int last = isNewestFirst ? from.segment() : to.segment();
        try (LongWork work = LongWork.begin("reading the archive", count); Reservation aheadMemory = memory.part()) {
            ReadAhead ahead = clues != null && hasRoomToSpare() && aheadMemory.tryGrow(AHEAD_LIMIT_BYTES)
                    ? new ReadAhead(last, index -> readAhead(index, clues)) : null;
            for (int done = 0; done < count; work.reach(++done)) {
                int index = isNewestFirst ? to.segment() - done : from.segment() + done;
                boolean isBoundary = index > from.segment() && segments.get(index).start() != Segment.Start.CONTINUES && !faults.containsKey(index);
                if (isBoundary && !isNewestFirst) {
                    visitor.boundary(index);
                }
                BitSet wanted = new BitSet();
                wanted.set(0, index == to.segment() ? to.count() : segments.get(index).count());
                wanted.clear(0, index == from.segment() ? from.count() : 0);
                try {
                    requireIntact(index);
                    wanted = narrow(index, wanted, clues, ahead);
                    if (!wanted.isEmpty()) {
                        text(index);
                    }
                } catch (ArchiveException e) {
                    visitor.damaged(e);
                    continue;
                }
                if (!visit(index, wanted, isNewestFirst, visitor)) {
                    return;
                } else if (isBoundary && isNewestFirst) {
                    visitor.boundary(index);
                }
            }
        }
    }

    /** Thread-safe. */
    private SegmentText readAhead(int index, List<Clue> clues) {
        Segment segment = segments.get(index);
        return segment.isOpen() || segment.textBytes() > AHEAD_LIMIT_BYTES || faults.containsKey(index) || matching(index, clues).isEmpty() ? null
                : loadClosed(index, segment);
    }

    /** @param ahead may be null */
    private BitSet narrow(int index, BitSet wanted, List<Clue> clues, ReadAhead ahead) {
        if (clues == null || wanted.isEmpty()) {
            return wanted;
        }
        List<Clue> matching = matching(index, clues);
        SegmentText early = matching.isEmpty() || ahead == null ? null : ahead.take(index);
        if (early != null) {
            textMemory.resize(segments.get(index).textBytes());
            remember(index, early);
        }
        BitSet found = matching.isEmpty() ? new BitSet() : text(index).holding(matching.stream().map(Clue::text).toList());
        found.and(wanted);
        return found;
    }

    /** The clues that a segment's filter does not rule out. Thread-safe. */
    private List<Clue> matching(int index, List<Clue> clues) {
        Path file = files.path(segments.get(index).number(), ArchiveFiles.Kind.CLOSED);
        byte[] filter = segments.get(index).isOpen() ? null : read(file, () -> ClosedSegment.filter(file));
        return clues.stream().filter(clue -> filter == null || SearchKeys.mayHold(filter, clue.key())).toList();
    }

    private boolean visit(int index, BitSet wanted, boolean isNewestFirst, Visitor visitor) {
        int[] places = wanted.stream().toArray();
        for (int i = 0; i < places.length; i++) {
            if (!visitor.transaction(transaction(index, places[isNewestFirst ? places.length - 1 - i : i]), parser(index))) {
                return false;
            }
        }
        return true;
    }

    public void requireIntact(int index) {
        if (faults.containsKey(index)) {
            throw new ArchiveException(faults.get(index) + afterFault(index) + FAULT_HINT);
        }
    }

    private String afterFault(int index) {
        return index + 1 < segments.size() ? "; the next segment starts at " + Instant.ofEpochMilli(segments.get(index + 1).startMs()) : "";
    }

    SegmentText text(int index) {
        if (index != readIndex) {
            requireIntact(index);
            remember(index, load(index));
        }
        return readText;
    }

    private SegmentText load(int index) {
        Segment segment = segments.get(index);
        if (!segment.isOpen() && !hasRoomToSpare()) {
            releaseText();
        }
        readIndex = -1;
        readText = null;
        textMemory.resize(segment.isOpen() ? 0 : segment.textBytes());
        return segment.isOpen() ? loadOpen(index, segment) : loadClosed(index, segment);
    }

    /** Thread-safe. */
    private SegmentText loadClosed(int index, Segment segment) {
        Path file = files.path(segment.number(), ArchiveFiles.Kind.CLOSED);
        return read(file, () -> ClosedSegment.lines(file, index, segment));
    }

    /** If it has to be read again, it may have grown or been closed since. It still begins with the same transactions. */
    private SegmentText loadOpen(int index, Segment listed) {
        Path file = files.path(listed.number(), ArchiveFiles.Kind.OPEN);
        SegmentText text = read(file, () -> {
            try {
                openFile = openFile == null ? readOpen(file) : openFile;
                return openFile.lines(file, index);
            } catch (NoSuchFileException closedSince) {
                Segment closed = ClosedSegment.summary(files.path(listed.number(), ArchiveFiles.Kind.CLOSED));
                textMemory.resize(closed.textBytes());
                return loadClosed(index, closed);
            }
        });
        if (text.count() < listed.count()) {
            throw SegmentText.miscounted(file, listed);
        }
        return text;
    }

    private void remember(int index, SegmentText text) {
        segmentParsers.put(index, parsers.computeIfAbsent(ByteBuffer.wrap(text.schemaText()), _ -> new RowParser(text.schema())));
        readText = text;
        readIndex = index;
    }

    /** Reads rows under the schema that the database had in a segment. */
    public RowParser parser(int segment) {
        if (!segmentParsers.containsKey(segment)) {
            text(segment);
        }
        return segmentParsers.get(segment);
    }

    /** The snapshot before a segment; null if it has none. */
    Path snapshot(int index) {
        Segment segment = segments.get(index);
        return segment.start() != Segment.Start.FAULT && snapshots.contains(segment.number()) ? files.path(segment.number(), ArchiveFiles.Kind.SNAPSHOT) : null;
    }

    /** The last segment up to this one that does not continue another. */
    private int lastBoundary(int segment) {
        int index = segment;
        while (index > 0 && segments.get(index).start() == Segment.Start.CONTINUES) {
            index--;
        }
        return index;
    }

    /** The segments whose snapshots lead to a segment by transactions alone, the nearest first. */
    List<Integer> bases(int index) {
        return IntStream.range(lastBoundary(index), segments.size()).takeWhile(each -> each <= index || segments.get(each).start() == Segment.Start.CONTINUES)
                .filter(each -> snapshot(each) != null).boxed().sorted(Comparator.comparingInt(each -> Math.abs(each - index))).toList();
    }

    /** Reads every file. Returns what is damaged or missing, by the numbers of the files. */
    public NavigableMap<Long, String> check() {
        NavigableMap<Long, String> found = new TreeMap<>();
        try (LongWork work = LongWork.begin("checking the archive", segments.size())) {
            for (int index = 0; index < segments.size(); work.reach(++index)) {
                long number = segments.get(index).number();
                check(index).ifPresent(fault -> found.put(number, fault));
            }
        }
        return found;
    }

    /** Reads a segment and its snapshot, and returns what is wrong with them. */
    public Optional<String> check(int index) {
        try {
            requireIntact(index);
            Segment segment = segments.get(index);
            if (segment.isOpen()) {
                text(index);
            } else {
                Path file = files.path(segment.number(), ArchiveFiles.Kind.CLOSED);
                parsers.computeIfAbsent(ByteBuffer.wrap(read(file, () -> ClosedSegment.check(file, segment))),
                        schemaText -> new RowParser(SegmentText.schema(file, schemaText.array())));
            }
            if (snapshot(index) != null) {
                readSnapshot(index, new SnapshotFile.Visitor() { });
            } else if (segment.start() != Segment.Start.CONTINUES || index == 0 && bases(index).isEmpty()) {
                throw missingSnapshot(index);
            }
            return Optional.empty();
        } catch (ArchiveException e) {
            return Optional.of(e.getMessage());
        }
    }

    /** Why no snapshot leads to a segment. */
    ArchiveException missingSnapshot(int segment) {
        int index = lastBoundary(segment);
        requireIntact(index);
        return new ArchiveException(files.path(segments.get(index).number(), ArchiveFiles.Kind.SNAPSHOT) + " is missing" + FAULT_HINT);
    }

    void readSnapshot(int index, SnapshotFile.Visitor visitor) {
        read(snapshot(index), () -> {
            SnapshotFile.read(snapshot(index), segments.get(index).before(), visitor);
            return null;
        });
    }

    static <T> T read(Path file, DiskWatch.Io<T> reading) {
        try {
            return reading.call();
        } catch (IOException e) {
            throw new ArchiveException(file + " cannot be used: " + IoErrors.reason(e)
                    + (e instanceof AccessDeniedException ? "; check the file's owner and mode, and which user reads it" : FAULT_HINT), e);
        } catch (JsonException e) {
            throw damaged(file, e.getMessage());
        }
    }

    static ArchiveException damaged(Path file, String how) {
        return new ArchiveException(file + " is damaged: " + how + FAULT_HINT);
    }
}
