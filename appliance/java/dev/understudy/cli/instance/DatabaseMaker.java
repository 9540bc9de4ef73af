package dev.understudy.cli.instance;

import dev.understudy.cli.FatalException;
import dev.understudy.cli.ProgramRunner;
import dev.understudy.store.disk.Disk;
import dev.understudy.store.disk.FileLocks;
import dev.understudy.store.disk.FilePaths;
import dev.understudy.store.disk.IoErrors;
import dev.understudy.store.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Creates or converts the database file of a stopped instance, and gives it to the server's account. */
public record DatabaseMaker(Path database, ProgramRunner programs, ServiceAccount account) {
    public void create(Path schema) {
        make("create", database.toString(), schema.toString());
    }

    /** @param contents a schema or a database */
    public void createCluster(Path contents, String address) {
        make("create-cluster", database.toString(), contents.toString(), address);
    }

    public void join(String name, String address, List<String> members) {
        make(Stream.concat(Stream.of("join-cluster", database.toString(), name, address), members.stream()).toArray(String[]::new));
    }

    /** Turns a standalone database into a cluster's first member, and keeps the former file. */
    public void toCluster(String address, Path kept) {
        convert(kept, "create-cluster", FilePaths.temporary(database).toString(), database.toString(), address);
    }

    /** The reverse of {@link #toCluster}. */
    public void toStandalone(Path kept) {
        convert(kept, "cluster-to-standalone", FilePaths.temporary(database).toString(), database.toString());
    }

    /** Also for a file that was there: an interrupted setup or a copy has left it to root. */
    public void own() {
        account.own(database);
        account.own(FileLocks.lockFile(database));
    }

    private void make(String... toolArguments) {
        prepareDirectory();
        programs.ask(programs.own("ovsdb-tool", toolArguments));
        own();
    }

    private void prepareDirectory() {
        Path directory = database.toAbsolutePath().getParent();
        if (!Files.isDirectory(directory)) {
            throw new FatalException("cannot create the database: there is no directory " + directory + "; create it first");
        } else if (!Files.isWritable(directory)) {
            throw new FatalException("cannot write to " + directory + "; run this command as root");
        } else if (!account.mayWrite(directory)) {
            takeNewDisk(directory);
        }
    }

    /** The database keeps its name until the new file is complete. Otherwise a retry after an interruption would create an empty one. */
    private void convert(Path kept, String... toolArguments) {
        prepareDirectory();
        if (Files.exists(kept)) {
            throw new FatalException(kept + ": remains from an earlier conversion and may still be needed; move it elsewhere, then retry");
        }
        Disk disk = new LocalDisk();
        Path converted = FilePaths.temporary(database);
        try (FileLocks.Held _ = new FileLocks().lock(FilePaths.followLinks(database), database.toString())) {
            disk.delete(converted);
            programs.ask(programs.own("ovsdb-tool", toolArguments));
            disk.delete(FileLocks.lockFile(converted));
            disk.replace(database, converted, kept);
        } catch (IOException e) {
            throw IoErrors.of(database + ": cannot convert the database", e);
        }
        own();
    }

    /** A new disk belongs to root. */
    private void takeNewDisk(Path directory) {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, file -> !file.endsWith("lost+found"))) {
            if (files.iterator().hasNext()) {
                throw new FatalException("the user understudy cannot write to " + directory + "; the server runs as that user, so grant it access");
            }
            account.own(directory);
        } catch (IOException e) {
            throw new FatalException(directory + ": " + IoErrors.reason(e));
        }
    }
}
