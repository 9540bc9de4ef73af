package dev.understudy.server.metrics;

import dev.understudy.base.memory.Reservation;
import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.engine.Row;
import dev.understudy.data.engine.TableSnapshot;
import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.Atom;
import dev.understudy.data.value.AtomMap;
import dev.understudy.data.value.AtomSet;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.StringAtom;
import dev.understudy.server.assembly.Observation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * Figures that are the contents of OVN's databases, under the names of ovn_exporter and ovn-kubernetes: chassis, logical switches and their ports. Of a
 * database that this server does not have, they lack what it would add.
 */
final class OvnContents {
    /** Of a table with more rows nothing is told: each would be a time series or several. */
    static final int ROWS_LIMIT = 20_000;
    private static final int PATIENCE_MS = 1_000;
    /** What a row takes in a map by which another table finds it. */
    private static final int LOOKUP_BYTES = 48;
    private static final String SYSTEM = "system_id";

    private final Observation observation;
    private final String system;
    private int failures;

    OvnContents(Observation observation, HostFacts host) {
        this.observation = observation;
        this.system = host.systemId();
    }

    /** How often a database could not be read in time. */
    int failures() {
        return failures;
    }

    /**
     * Returns null if the server has none of OVN's databases.
     *
     * @param memory must last as long as the result
     */
    ContentMetrics open(Reservation memory) {
        DatabaseSnapshot north = contents(OvnMetrics.NORTHBOUND);
        DatabaseSnapshot south = contents(OvnMetrics.SOUTHBOUND);
        if (north == null && south == null) {
            return null;
        }
        memory.grow(ContentMetrics.BUFFER_BYTES);
        List<ContentMetrics.Gauge> gauges = new ArrayList<>();
        gauges.add(chassis(south, memory));
        gauges.addAll(switches(north, south, memory));
        gauges.addAll(ports(north, south, memory));
        gauges.add(new ContentMetrics.Gauge("ovn_db_e2e_timestamp", List.of(Stream.concat(
                Table.of(north, "NB_Global").rows().limit(1).map(row -> timestamp(row, OvnMetrics.NORTHBOUND)),
                Table.of(south, "SB_Global").rows().limit(1).map(row -> timestamp(row, OvnMetrics.SOUTHBOUND))).toList().iterator()).iterator()));
        ContentMetrics metrics = new ContentMetrics(gauges, observation.budget());
        Stream.of(north, south).filter(Objects::nonNull).forEach(contents -> observation.pin(contents, metrics.pins(), metrics::close));
        return metrics;
    }

    private ContentMetrics.Gauge chassis(DatabaseSnapshot south, Reservation memory) {
        Function<Object, Fields> encapsulations = Table.of(south, "Encap").lookup(row -> row.row().uuid(), memory);
        return Table.of(south, "Chassis").gauge("ovn_chassis_info", row -> {
            Fields encapsulation = encapsulations.apply(row.atoms("encaps").findFirst().orElse(null));
            return Stream.of(sample(1, "ip", encapsulation == null ? "" : encapsulation.first("ip"), "name", row.first("name"), SYSTEM, system,
                    "uuid", row.uuid()));
        });
    }

    private List<ContentMetrics.Gauge> switches(DatabaseSnapshot north, DatabaseSnapshot south, Reservation memory) {
        Table switches = Table.of(north, "Logical_Switch");
        Function<Object, Fields> datapaths = Table.of(south, "Datapath_Binding").lookup(row -> row.value("external_ids", "logical-switch"), memory);
        return List.of(
                switches.gauge("ovn_logical_switch_info", row -> Stream.of(sample(1, "name", row.first("name"), SYSTEM, system, "uuid", row.uuid()))),
                switches.gauge("ovn_logical_switch_ports", row -> Stream.of(sample(row.get("ports").size(), SYSTEM, system, "uuid", row.uuid()))),
                switches.gauge("ovn_logical_switch_port_binding",
                        row -> row.atoms("ports").map(port -> sample(1, "port", Fields.text(port), SYSTEM, system, "uuid", row.uuid()))),
                switches.gauge("ovn_logical_switch_external_id", row -> row.get("external_ids") instanceof AtomMap ids ? IntStream.range(0, ids.size())
                        .mapToObj(i -> sample(1, "key", Fields.text(ids.key(i)), SYSTEM, system, "uuid", row.uuid(), "value", Fields.text(ids.value(i))))
                        : Stream.empty()),
                switches.gauge("ovn_logical_switch_tunnel_key", row -> tunnelKey(row, datapaths.apply(StringAtom.of(row.uuid())))));
    }

    private List<ContentMetrics.Gauge> ports(DatabaseSnapshot north, DatabaseSnapshot south, Reservation memory) {
        Table ports = Table.of(north, "Logical_Switch_Port");
        Function<Object, Fields> bindings = (ports.rowCount() == 0 ? ports : Table.of(south, "Port_Binding")).lookup(row -> row.get("logical_port"), memory);
        memory.grow((long) ports.rowCount() * LOOKUP_BYTES);
        Map<Atom, Datum> switchNames = new HashMap<>();
        (ports.rowCount() == 0 ? ports : Table.of(north, "Logical_Switch")).rows()
                .forEach(row -> {
                    Datum name = row.get("name");
                    memory.grow(name.footprintBytes() + row.get("ports").footprintBytes());
                    row.get("ports").forEachAtom(port -> switchNames.put(port, name));
                });
        return List.of(
                ports.gauge("ovn_logical_switch_port_info", row -> Stream.of(port(row, bindings.apply(row.get("name")),
                        switchNames.get(row.row().uuid()) instanceof Atom name ? Fields.text(name) : ""))),
                ports.gauge("ovn_logical_switch_port_tunnel_key", row -> tunnelKey(row, bindings.apply(row.get("name")))));
    }

    /** @param binding may be null */
    private ContentMetrics.Sample port(Fields row, Fields binding, String ofSwitch) {
        String[] addresses = row.first("addresses").split(" ", -1);
        return sample(1, "chassis", binding == null ? "" : binding.first("chassis"), "datapath", binding == null ? "" : binding.first("datapath"),
                "ip_address", addresses.length > 1 ? addresses[1] : "", "logical_switch", ofSwitch, "mac_address", addresses[0], "name", row.first("name"),
                "port_binding", binding == null ? "" : binding.uuid(), SYSTEM, system, "uuid", row.uuid());
    }

    /** @param binding may be null */
    private Stream<ContentMetrics.Sample> tunnelKey(Fields row, Fields binding) {
        return binding == null ? Stream.empty() : Stream.of(sample(Double.parseDouble(binding.first("tunnel_key")), SYSTEM, system, "uuid", row.uuid()));
    }

    private static ContentMetrics.Sample timestamp(Fields row, String database) {
        String timestamp = Optional.ofNullable(row.value("options", "e2e_timestamp")).map(Fields::text).orElse("");
        return sample(timestamp.matches("\\d+") ? Double.parseDouble(timestamp) : 0, "db_name", database);
    }

    private static ContentMetrics.Sample sample(double value, String... labels) {
        return new ContentMetrics.Sample(value, labels);
    }

    /** What a database holds; null when it is not here, or too busy. */
    private DatabaseSnapshot contents(String database) {
        try {
            return observation.contents(database).get(PATIENCE_MS, TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) {
            failures++;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return null;
    }

    /** @param snapshot null if the table is not here or too large, and so counts as empty */
    private record Table(TableSnapshot snapshot) {
        static Table of(DatabaseSnapshot contents, String name) {
            TableSchema schema = contents == null ? null : contents.schema().table(name);
            TableSnapshot table = schema == null ? null : contents.tables().get(schema.index());
            return new Table(table != null && table.rowCount() <= ROWS_LIMIT ? table : null);
        }

        int rowCount() {
            return snapshot == null ? 0 : snapshot.rowCount();
        }

        /** Its iterator holds one page of rows at a time. */
        Stream<Fields> rows() {
            return IntStream.range(0, snapshot == null ? 0 : snapshot.pageCount()).mapToObj(page -> snapshot.page(page)).flatMap(Arrays::stream)
                    .filter(Objects::nonNull).map(row -> new Fields(snapshot, row));
        }

        /** Finds rows by a key that they hold. The function returns null if there is none. */
        Function<Object, Fields> lookup(Function<Fields, Object> key, Reservation memory) {
            memory.grow((long) rowCount() * LOOKUP_BYTES);
            Map<Object, Row> byKey = new HashMap<>();
            rows().forEach(row -> {
                Object own = key.apply(row);
                memory.grow(own instanceof Datum value ? value.footprintBytes() : 0);
                byKey.put(own, row.row());
            });
            return wanted -> byKey.containsKey(wanted) ? new Fields(snapshot, byKey.get(wanted)) : null;
        }

        ContentMetrics.Gauge gauge(String name, Function<Fields, Stream<ContentMetrics.Sample>> samples) {
            return new ContentMetrics.Gauge(name, rows().map(row -> samples.apply(row).iterator()).iterator());
        }
    }

    /** A row whose columns are read by name; one that the schema does not have is empty. */
    private record Fields(TableSnapshot table, Row row) {
        String uuid() {
            return row.uuid().toString();
        }

        private Datum get(String column) {
            ColumnSchema schema = table.schema().column(column);
            return schema == null ? AtomMap.EMPTY : row.get(schema);
        }

        private static String text(Atom atom) {
            return atom instanceof StringAtom string ? string.text() : atom.toString();
        }

        Stream<Atom> atoms(String column) {
            return get(column) instanceof AtomMap ? Stream.empty()
                    : StreamSupport.stream(Spliterators.spliteratorUnknownSize(AtomSet.iterator(get(column)), Spliterator.ORDERED), false);
        }

        String first(String column) {
            Datum value = get(column);
            return value.isEmpty() || value instanceof AtomMap ? "" : text(AtomSet.iterator(value).next());
        }

        /** Null if the map lacks the key. */
        Atom value(String column, String key) {
            return get(column) instanceof AtomMap map ? map.get(StringAtom.of(key)) : null;
        }
    }
}
