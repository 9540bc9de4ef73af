package dev.understudy.server.assembly;

import dev.understudy.data.schema.BaseType;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.Identifier;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.value.AtomType;
import dev.understudy.net.socket.MalformedRemoteException;
import dev.understudy.net.socket.Remote;
import dev.understudy.net.socket.RemoteList;
import dev.understudy.serve.configuration.AdministrationException;
import dev.understudy.serve.configuration.ColumnName;
import dev.understudy.serve.configuration.Configuration;
import dev.understudy.serve.configuration.DatabaseSettings;
import dev.understudy.serve.configuration.DatabaseSettings.FileKind;
import dev.understudy.serve.configuration.DatabaseSettings.InFile;
import dev.understudy.serve.configuration.DatabaseSettings.Relay;
import dev.understudy.serve.configuration.FailoverSettings;
import dev.understudy.serve.configuration.PairSettings;
import dev.understudy.serve.configuration.RemoteSettings;
import dev.understudy.serve.configuration.SourceSettings;
import dev.understudy.serve.configuration.TlsNames;
import dev.understudy.serve.transact.ServedDatabase;
import dev.understudy.store.disk.FileLocks;
import dev.understudy.store.disk.FilePaths;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Finds what keeps a configuration from working, without changing anything. A reload and {@code understudy check} both use it. Whether an address is free is
 * not its concern, since a server retries that. One object checks one configuration.
 */
public final class ConfigurationCheck {
    private final Context context;
    private final List<String> faults = new ArrayList<>();
    private final Map<String, String> names = new HashMap<>();
    /** The databases that there will be, by name. A schema is read only if a setting refers to it, and is empty while it is unknown. */
    private final Map<String, Supplier<Optional<DatabaseSchema>>> schemas = new HashMap<>();
    /** Whether there is a database whose name is unknown. */
    private boolean hasNameless;

    /**
     * The settings of the process, which a reload does not change.
     *
     * @param process the server that may hold the locks of the database files, or 0
     */
    public record Context(TlsNames tls, FailoverSettings failover, Path runDirectory, boolean repairsItself, long process) {}

    /** @param names of the databases that are to be opened, by their entries in the configuration, as far as they are known */
    public record Result(List<String> faults, Map<String, String> names) {}

    public ConfigurationCheck(Context context) {
        this.context = context;
        schemas.put("_Server", Optional::empty);
    }

    /** Notes a database that is served, and will stay. */
    void keep(ServedDatabase database) {
        boolean isKnown = database.model().hasContents() && database.model().isAvailable();
        schemas.put(database.name(), () -> Optional.of(database.schema()).filter(_ -> isKnown));
    }

    /** @param served the entries of the configuration that are served already */
    public Result check(Configuration wanted, Set<String> served) {
        wanted.databases().forEach((entry, settings) -> {
            if (!served.contains(entry)) {
                attempt(() -> add(entry, settings, wanted));
            }
            SourceSettings source = settings instanceof Relay relay ? relay.source() : wanted.pair(entry, "", context.failover()).source();
            if (source != null) {
                attempt(() -> checkSource(source.target(), settings));
            }
        });
        wanted.remotes().forEach((text, settings) -> attempt(() -> checkRemote(text, settings)));
        context.tls().columns().forEach(text -> attempt(() -> checkColumn(text, false)));
        return new Result(faults.stream().distinct().toList(), names);
    }

    private void attempt(Runnable step) {
        try {
            step.run();
        } catch (AdministrationException | OvsdbException e) {
            faults.add(e.getMessage());
        }
    }

    private void add(String entry, DatabaseSettings settings, Configuration wanted) {
        if (settings instanceof Relay) {
            add(entry, entry, Optional::empty);
            if (!Identifier.isValid(entry) || entry.startsWith("_")) {
                faults.add(entry + ": invalid database name for a relay; use the name from the schema");
            }
            return;
        }
        StoredDatabase stored = read(entry, wanted);
        if (stored == null) {
            hasNameless = true;
            return;
        }
        add(entry, stored.name(), stored::schema);
        FileKind kind = stored.isClustered() ? FileKind.CLUSTERED : FileKind.STANDALONE;
        if (!new InFile(kind).canBecome(settings)) {
            faults.add("ovsdb error: " + entry + ": database is " + kind.word() + " and not " + (stored.isClustered() ? "standalone" : "clustered"));
        }
        long holder = FileLocks.holder(FileLocks.lockFile(FilePaths.followLinks(stored.file())));
        if (holder != 0 && holder != context.process()) {
            faults.add(entry + " is in use by process " + holder);
        }
    }

    /** Null if the file is unusable, which is a fault unless the server can repair or create it. */
    private StoredDatabase read(String entry, Configuration wanted) {
        try {
            return StoredDatabase.read(Path.of(entry));
        } catch (InvalidPathException e) {
            faults.add(e.getMessage());
        } catch (OvsdbException e) {
            Path file = Path.of(entry);
            if (wanted.sync().recorder() && Files.notExists(file)) {
                return null;
            } else if (!context.repairsItself() || Files.isDirectory(file)
                    || !StoredDatabase.isRepairable(file, wanted.pair(entry, "", context.failover()).source() != null)) {
                faults.add(e.getMessage());
            }
        }
        return null;
    }

    private void add(String entry, String name, Supplier<Optional<DatabaseSchema>> schema) {
        names.put(entry, name);
        if (schemas.putIfAbsent(name, schema) != null) {
            faults.add("ovsdb error: " + name + ": duplicate database name");
        }
    }

    private void checkSource(String target, DatabaseSettings settings) {
        if (target.equals(PairSettings.GROUP) && !(settings instanceof Relay)) {
            if (context.failover().group() == null) {
                faults.add("the source \"group\" requires --group");
            }
            return;
        }
        List<Remote> remotes = RemoteList.of(target).remotes().stream().map(text -> parse("source", text)).toList();
        if (remotes.size() > 1 && remotes.stream().anyMatch(remote -> remote.direction() == Remote.Direction.PASSIVE)) {
            faults.add("source " + target + ": a listening remote cannot be combined with others");
        }
    }

    private void checkRemote(String text, RemoteSettings settings) {
        if (settings.fault() != null) {
            faults.add(text + ": " + settings.fault());
        } else if (ColumnName.looksLike(text)) {
            checkColumn(text, true);
        } else {
            parse("remote", text);
        }
    }

    private Remote parse(String what, String text) {
        Remote remote;
        try {
            remote = Remote.parse(text, context.runDirectory());
        } catch (MalformedRemoteException e) {
            throw new AdministrationException("invalid " + what + " \"" + text + "\": " + (Remote.looksLikeRemote(text) ? e.getMessage() : "unknown method")
                    + "; the forms are ptcp:PORT[:IP], pssl:PORT[:IP], punix:FILE, tcp:HOST:PORT, ssl:HOST:PORT and unix:FILE", e);
        }
        TlsNames tls = context.tls();
        if (remote.transport() == Remote.Transport.TLS && (tls.privateKey() == null || tls.certificate() == null || tls.caCert() == null)) {
            faults.add(what + " " + text + " needs --private-key, --certificate and --ca-cert");
        }
        return remote;
    }

    /** @param mayRefer whether the column may refer to rows that have a target, instead of holding strings */
    private void checkColumn(String text, boolean mayRefer) {
        ColumnName name = ColumnName.parse(text);
        if (!schemas.containsKey(name.database())) {
            if (!hasNameless) {
                throw name.noDatabase();
            }
            return;
        }
        schemas.get(name.database()).get().ifPresent(schema -> {
            BaseType key = name.in(schema).type().key();
            if (key.type() != AtomType.STRING && !(mayRefer && key.reference() != null && schema.table(key.reference().table()).column("target") != null)) {
                throw name.error("the column holds no strings" + (mayRefer ? ", and no references to rows with a target" : ""));
            }
        });
    }
}
