package dev.understudy.serve.transact;

import dev.understudy.data.json.NameTable;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.serve.configuration.AdministrationException;
import dev.understudy.serve.role.ClientService;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The databases of the server by name. Any thread may look; changes are made one at a time. */
public final class Databases {
    private static final int STEADY_LIMIT_MS = 30_000;
    private static final int STEADY_LOOK_MS = 500;
    private static final Logger LOG = LoggerFactory.getLogger("ovsdb_server");

    /** What is served at one moment, so that both views of it agree. */
    private record Served(Map<String, ServedDatabase> byName, NameTable<ServedDatabase> table) {
        Served(Map<String, ServedDatabase> byName) {
            this(byName, new NameTable<>(byName));
        }
    }

    private volatile Served served = new Served(Map.of());

    /** The database with a name, or null. */
    public ServedDatabase get(String name) {
        return served.byName.get(name);
    }

    /** The databases by name, for look-ups straight from requests. */
    public NameTable<ServedDatabase> table() {
        return served.table;
    }

    /** All databases in the order of their names. */
    public Collection<ServedDatabase> all() {
        return served.byName.values();
    }

    /**
     * A condition that holds until the cluster members with uncommitted entries have advanced their indexes. A client may have seen those entries on a leader
     * that has just died, and would refuse this server in the meantime.
     */
    public BooleanSupplier whileIndexIsDue() {
        Map<ServiceModel, OptionalLong> indexes = all().stream().map(ServedDatabase::model).filter(model -> model.lagEntries() >= 0 && model.isCatchingUp())
                .collect(Collectors.toMap(model -> model, ServiceModel::index));
        return () -> indexes.keySet().stream().anyMatch(model -> model.isConnected() && model.isCatchingUp() && model.index().equals(indexes.get(model)));
    }

    /** Null unless the server has only relays. Only the first one requests locks: two that have the same source would wait for each other. */
    public LockSource lockSource() {
        List<LockSource> sources = all().stream().filter(database -> !database.isReserved()).map(database -> database.model().lockSource()).toList();
        return sources.isEmpty() || sources.contains(null) ? null : sources.getFirst();
    }

    /** @throws AdministrationException when no database can be added under a name, saying why */
    public void checkNew(String name) {
        if (name.startsWith("_")) {
            throw new AdministrationException("ovsdb error: " + name + ": names beginning with \"_\" are reserved");
        } else if (get(name) != null) {
            throw new AdministrationException("ovsdb error: " + name + ": duplicate database name");
        }
    }

    /** Adds a database; returns false when there is one with its name. */
    public synchronized boolean add(ServedDatabase database) {
        Map<String, ServedDatabase> byName = new TreeMap<>(served.byName);
        boolean added = byName.putIfAbsent(database.name(), database) == null;
        served = new Served(byName);
        return added;
    }

    /** Puts a database in the place of another with its name; returns false when that is not served any more. */
    public synchronized boolean replace(ServedDatabase before, ServedDatabase after) {
        Map<String, ServedDatabase> byName = new TreeMap<>(served.byName);
        boolean replaced = byName.replace(before.name(), before, after);
        served = new Served(byName);
        return replaced;
    }

    /** Removes the database with a name; returns it, or null when there is none. */
    public synchronized ServedDatabase remove(String name) {
        Map<String, ServedDatabase> byName = new TreeMap<>(served.byName);
        ServedDatabase removed = byName.remove(name);
        served = new Served(byName);
        return removed;
    }

    /** Whether there are databases in files, and all of them are backups that take no writes. */
    public boolean areBackups() {
        boolean anyBackup = false;
        for (ServedDatabase database : all()) {
            ClientService service = database.model().service();
            if (service != null && database.model().takesWrites()) {
                return false;
            }
            anyBackup |= service != null;
        }
        return anyBackup;
    }

    /** How many transactions changed something. */
    public long commitCount() {
        return all().stream().mapToLong(database -> database.history().head().sequence()).sum();
    }

    /** For work that can wait, and would slow down a member that is coming back. Returns when none is, or after some time. */
    public void awaitSteady() throws InterruptedException {
        for (int waitedMs = 0; waitedMs < STEADY_LIMIT_MS && !all().stream().allMatch(database -> database.model().isSteady()); waitedMs += STEADY_LOOK_MS) {
            Thread.sleep(STEADY_LOOK_MS);
        }
    }

    /** As {@link dev.understudy.server.assembly.Administration#compact}. */
    public void compact(String name) {
        if (name != null && name.startsWith("_")) {
            throw new AdministrationException("cannot compact built-in databases");
        } else if (name != null && get(name) == null) {
            throw new AdministrationException("no database by that name");
        }
        List<String> failures = new ArrayList<>();
        for (ServedDatabase database : name == null ? all() : List.of(get(name))) {
            if (!database.isReserved()) {
                LOG.info("compacting {} database by user request", database.name());
                try {
                    database.model().compact();
                } catch (OvsdbException e) {
                    failures.add(e.getMessage());
                }
            }
        }
        if (!failures.isEmpty()) {
            throw new AdministrationException(String.join("\n", failures));
        }
    }

    /** As {@link dev.understudy.server.assembly.Administration#storageStatus}. */
    public String storageStatus(String name) {
        ServedDatabase database = get(name);
        if (database == null) {
            throw new AdministrationException("Failed to find the database.");
        }
        String trouble = database.model().trouble();
        return trouble == null ? "ok" : trouble;
    }

    /** As {@link dev.understudy.server.assembly.Administration#memory}, of all databases. */
    public SortedMap<String, Long> memory() {
        SortedMap<String, Long> memory = new TreeMap<>(Map.of("monitors", 0L, "n-weak-refs", 0L));
        for (ServedDatabase database : all()) {
            database.memory().forEach((key, value) -> memory.merge(key, value, Long::sum));
        }
        return memory;
    }

    /** As {@link dev.understudy.server.assembly.Administration#setTransactionLog}. */
    public void setTransactionLog(String name, String table, boolean on) {
        ServedDatabase database = get(name);
        if (database == null) {
            throw new AdministrationException("no such database");
        }
        if (!database.transactionLog().set(table, on)) {
            throw new AdministrationException("no such table");
        }
    }

    /** As {@link dev.understudy.server.assembly.Administration#transactionLog}. */
    public SortedMap<String, SortedMap<String, Boolean>> transactionLog() {
        SortedMap<String, SortedMap<String, Boolean>> all = new TreeMap<>();
        all().forEach(database -> all.put(database.name(), database.transactionLog().tables()));
        return all;
    }
}
