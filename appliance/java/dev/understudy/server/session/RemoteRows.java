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
import dev.understudy.serve.configuration.RemoteSettings;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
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

    RemoteRows(DatabaseColumn source) {
        this.source = source;
    }

    /**
     * Adds the remotes that the column names.
     *
     * @param settings of the {@code db:} remote, which apply to each of them
     */
    void read(RemoteSettings settings, WantedRemotes wanted) {
        DatabaseSnapshot snapshot = source.snapshot();
        List<Atom> atoms = source.atoms(snapshot);
        List<Target> targets = new ArrayList<>();
        if (source.column().type().key().type() == AtomType.STRING) {
            atoms.forEach(target -> targets.add(new Target(((StringAtom) target).text(), null)));
        } else if (source.referredTable() != null) {
            for (Row row : rows(snapshot, atoms)) {
                String target = text(row, "target");
                if (target != null && !target.isEmpty()) {
                    targets.add(new Target(target, row));
                } else if (INCOMPLETE.allows(LOG, Level.INFO)) {
                    LOG.info("Table `{}' has missing or invalid `target' column", source.referredTable().name());
                }
            }
        }
        // "ovn-sbctl set-connection read_only pssl:6642" stores the misspelled word as a target, beside a writable one.
        String misplaced = targets.stream().map(Target::text).filter(RemoteSettings::looksLikeRestriction).findFirst()
                .map(word -> source.text() + " has the target \"" + word + "\", which looks like a misplaced restriction").orElse(null);
        for (Target target : targets) {
            if (Remote.isInherited(target.text())) {
                wanted.addMalformed(target.text(), MalformedRemoteException.inherited(target.text()));
                continue;
            }
            wanted.add(target.text(), settings);
            wanted.setOrigin(target.text(), source.text());
            Row row = target.row();
            if (row == null) {
                wanted.add(target.text(), options -> options, SessionOptions.DEFAULT, misplaced);
            } else {
                wanted.add(target.text(), options -> connection(row, options), sessions(row), misplaced != null ? misplaced : fault(row));
            }
        }
    }

    /** @param row null in a column of strings */
    private record Target(String text, Row row) {}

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

    private RemoteOptions connection(Row row, RemoteOptions defaults) {
        return new RemoteOptions(Math.clamp(integer(row, "inactivity_probe", defaults.probeIntervalMs()), 0, Integer.MAX_VALUE),
                Math.clamp(integer(row, "max_backoff", defaults.maxBackoffMs()), 0, Integer.MAX_VALUE), dscp(row, defaults.dscp()));
    }

    private SessionOptions sessions(Row row) {
        return new SessionOptions(value(row, "read_only") == BooleanAtom.TRUE, Objects.requireNonNullElse(text(row, "role"), ""));
    }

    /** Describes a restriction in the row that cannot be applied; null if there is none. */
    private String fault(Row row) {
        String where = "in its row of the table " + source.referredTable().name() + ", ";
        if (isSet(row, "read_only") && !(value(row, "read_only") instanceof BooleanAtom)) {
            return where + "read_only must be one boolean";
        } else if (isSet(row, "role") && text(row, "role") == null) {
            return where + "role must be one string";
        } else if (value(row, "other_config") instanceof AtomMap config) {
            for (int i = 0; i < config.size(); i++) {
                if (config.key(i) instanceof StringAtom key && RemoteSettings.looksLikeRestriction(key.text())) {
                    return where + "other_config:" + key.text() + " restricts nothing; only the columns read_only and role do";
                }
            }
        }
        return null;
    }

    private boolean isSet(Row row, String column) {
        ColumnSchema schema = source.referredTable().column(column);
        return schema != null && !row.get(schema).equals(schema.defaultDatum());
    }

    private int dscp(Row row, int otherwise) {
        if (value(row, "other_config") instanceof AtomMap config && config.get(StringAtom.of("dscp")) instanceof StringAtom dscp) {
            try {
                int value = Integer.parseInt(dscp.text());
                return value >= 0 && value <= 63 ? value : otherwise;
            } catch (NumberFormatException e) {
                return otherwise;
            }
        }
        return otherwise;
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
