package dev.understudy.cli.understudy;

import dev.understudy.cli.DefaultDirectories;
import dev.understudy.cli.FatalException;
import dev.understudy.cli.ProgramRunner;
import dev.understudy.cli.SchemaFile;
import dev.understudy.cli.instance.DatabaseMaker;
import dev.understudy.cli.instance.Instance;
import dev.understudy.cli.instance.ServiceAccount;
import dev.understudy.data.schema.Identifier;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.store.record.FileKind;
import dev.understudy.store.record.RecordFile;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/** Finds out what is to be in the database of a new instance, and makes it: an empty one, or the file with which a server begins or joins a cluster. */
final class InitialDatabase {
    private static final String SCHEMA_ENDING = ".ovsschema";
    private static final int FIRST_CLUSTER_PORT = 6643;

    private final Path database;
    private final Map<String, String> given;
    private final Dialog dialog;
    private final ProgramRunner programs;
    private final Map<String, Path> schemas;
    /** What makes it; null when it stays as it is. */
    private Consumer<DatabaseMaker> making;

    /** @param given what the command line says, by the names of the options */
    InitialDatabase(Path database, Map<String, String> given, Dialog dialog, ProgramRunner programs, DefaultDirectories directories) {
        this.database = database;
        this.given = given;
        this.dialog = dialog;
        this.programs = programs;
        this.schemas = schemas(directories);
    }

    /** The schemas that packages have installed, by the names of their files. */
    static Map<String, Path> schemas(DefaultDirectories directories) {
        Map<String, Path> schemas = new TreeMap<>();
        for (Path directory : List.of(directories.packageData(), directories.packageData().resolveSibling("ovn"))) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*" + SCHEMA_ENDING)) {
                files.forEach(file -> schemas.put(file.getFileName().toString().replace(SCHEMA_ENDING, ""), file));
            } catch (IOException | DirectoryIteratorException e) {
                // That package is not installed.
            }
        }
        return schemas;
    }

    /** An empty database, unless there is one. */
    void single(String instance) {
        if (Files.notExists(database)) {
            Path schema = schema(instance, false);
            making = maker -> maker.create(schema);
        }
    }

    /**
     * One of a cluster: a new cluster, or one that has a member already.
     *
     * @param scheme {@code tcp} or {@code ssl}
     * @param isReplacement whether there must be other members
     * @param isGuided whether to ask for what can also do without an answer
     */
    void clustered(String instance, String scheme, FreePorts ports, boolean isReplacement, boolean isGuided) {
        if (Instance.membership(database) != null) {
            if (given.containsKey("address") || given.containsKey("join")) {
                throw new FatalException(database + " already belongs to a cluster member; omit --address and --join, or move the file away");
            }
            return;
        }
        int port = ports.free(FIRST_CLUSTER_PORT);
        String offered = new ListenAddress(ThisHost.addresses().stream().findFirst().orElse(ThisHost.name()), port).toString();
        if (isGuided) {
            dialog.tell("This host is " + ThisHost.name() + ", with the addresses " + String.join(", ", ThisHost.addresses()));
        }
        Function<String, ListenAddress> reading = text -> {
            ListenAddress place = ListenAddress.read(text, port);
            ports.check(place.port());
            return place;
        };
        ListenAddress own = dialog.ask("This member's cluster address (HOST[:PORT])", given.getOrDefault("address", isGuided ? null : offered),
                offered, reading, place -> ThisHost.isOwn(place) ? ports.use(place.port()) : place.host() + " is not an address of this host");
        String address = scheme + ":" + own;
        String question = "Address of an existing member to join" + (isReplacement ? "" : ", or Enter to start a new cluster");
        ListenAddress other = dialog.ask(question, given.getOrDefault("join", isGuided || isReplacement ? null : ""), "",
                text -> {
            if (text.isEmpty() && isReplacement) {
                throw new FatalException("a member that has lost its database must rejoin its cluster; give another member's address (--join=HOST:PORT)");
            }
            return text.isEmpty() ? null : ListenAddress.read(text, own.port());
        }, place -> place == null ? "" : ThisHost.unreachable(place));
        if (other == null && Files.exists(database)) {
            Path kept = database.resolveSibling(database.getFileName() + ".standalone");
            making = maker -> {
                maker.toCluster(address, kept);
                System.out.println("saved the standalone database as " + kept + "; the new cluster starts with its schema and its rows");
            };
        } else if (other == null) {
            Path contents = schema(instance, true);
            making = maker -> maker.createCluster(contents, address);
        } else if (Files.exists(database)) {
            throw new FatalException(database + " already exists, but a joining member gets its data from the cluster; move the file away first");
        } else {
            String name = databaseName(instance);
            making = maker -> maker.join(name, address, List.of(scheme + ":" + other));
        }
    }

    private Path schema(String instance, boolean mayBeDatabase) {
        return dialog.ask(schemaQuestion("Database schema"), given.get("schema"), offeredSchema(instance), text -> readSchema(text, mayBeDatabase));
    }

    private String schemaQuestion(String question) {
        return question + (schemas.isEmpty() ? "" : ": a file, or one of " + String.join(", ", schemas.keySet()));
    }

    private String offeredSchema(String instance) {
        return schemas.containsKey(instance) ? instance : "";
    }

    private Path readSchema(String text, boolean mayBeDatabase) {
        Path file = Files.isRegularFile(Path.of(text)) ? Path.of(text) : schemas.getOrDefault(text, Path.of(text));
        if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
            throw new FatalException((text.isEmpty() ? "--schema is required" : "schema '" + text + "': no such file, or it is not readable")
                    + "; give the path of an .ovsschema file" + (schemas.isEmpty() ? "" : ", or one of " + String.join(", ", schemas.keySet())));
        }
        if (!mayBeDatabase || !isDatabase(file)) {
            SchemaFile.read(file);
        }
        return file;
    }

    private static boolean isDatabase(Path file) {
        try (RecordFile _ = RecordFile.open(file, EnumSet.allOf(FileKind.class))) {
            return true;
        } catch (OvsdbException e) {
            return false;
        }
    }

    /** Who joins needs no schema, but the name that is in it. */
    private String databaseName(String instance) {
        return dialog.ask(schemaQuestion("Database name, such as OVN_Northbound, or schema"), given.get("schema"), offeredSchema(instance),
                text -> !schemas.containsKey(text) && Identifier.isValid(text) ? text : SchemaFile.read(readSchema(text, false)).name());
    }

    void make(ServiceAccount account) {
        DatabaseMaker maker = new DatabaseMaker(database, programs, account);
        if (making == null) {
            System.out.println("keeping the existing database " + database
                    + (given.containsKey("schema") ? "\n--schema is ignored: the database keeps its own schema and its rows" : ""));
            maker.own();
        } else {
            making.accept(maker);
            System.out.println("created " + database);
        }
    }
}
