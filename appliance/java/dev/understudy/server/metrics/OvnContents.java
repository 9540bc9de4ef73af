package dev.understudy.server.metrics;

import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.engine.Row;
import dev.understudy.data.engine.TableSnapshot;
import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.Atom;
import dev.understudy.data.value.AtomMap;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.StringAtom;
import dev.understudy.server.assembly.Observation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Figures that are the contents of OVN's databases, under the names of ovn_exporter and ovn-kubernetes: chassis, logical switches and their ports. Of a
 * database that this server does not have, they lack what it would add.
 */
final class OvnContents {
    /** Of a table with more rows nothing is told: each would be a time series or several. */
    static final int ROWS_LIMIT = 20_000;
    private static final int PATIENCE_MS = 1_000;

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

    void add(Scrape to) {
        DatabaseSnapshot north = contents(OvnMetrics.NORTHBOUND);
        DatabaseSnapshot south = contents(OvnMetrics.SOUTHBOUND);
        Map<String, Fields> encapsulations = new HashMap<>();
        rows(south, "Encap").forEach(row -> encapsulations.put(row.uuid(), row));
        for (Fields row : rows(south, "Chassis")) {
            Fields encapsulation = encapsulations.get(row.first("encaps"));
            to.add("ovn_chassis_info", 1, "system_id", system, "uuid", row.uuid(), "name", row.first("name"), "ip",
                    encapsulation == null ? "" : encapsulation.first("ip"));
        }
        Map<String, Fields> datapaths = new HashMap<>();
        rows(south, "Datapath_Binding").forEach(row -> datapaths.put(row.of("external_ids", "logical-switch"), row));
        Map<String, Fields> bindings = new HashMap<>();
        rows(south, "Port_Binding").forEach(row -> bindings.put(row.first("logical_port"), row));
        Map<String, String> switches = new HashMap<>();
        for (Fields row : rows(north, "Logical_Switch")) {
            addSwitch(row, datapaths.get(row.uuid()), to);
            row.all("ports").forEach(port -> switches.put(port, row.first("name")));
        }
        for (Fields row : rows(north, "Logical_Switch_Port")) {
            addPort(row, bindings.get(row.first("name")), switches.getOrDefault(row.uuid(), ""), to);
        }
        rows(north, "NB_Global").forEach(row -> addTimestamp(row, OvnMetrics.NORTHBOUND, to));
        rows(south, "SB_Global").forEach(row -> addTimestamp(row, OvnMetrics.SOUTHBOUND, to));
    }

    private void addSwitch(Fields row, Fields datapath, Scrape to) {
        List<String> ports = row.all("ports");
        to.add("ovn_logical_switch_info", 1, "system_id", system, "uuid", row.uuid(), "name", row.first("name"));
        to.add("ovn_logical_switch_ports", ports.size(), "system_id", system, "uuid", row.uuid());
        ports.forEach(port -> to.add("ovn_logical_switch_port_binding", 1, "system_id", system, "uuid", row.uuid(), "port", port));
        row.pairs("external_ids").forEach((key, value) ->
                to.add("ovn_logical_switch_external_id", 1, "system_id", system, "uuid", row.uuid(), "key", key, "value", value));
        if (datapath != null) {
            to.add("ovn_logical_switch_tunnel_key", Double.parseDouble(datapath.first("tunnel_key")), "system_id", system, "uuid", row.uuid());
        }
    }

    private void addPort(Fields row, Fields binding, String ofSwitch, Scrape to) {
        String[] addresses = row.first("addresses").split(" ");
        to.add("ovn_logical_switch_port_info", 1, "system_id", system, "uuid", row.uuid(), "name", row.first("name"), "chassis",
                binding == null ? "" : binding.first("chassis"), "logical_switch", ofSwitch, "datapath", binding == null ? "" : binding.first("datapath"),
                "port_binding", binding == null ? "" : binding.uuid(), "mac_address", addresses[0], "ip_address", addresses.length > 1 ? addresses[1] : "");
        if (binding != null) {
            to.add("ovn_logical_switch_port_tunnel_key", Double.parseDouble(binding.first("tunnel_key")), "system_id", system, "uuid", row.uuid());
        }
    }

    private static void addTimestamp(Fields row, String database, Scrape to) {
        String timestamp = row.of("options", "e2e_timestamp");
        to.add("ovn_db_e2e_timestamp", timestamp.matches("\\d+") ? Double.parseDouble(timestamp) : 0, "db_name", database);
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

    /** The rows of a table; none when it is not here or too large. */
    private static List<Fields> rows(DatabaseSnapshot contents, String name) {
        List<Fields> all = new ArrayList<>();
        TableSchema schema = contents == null ? null : contents.schema().table(name);
        TableSnapshot table = schema == null ? null : contents.tables().get(schema.index());
        if (table != null && table.rowCount() <= ROWS_LIMIT) {
            table.forEach(row -> all.add(new Fields(table, row)));
        }
        return all;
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

        List<String> all(String column) {
            List<String> all = new ArrayList<>();
            get(column).forEachAtom(atom -> all.add(text(atom)));
            return all;
        }

        String first(String column) {
            List<String> all = all(column);
            return all.isEmpty() ? "" : all.getFirst();
        }

        Map<String, String> pairs(String column) {
            Map<String, String> pairs = new HashMap<>();
            if (get(column) instanceof AtomMap map) {
                for (int i = 0; i < map.size(); i++) {
                    pairs.put(text(map.key(i)), text(map.value(i)));
                }
            }
            return pairs;
        }

        String of(String column, String key) {
            return pairs(column).getOrDefault(key, "");
        }
    }
}
