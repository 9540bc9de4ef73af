package dev.understudy.cluster.file;

import dev.understudy.data.engine.Predecessor;
import dev.understudy.data.engine.UuidSource;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.fuzz.FuzzTarget;
import dev.understudy.fuzz.Inputs;
import dev.understudy.store.disk.Disk;
import dev.understudy.store.disk.FileLocks;
import dev.understudy.store.disk.LocalDisk;
import dev.understudy.store.record.FileKind;
import dev.understudy.store.record.RecordFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;

/** The records of a clustered file, one a line, as {@code ovsdb-tool} and a starting member read them. */
public final class ClusteredFileTarget implements FuzzTarget {
    private final Path directory;
    private final Disk disk = new LocalDisk();
    private final UuidSource uuids = new Random(1)::nextLong;

    public ClusteredFileTarget(Path directory) {
        this.directory = directory;
    }

    @Override
    public List<byte[]> seeds() throws IOException {
        List<byte[]> seeds = new ArrayList<>();
        for (String version : List.of("version-1", "version-2")) {
            Inputs.unpack(version + "/cluster.tgz", directory);
            seeds.addAll(Inputs.ofDatabase(directory.resolve("cluster/3.db")));
        }
        Path joining = directory.resolve("joining.db");
        new ClusterCreator(new FileLocks(), disk, uuids).join(joining, "D", "tcp:192.0.2.1:6643", List.of("ssl:[2001:db8::1]:6643"), null, null);
        seeds.addAll(Inputs.ofDatabase(joining));
        seeds.add(Inputs.json("""
                {'name':'D','local_address':'unix:a','server_id':'@1','cluster_id':'@2','prev_servers':{'@1':'unix:a'},'prev_term':1,'prev_index':1,\
                'prev_eid':'@3','prev_data':[{'name':'D','tables':{'T':{'columns':{'i':{'type':'integer'}}}}},{'T':{'@4':{'i':1}}}]}
                {'term':2,'vote':'@1'}
                {'term':2,'leader':'@1'}
                {'term':2,'index':2,'eid':'@5','data':[null,{'T':{'@4':{'i':2}}}]}
                {'term':2,'index':3,'eid':'@6','data':[{'name':'D','tables':{'T':{'columns':{'i':{'type':'real'}}}}},null]}
                {'term':2,'index':4,'election_timer':2000,'servers':{'@1':'unix:a','@7':'unix:b'}}
                {'commit_index':4}
                {'note':'left the cluster'}
                """.replace("@", "00000000-0000-4000-8000-00000000000")));
        return seeds;
    }

    @Override
    public boolean accepts(byte[] input) throws IOException {
        Path file = Files.write(directory.resolve("input.db"), Inputs.records(FileKind.CLUSTERED, input));
        MemberSummary.Form form;
        try {
            form = MemberSummary.read(file).form();
        } catch (OvsdbException refused) {
            return false;
        }
        boolean isExtracted = extracts(file);
        return switch (form) {
            case JOINING, DIRECTORY -> true;
            case NEW, OPEN_VSWITCH -> isExtracted;
            case OWN -> resumes(file) && isExtracted;
        };
    }

    private boolean extracts(Path path) throws IOException {
        Path standalone = directory.resolve("standalone.db");
        Files.deleteIfExists(standalone);
        try (RecordFile file = RecordFile.open(path, EnumSet.of(FileKind.CLUSTERED))) {
            new StandaloneExtract(new FileLocks(), disk, uuids).write(path, file, ClusterLog.read(file), Long.MAX_VALUE, standalone, 1);
            return true;
        } catch (OvsdbException refused) {
            return false;
        }
    }

    private boolean resumes(Path path) {
        try (MemberLogFile log = MemberLogFile.resume(disk, path, new MemberScan(path))) {
            for (long index = log.lastIndex(); index > log.snapshot().index(); index--) {
                log.read(index);
            }
            log.load(uuids, null, Predecessor.NONE);
            return true;
        } catch (IOException | OvsdbException refused) {
            return false;
        }
    }
}
