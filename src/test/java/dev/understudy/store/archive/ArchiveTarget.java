package dev.understudy.store.archive;

import com.github.luben.zstd.Zstd;
import dev.understudy.data.engine.AccessControl;
import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.EffortLimit;
import dev.understudy.data.engine.Provenance;
import dev.understudy.data.engine.TransactOutcome;
import dev.understudy.data.engine.TransactRequest;
import dev.understudy.data.engine.TransactionContext;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.schema.SchemaReader;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.fuzz.FuzzTarget;
import dev.understudy.fuzz.Inputs;
import dev.understudy.store.record.Pace;
import dev.understudy.store.record.PastRows;
import dev.understudy.store.record.Sha1;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * An archive of a snapshot, a closed segment and an open one. The input has five parts, with form feeds between them: the text of the snapshot, and the
 * summary and the text of each segment. This class compresses them and adds valid checksums.
 */
public final class ArchiveTarget implements FuzzTarget {
    private static final int PARTS = 5;
    /** A search filter that rules nothing out. */
    private static final byte[] FILTER = {-1, -1, -1, -1};
    private static final DatabaseSchema SCHEMA = SchemaReader.read(Inputs.json("""
            {'name':'D','tables':{'T':{'columns':{'name':{'type':'string'},'r':{'type':'real'},'s':{'type':{'key':'integer','min':0,'max':3}},
            'm':{'type':{'key':'string','value':'boolean','min':0,'max':'unlimited'}}}}}}"""));

    private final Path directory;
    private final ArchiveFiles files;

    public ArchiveTarget(Path directory) throws IOException {
        this.directory = directory;
        this.files = new ArchiveFiles(Files.createDirectory(directory.resolve("input")));
    }

    @Override
    public List<byte[]> seeds() throws IOException {
        ArchiveFiles written = new ArchiveFiles(Files.createDirectory(directory.resolve("seed")));
        Database database = new Database(SCHEMA, new Random(1)::nextLong);
        change(database, "{'op':'insert','table':'T','row':{'name':'a','s':1}},{'op':'insert','table':'T','row':{'name':'b','r':0.5}}");
        AtomicLong nowMs = new AtomicLong(1);
        try (ArchiveWriter writer = new ArchiveWriter(written.directory(), ArchiveLimits.DEFAULT, nowMs::get, nowMs::get)) {
            writer.begin(Segment.Start.FIRST, UuidAtom.ZERO, 1, SCHEMA, new PastRows(database.snapshot(), List.of(), Pace.full()), Pace.full());
            for (String operation : List.of("{'op':'insert','table':'T','row':{'name':'c','m':['map',[['k',true]]]}}",
                    "{'op':'update','table':'T','where':[],'row':{'s':['set',[1,2]],'r':2}}", "{'op':'delete','table':'T','where':[['name','==','b']]}")) {
                UuidAtom id = UuidAtom.of(nowMs.get() << 40, 1);
                writer.append(id, TransactionId.of(id), new Provenance(nowMs.get(), "user=u", "comment"), change(database, operation));
                nowMs.addAndGet(TimeUnit.MINUTES.toMillis(40));
                writer.flush();
            }
        }
        return List.of(input(written));
    }

    private static List<RowDelta> change(Database database, String operations) {
        TransactionContext context = new TransactionContext(false, false, _ -> false, AccessControl.NONE, 0, EffortLimit.UNLIMITED);
        TransactOutcome outcome = TransactRequest.execute(database, context, new JsonReader(Inputs.json("['D'," + operations + "]")), new JsonWriter());
        return RowDelta.of(((TransactOutcome.Committed) outcome).changes());
    }

    private static byte[] input(ArchiveFiles written) throws IOException {
        ByteArrayOutputStream input = new ByteArrayOutputStream();
        try (InputStream snapshot = new GZIPInputStream(Files.newInputStream(written.path(1, ArchiveFiles.Kind.SNAPSHOT)))) {
            snapshot.transferTo(input);
        }
        Path closedFile = written.path(1, ArchiveFiles.Kind.CLOSED);
        Segment closed = ClosedSegment.summary(closedFile);
        OpenSegment.Stored open = OpenSegment.read(written.path(2, ArchiveFiles.Kind.OPEN));
        for (byte[] part : List.of(members(closed).name("filter_bytes").value(FILTER.length).toByteArray(), ClosedSegment.text(closedFile, closed),
                members(open.segment()).toByteArray(), open.lines(closedFile, 1).lines().toByteArray())) {
            input.write('\f');
            input.write(part);
        }
        return input.toByteArray();
    }

    private static JsonWriter members(Segment segment) {
        return segment.writeMembers(new JsonWriter().beginObject());
    }

    @Override
    public boolean accepts(byte[] input) throws IOException {
        List<byte[]> parts = Inputs.split(input, "\f");
        if (parts.size() != PARTS) {
            return false;
        }
        write(parts);
        boolean isRead = reads();
        return resumes() && isRead;
    }

    /** Returns the archive's directory. Of two members of a summary with one name, the later one counts. */
    Path write(List<byte[]> parts) throws IOException {
        try (Stream<Path> earlier = Files.list(files.directory())) {
            for (Path file : earlier.toList()) {
                Files.delete(file);
            }
        }
        try (OutputStream snapshot = new GZIPOutputStream(Files.newOutputStream(files.path(1, ArchiveFiles.Kind.SNAPSHOT)))) {
            snapshot.write(parts.get(0));
        }
        byte[] body = join(FILTER, Zstd.compress(parts.get(2)));
        String hash = HexFormat.of().formatHex(Sha1.digest().digest(body));
        Files.write(files.path(1, ArchiveFiles.Kind.CLOSED), join(SummaryLine.encode(new JsonWriter().raw(parts.get(1)).name("hash").value(hash)
                .name("filter_crc").value(SummaryLine.crc(FILTER, 0, FILTER.length)).endObject()), body));
        byte[] open = parts.get(4);
        Files.write(files.path(2, ArchiveFiles.Kind.OPEN), join(open, SummaryLine.encode(new JsonWriter().raw(parts.get(3)).name("previous").value(hash)
                .name("crc").value(SummaryLine.crc(open, 0, open.length)).endObject())));
        return files.directory();
    }

    private static byte[] join(byte[] first, byte[] second) {
        return ByteBuffer.allocate(first.length + second.length).put(first).put(second).array();
    }

    /** As {@code understudy verify}, {@code log} and {@code restore} do. */
    private boolean reads() {
        try {
            Archive archive = Archive.open(files.directory());
            boolean isIntact = archive.check().isEmpty();
            for (List<Archive.Clue> clues : Arrays.asList(null, List.of(Archive.Clue.ofLabel("b")))) {
                archive.scan(archive.start(), archive.end(), true, clues, Archive.tolerating(_ -> { }, (each, parser) -> {
                    each.forEachSize(parser, _ -> true, _ -> { });
                    return each.rows(parser).toList() != null;
                }));
            }
            if (isIntact) {
                ArchiveReplay.run(archive);
            }
            return isIntact;
        } catch (ArchiveException | OvsdbException refused) {
            return false;
        }
    }

    /** As a starting server does. */
    private boolean resumes() {
        try (ArchiveWriter writer = new ArchiveWriter(files.directory(), ArchiveLimits.DEFAULT, () -> 1, () -> 1)) {
            return !writer.isEmpty();
        } catch (IOException refused) {
            return false;
        }
    }
}
