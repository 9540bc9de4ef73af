package dev.understudy.server.session;

import dev.understudy.base.vlog.Level;
import dev.understudy.base.vlog.RateLimit;
import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.engine.Row;
import dev.understudy.data.engine.Transaction;
import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.Atom;
import dev.understudy.data.value.AtomMap;
import dev.understudy.data.value.AtomType;
import dev.understudy.data.value.BooleanAtom;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.IntegerAtom;
import dev.understudy.data.value.StringAtom;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.net.socket.MalformedRemoteException;
import dev.understudy.net.socket.Remote;
import dev.understudy.net.wire.RemoteOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remotes that a database column names: reads how they are to be, and writes how they fare (ovsdb-server(1), "--remote"; the tables Manager and Connection of
 * the field's schemas).
 */
final class RemoteRows {
    private static final Logger LOG = LoggerFactory.getLogger("ovsdb_server");
    private static final RateLimit INCOMPLETE = new RateLimit(1, 1);

    private final DatabaseColumn source;
    private final Path runDirectory;

    RemoteRows(DatabaseColumn source, Path runDirectory) {
        this.source = source;
        this.runDirectory = runDirectory;
    }

    /**
     * Adds what the column says to the remotes that are wanted, or to those that are wrong; of several rows with one target the last counts.
     *
     * @param direct the remotes that are configured outside of databases; a row with the same target overrides their settings
     */
    void read(Map<String, RemoteConfiguration> direct, Map<String, RemoteConfiguration> wanted, Map<String, MalformedRemoteException> wrong) {
        DatabaseSnapshot snapshot = source.snapshot();
        List<Atom> atoms = source.atoms(snapshot);
        if (source.column().type().key().type() == AtomType.STRING) {
            for (Atom target : atoms) {
                add(direct, wanted, wrong, ((StringAtom) target).text(), null);
            }
        } else if (source.referredTable() != null) {
            rows(snapshot, atoms).forEach(row -> {
                String target = text(row, "target");
                if (target == null || target.isEmpty()) {
                    if (INCOMPLETE.allows(LOG, Level.INFO)) {
                        LOG.info("Table `{}' has missing or invalid `target' column", source.referredTable().name());
                    }
                    return;
                }
                add(direct, wanted, wrong, target, row);
            });
        }
    }

    private List<Row> rows(DatabaseSnapshot snapshot, List<Atom> uuids) {
        Set<Atom> wanted = new HashSet<>(uuids);
        List<Row> rows = new ArrayList<>();
        snapshot.tables().get(source.referredTable().index()).forEach(row -> {
            if (wanted.contains(row.uuid())) {
                rows.add(row);
            }
        });
        return rows;
    }

    private void add(Map<String, RemoteConfiguration> direct, Map<String, RemoteConfiguration> wanted, Map<String, MalformedRemoteException> wrong,
            String target, Row row) {
        if (Remote.isInherited(target)) {
            wrong.put(target, MalformedRemoteException.inherited(target));
            return;
        }
        try {
            RemoteConfiguration base = direct.getOrDefault(target,
                    new RemoteConfiguration(RemoteOptions.defaultsFor(Remote.parse(target, runDirectory)), SessionOptions.DEFAULT));
            wanted.put(target, row == null ? wanted.getOrDefault(target, base) : configuration(row, base));
        } catch (MalformedRemoteException e) {
            wrong.put(target, e);
        }
    }

    /** A row never lifts a restriction that the server was started with. */
    private RemoteConfiguration configuration(Row row, RemoteConfiguration base) {
        RemoteOptions defaults = base.connection();
        String role = text(row, "role");
        return new RemoteConfiguration(
                new RemoteOptions(Math.clamp(integer(row, "inactivity_probe", defaults.probeIntervalMs()), 0, Integer.MAX_VALUE),
                        Math.clamp(integer(row, "max_backoff", defaults.maxBackoffMs()), 0, Integer.MAX_VALUE), dscp(row)),
                new SessionOptions(value(row, "read_only") == BooleanAtom.TRUE || base.sessions().readOnly(),
                        role == null || role.isEmpty() ? base.sessions().role() : role));
    }

    private int dscp(Row row) {
        if (value(row, "other_config") instanceof AtomMap config && config.get(StringAtom.of("dscp")) instanceof StringAtom dscp) {
            try {
                int value = Integer.parseInt(dscp.text());
                return value >= 0 && value <= 63 ? value : RemoteOptions.DSCP;
            } catch (NumberFormatException e) {
                return RemoteOptions.DSCP;
            }
        }
        return RemoteOptions.DSCP;
    }

    private Datum value(Row row, String column) {
        ColumnSchema schema = source.referredTable().column(column);
        return schema == null ? null : row.get(schema);
    }

    private String text(Row row, String column) {
        return value(row, column) instanceof StringAtom string ? string.text() : null;
    }

    private long integer(Row row, String column, long otherwise) {
        return value(row, column) instanceof IntegerAtom integer ? integer.value() : otherwise;
    }

    /**
     * Writes how the remotes fare into the rows that name them, where that has changed.
     *
     * @param status tells of a target; null when there is no such remote
     */
    void writeStatus(Function<String, RemoteStatus> status) {
        TableSchema table = source.referredTable();
        if (table == null || table.column("is_connected") == null && table.column("status") == null) {
            return;
        }
        DatabaseSnapshot snapshot = source.snapshot();
        for (Row row : rows(snapshot, source.atoms(snapshot))) {
            String target = text(row, "target");
            RemoteStatus now = target == null ? null : status.apply(target);
            if (now != null && !now.equals(statusIn(row))) {
                source.database().model().change((database, transaction) -> write(database, transaction, row.uuid(), now), "");
            }
        }
    }

    /** What a row tells, or null when it does not tell whether the remote is connected. */
    private RemoteStatus statusIn(Row row) {
        Datum connected = value(row, "is_connected");
        return source.referredTable().column("is_connected") != null && !(connected instanceof BooleanAtom) ? null
                : new RemoteStatus(connected == BooleanAtom.TRUE, value(row, "status") instanceof AtomMap map ? map : AtomMap.EMPTY);
    }

    private void write(Database database, Transaction transaction, UuidAtom uuid, RemoteStatus status) {
        TableSchema table = source.referredTable();
        Row row = database.row(table, uuid);
        if (row == null) {
            return;
        }
        Datum[] columns = row.copyColumns();
        set(columns, table.column("is_connected"), BooleanAtom.of(status.connected()));
        set(columns, table.column("status"), status.details());
        transaction.modify(table, uuid, columns);
    }

    private static void set(Datum[] columns, ColumnSchema column, BooleanAtom value) {
        if (column != null && (column.type().isScalar() || column.type().isOptionalScalar()) && column.type().key().type() == AtomType.BOOLEAN) {
            columns[column.index()] = value;
        }
    }

    private static void set(Datum[] columns, ColumnSchema column, AtomMap value) {
        if (column != null && column.type().isMap() && column.type().key().type() == AtomType.STRING && column.type().value().type() == AtomType.STRING) {
            columns[column.index()] = value;
        }
    }
}
