package dev.understudy.server.control;

import dev.understudy.base.vlog.PlainText;
import dev.understudy.pair.host.SyncState;
import dev.understudy.serve.configuration.DatabaseSettings.ActiveBackup;
import dev.understudy.serve.configuration.SyncSettings;
import dev.understudy.server.assembly.Administration;
import dev.understudy.server.assembly.Configurator;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;

/**
 * The answer of "ovsdb-server/sync-status", which scripts take apart. What the command line or control commands said of all databases together is told as
 * by Open vSwitch's server before 3.3, in one piece; what a configuration file said of each, as by later ones, database by database.
 */
final class SyncStatus {
    private static final String ACTIVE = "state: active";
    private static final String BACKUP = "state: backup\n";

    private final Administration server;
    private final Configurator configurator;

    SyncStatus(Administration server, Configurator configurator) {
        this.server = server;
        this.configurator = configurator;
    }

    String text() {
        SortedMap<String, SyncState> states = server.syncStates();
        SortedMap<String, SyncState> pairs = new TreeMap<>();
        configurator.present().databases().forEach((name, settings) -> {
            String database = configurator.databaseName(name);
            if (settings instanceof ActiveBackup && states.containsKey(database)) {
                pairs.put(database, states.get(database));
            }
        });
        SyncSettings sync = configurator.present().sync();
        if (states.isEmpty() && sync.backup()) {
            return BACKUP + "connecting: " + sync.source();
        }
        return pairs.isEmpty() ? together(states) : oneByOne(pairs);
    }

    private static String oneByOne(SortedMap<String, SyncState> states) {
        StringJoiner text = new StringJoiner("\n\n");
        states.forEach((database, state) -> text.add("database: " + database + "\n" + switch (state) {
            case SyncState.Active() -> ACTIVE;
            case SyncState.Replicating replicating -> BACKUP + "replicating: " + source(replicating) + excluded(database, replicating, "\nexclude: ");
            case SyncState.Backup backup -> BACKUP + unconnected(backup);
        }));
        return text.toString();
    }

    private static String together(SortedMap<String, SyncState> states) {
        List<String> names = new ArrayList<>();
        StringBuilder excluded = new StringBuilder();
        SyncState.Backup worst = null;
        for (String database : states.keySet()) {
            if (states.get(database) instanceof SyncState.Backup backup) {
                names.add(database);
                worst = worst == null || rank(backup) > rank(worst) ? backup : worst;
                if (backup instanceof SyncState.Replicating replicating) {
                    excluded.append(excluded(database, replicating, excluded.isEmpty() ? "\nexclude: " : ","));
                }
            }
        }
        if (worst == null) {
            return ACTIVE + "\n";
        }
        return BACKUP + (worst instanceof SyncState.Replicating ? "replicating: " + source(worst) + "\ndatabase: " + String.join(", ", names) + excluded
                : unconnected(worst));
    }

    private static int rank(SyncState.Backup state) {
        return switch (state) {
            case SyncState.Replicating replicating -> 0;
            case SyncState.Connecting connecting -> 1;
            case SyncState.NotConnected notConnected -> 2;
            case SyncState.Failed failed -> 3;
        };
    }

    private static String unconnected(SyncState.Backup state) {
        return switch (state) {
            case SyncState.Connecting _ -> "connecting: " + source(state);
            case SyncState.Failed _ -> "Replication to (" + source(state) + ") failed";
            case SyncState.NotConnected _ -> "not connected to " + source(state);
            case SyncState.Replicating _ -> "replicating: " + source(state);
        };
    }

    /** In a group, another server has published the address. */
    private static String source(SyncState.Backup state) {
        return state.source() == null ? "any server" : PlainText.line(state.source());
    }

    private static String excluded(String database, SyncState.Replicating state, String before) {
        StringJoiner tables = new StringJoiner(",", before, "");
        state.excludedTables().forEach(table -> tables.add(database + ":" + table));
        return state.excludedTables().isEmpty() ? "" : tables.toString();
    }
}
