package dev.understudy.fuzz;

import dev.understudy.data.engine.Database;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.store.record.FileKind;
import dev.understudy.store.record.FileReplay;
import dev.understudy.store.record.HistoryLimits;
import dev.understudy.store.record.RecordFile;
import dev.understudy.store.record.SnapshotWriter;
import dev.understudy.store.record.TransactionVisitor;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;

/** The records of a standalone file, one a line. The database that they make must survive a compaction. */
final class StandaloneFileTarget implements FuzzTarget {
    private final Path directory;

    StandaloneFileTarget(Path directory) {
        this.directory = directory;
    }

    @Override
    public List<byte[]> seeds() throws IOException {
        Inputs.unpack("version-2/standalone.tgz", directory);
        Inputs.unpack("version-2/pair.tgz", directory);
        List<byte[]> seeds = new ArrayList<>(Inputs.ofDatabase(directory.resolve("standalone/theatre.db")));
        seeds.addAll(Inputs.ofDatabase(directory.resolve("pair/first/theatre.db")));
        Path rich = Files.write(directory.resolve("rich.db"), Inputs.records(FileKind.STANDALONE, Inputs.json("""
                {'name':'D','tables':{'T':{'isRoot':true,'indexes':[['i']],'columns':{'i':{'type':'integer'},'r':{'type':'real'},'b':{'type':'boolean'},\
                's':{'type':{'key':{'type':'uuid','refTable':'U'},'min':0,'max':2}},'e':{'type':'string','ephemeral':true},\
                'm':{'type':{'key':'string','value':{'type':'uuid','refTable':'U','refType':'weak'},'min':0,'max':'unlimited'}}}},\
                'U':{'maxRows':2,'columns':{'n':{'type':'string'}}}}}
                {'_date':1,'_comment':'c','T':{'@1':{'i':1,'r':0.5,'b':true,'s':['uuid','@2'],'m':['map',[['k',['uuid','@2']]]]}},'U':{'@2':{'n':'x'}}}
                {'_is_diff':true,'T':{'@1':{'s':['set',[['uuid','@3']]],'m':['map',[['k',['uuid','@3']]]]}},'U':{'@3':{}}}
                {'T':{'@1':{'s':['uuid','@3']},'@4':{'i':2}},'U':{'@2':null}}
                """.replace("@", "00000000-0000-4000-8000-00000000000"))));
        seeds.addAll(Inputs.ofDatabase(rich));
        seeds.addAll(Inputs.ofDatabase(compact(replay(rich))));
        return seeds;
    }

    @Override
    public boolean accepts(byte[] input) throws IOException {
        Path file = Files.write(directory.resolve("input.db"), Inputs.records(FileKind.STANDALONE, input));
        FileReplay replay;
        try {
            replay = replay(file);
        } catch (OvsdbException refused) {
            return false;
        }
        FileReplay compacted = replay(compact(replay));
        if (compacted.failure() != null) {
            throw new AssertionError("the compacted file cannot be read", compacted.failure());
        }
        FuzzTarget.check(compacted.applied().equals(replay.applied()), "a compaction keeps the position");
        FuzzTarget.check(rowCounts(compacted.database()).equals(rowCounts(replay.database())), "a compaction keeps the rows");
        return scans(file) && replay.failure() == null;
    }

    private static List<Integer> rowCounts(Database database) {
        return database.schema().tables().stream().map(database::rowCount).toList();
    }

    private static FileReplay replay(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file)) {
            return new FileReplay(channel, "db", new Random(1)::nextLong, HistoryLimits.NONE);
        }
    }

    private Path compact(FileReplay replay) throws IOException {
        Path file = Files.write(directory.resolve("compacted.db"), new byte[0]);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            new SnapshotWriter(channel, true, replay.ephemeral()).write(replay.database().snapshot(), List.of(), replay.applied(), "compacted", 1, 1);
        }
        return file;
    }

    /** Reads the file as {@code ovsdb-tool show-log} does. */
    private static boolean scans(Path path) {
        try (RecordFile file = RecordFile.open(path, EnumSet.of(FileKind.STANDALONE))) {
            file.next();
            file.schema();
            while (file.next()) {
                file.visit(new TransactionVisitor() { });
            }
            return true;
        } catch (OvsdbException refused) {
            return false;
        }
    }
}
