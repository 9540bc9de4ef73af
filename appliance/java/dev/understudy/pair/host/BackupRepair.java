package dev.understudy.pair.host;

import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.schema.SchemaReader;
import dev.understudy.serve.configuration.PairSettings;
import dev.understudy.store.disk.FileLocks;
import dev.understudy.store.disk.FilePaths;
import dev.understudy.store.disk.IoErrors;
import dev.understudy.store.disk.LocalDisk;
import dev.understudy.store.disk.Quarantine;
import dev.understudy.store.record.FileKind;
import dev.understudy.store.record.RecordFile;
import dev.understudy.store.storage.DatabaseCreator;
import dev.understudy.store.storage.DatabaseFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Lets a server of a pair start although its database file or its {@link FactsFile} is damaged or missing, provided that another server has the data. The
 * damaged file is quarantined. The server then starts as after the loss of its disk: it takes a copy, and is not promoted until it has caught up.
 */
public final class BackupRepair {
    private final Path given;
    private final Path file;
    private final FileLocks locks;
    private final Function<String, PairSettings> pair;

    /** @param pair the settings for a database, by its name */
    public BackupRepair(Path given, FileLocks locks, Function<String, PairSettings> pair) {
        this.given = given;
        this.file = FilePaths.followLinks(given);
        this.locks = locks;
        this.pair = pair;
    }

    /** Opens the database. If that fails and the cause can be repaired, repairs it and opens again; else throws the original error. */
    public DatabaseHost open(Supplier<DatabaseHost> opener) {
        try {
            return opener.get();
        } catch (OvsdbException failure) {
            try {
                if (!repair(failure)) {
                    throw failure;
                }
            } catch (IOException e) {
                throw IoErrors.of(failure.getMessage() + "; the repair failed", e);
            }
            return opener.get();
        }
    }

    private boolean repair(OvsdbException failure) throws IOException {
        String damage = failure.getMessage().replace(DatabaseFile.INCOMPLETE_HINT, "");
        Path factsPath = file.resolveSibling(file.getFileName() + FactsFile.ENDING);
        // A wrong permission is not damage.
        if (!Files.isReadable(factsPath) || Files.exists(file) && !(Files.isRegularFile(file) && Files.isReadable(file))) {
            return false;
        }
        DatabaseSchema schema;
        try (RecordFile records = RecordFile.open(file, EnumSet.allOf(FileKind.class))) {
            if (records.kind() == FileKind.CLUSTERED) {
                return false;
            }
            schema = records.next() ? records.schema() : null;
        } catch (OvsdbException unreadable) {
            schema = null;
        }
        FactsFile facts;
        try {
            facts = FactsFile.open(file, new LocalDisk());
        } catch (OvsdbException unreadable) {
            return schema != null && forgetFacts(schema.name(), factsPath, damage);
        }
        return (schema == null || DatabaseFile.isIncomplete(failure)) && recreate(facts, damage);
    }

    /** Only on a server that starts as a backup. Any other would take itself for the first active server. */
    private boolean forgetFacts(String database, Path factsPath, String damage) throws IOException {
        if (!pair.apply(database).backup()) {
            return false;
        }
        Quarantine.report(database, damage.replace(FactsFile.REPAIR_HINT, ""), quarantine(factsPath), "following the active server as a new backup");
        return true;
    }

    private boolean recreate(FactsFile facts, String damage) throws IOException {
        if (facts.facts() == null || facts.schema() == null || facts.facts().register().inSync().stream().allMatch(id -> id.name().equals(facts.server()))) {
            return false;
        }
        DatabaseSchema schema = SchemaReader.read(facts.schema());
        if (pair.apply(schema.name()).source() == null) {
            return false;
        }
        Path kept = quarantine(file);
        new DatabaseCreator(locks, new LocalDisk()).create(given, schema);
        Quarantine.report(schema.name(), damage, kept, "taking a copy from the active server");
        return true;
    }

    /** With the database's lock held, since another server may be using the files. */
    private Path quarantine(Path damaged) throws IOException {
        try (FileLocks.Held _ = locks.lock(file, given.toString())) {
            return Quarantine.keep(damaged, System.currentTimeMillis());
        }
    }
}
