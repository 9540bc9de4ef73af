package dev.understudy.server.assembly;

import dev.understudy.cluster.file.ClusterLog;
import dev.understudy.cluster.file.MemberSummary;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.schema.SchemaReader;
import dev.understudy.serve.transact.RandomUuids;
import dev.understudy.store.record.FileKind;
import dev.understudy.store.record.FileSpan;
import dev.understudy.store.record.RecordFile;
import dev.understudy.store.storage.DatabaseFile;
import dev.understudy.store.storage.FileOptions;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Optional;

/** What a database file says of itself. Reading it takes no lock and changes nothing. */
public record StoredDatabase(Path file, String name, boolean isClustered) {
    /** @throws OvsdbException if the file is missing, is no database, or ends within its snapshot */
    static StoredDatabase read(Path file) {
        try (RecordFile records = RecordFile.open(file, EnumSet.allOf(FileKind.class))) {
            if (records.kind() == FileKind.CLUSTERED) {
                return new StoredDatabase(file, MemberSummary.read(file).identity().header().name(), true);
            }
            records.next();
            String name = records.schema().name();
            if (!hasData(records)) {
                // There is next to nothing to load, and only this tells an empty database from a cut one.
                DatabaseFile.open(file, FileOptions.readOnly(new RandomUuids())).close();
            }
            return new StoredDatabase(file, name, false);
        }
    }

    private static boolean hasData(RecordFile records) {
        try {
            return records.next();
        } catch (OvsdbException damaged) {
            return false;
        }
    }

    /** Empty for a member that has not joined its cluster. Reads a member's whole file. */
    Optional<DatabaseSchema> schema() {
        try (RecordFile records = RecordFile.open(file, EnumSet.allOf(FileKind.class))) {
            if (!isClustered) {
                records.next();
                return Optional.of(records.schema());
            }
            FileSpan last = ClusterLog.read(records).last(Long.MAX_VALUE, line -> line.data() == null ? null : line.data().schema());
            return Optional.ofNullable(last).map(span -> SchemaReader.read(records.read(span)));
        }
    }

    /**
     * Whether a server may be able to replace a lost or damaged file: a member from its cluster, a backup from the active server.
     *
     * @param hasSource whether the server knows another one of its pair
     */
    public static boolean isRepairable(Path file, boolean hasSource) {
        String name = file.getFileName().toString();
        return hasSource && Files.exists(file.resolveSibling(name + ".understudy")) || Files.exists(file.resolveSibling("." + name + ".member"))
                || hasVersion1Identity(file.resolveSibling(name + ".raft")) || hasVersion1Identity(file.resolveSibling(name + ".raft.d"));
    }

    private static boolean hasVersion1Identity(Path directory) {
        try (DirectoryStream<Path> groups = Files.newDirectoryStream(directory, group -> Files.exists(group.resolve("identity")))) {
            return groups.iterator().hasNext();
        } catch (IOException e) {
            return false;
        }
    }
}
