package dev.understudy.bench;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The tables, columns and conditions that ovn-controller monitors. {@code ControllerRequestsTest} compares them with a real one's. */
public final class ControllerRequests {
    private static final Set<String> WITHOUT_EXTERNAL_IDS = Set.of("Advertised_MAC_Binding", "Advertised_Route", "Chassis_Private", "Gateway_Chassis",
            "HA_Chassis", "HA_Chassis_Group", "Learned_Route", "Logical_Flow", "Port_Binding", "SB_Global", "SSL");
    private static final List<String> BY_DATAPATH = List.of("Advertised_MAC_Binding", "Advertised_Route", "ECMP_Nexthop", "IP_Multicast", "MAC_Binding",
            "Multicast_Group", "Port_Binding");
    private static final List<String> EMPTY_AT_FIRST = List.of("Controller_Event", "DNS", "IGMP_Group", "IP_Multicast", "Logical_Flow", "MAC_Binding",
            "Multicast_Group");

    private final JsonNode tables;
    private final boolean isRecent;

    /**
     * What a hypervisor knows of itself.
     *
     * @param ports the names of its logical ports
     * @param datapaths the rows of its local datapaths, with {@code _uuid} and {@code tunnel_key}
     */
    public record Chassis(String name, String uuid, List<String> ports, List<JsonNode> datapaths) {}

    /** @param schema the southbound schema, which also tells the version of OVN */
    public ControllerRequests(JsonNode schema) {
        tables = schema.get("tables");
        // The two versions that are compared, 23.03 and 26.03, differ in this table.
        isRecent = tables.has("Learned_Route");
    }

    /**
     * The requests of a cold start with bound ports: one monitor_cond_since and two monitor_cond_change, each sent after the reply to the last. The first
     * returns the controller's chassis, the second its ports, and the third the contents of their datapaths.
     */
    public List<String> coldStart(Chassis chassis) {
        Map<String, List<String>> first = new TreeMap<>();
        EMPTY_AT_FIRST.forEach(table -> first.put(table, List.of("false")));
        if (isRecent) {
            first.put("FDB", List.of("false"));
        }
        List.of("Chassis_Private", "Logical_DP_Group").forEach(table -> first.put(table, List.of("true")));
        first.put("Port_Binding",
                Stream.of("patch", "chassisredirect", "external", "l2gateway", "l3gateway").map(type -> "['type','==','" + type + "']").toList());

        Map<String, List<String>> second = conditions(new Chassis(chassis.name(), chassis.uuid(), chassis.ports(), List.of()));
        BY_DATAPATH.stream().filter(tables::has).forEach(table -> second.putIfAbsent(table, List.of("false")));
        if (isRecent) {
            // This version requests a port by name only until it has the port's row.
            chassis.ports().forEach(port -> second.get("Port_Binding").add("['logical_port','==','" + port + "']"));
        }
        return List.of(monitor(first), change(first, second), change(second, conditions(chassis)));
    }

    /** The clauses of each table that has a condition, with single quotes. */
    public Map<String, List<String>> conditions(Chassis chassis) {
        Map<String, List<String>> clauses = new TreeMap<>();
        BiConsumer<String, String> add = (table, clause) -> clauses.computeIfAbsent(table, any -> new ArrayList<>()).add(clause);
        for (JsonNode datapath : chassis.datapaths()) {
            String uuid = "['uuid','" + datapath.get("_uuid").get(1).asText() + "']";
            BY_DATAPATH.forEach(table -> add.accept(table, "['datapath','=='," + uuid + "]"));
            add.accept("Logical_Flow", "['logical_datapath','=='," + uuid + "]");
            add.accept("DNS", "['datapaths','includes'," + uuid + "]");
            if (isRecent) {
                add.accept("FDB", "['dp_key','=='," + datapath.get("tunnel_key") + "]");
            }
        }
        String self = "['uuid','" + chassis.uuid() + "']";
        List.of("Controller_Event", "IGMP_Group", "Port_Binding").forEach(table -> add.accept(table, "['chassis','=='," + self + "]"));
        List.of("Learned_Route", "Logical_DP_Group").forEach(table -> add.accept(table, "true"));
        add.accept("Chassis_Private", "['name','==','" + chassis.name() + "']");
        add.accept("Chassis_Template_Var", "['chassis','==','" + chassis.name() + "']");
        add.accept("Logical_Flow", "['logical_dp_group','!=',['set',[]]]");
        add.accept("Port_Binding", "['requested_chassis','=='," + self + "]");
        List.of("patch", "chassisredirect", "external").forEach(type -> add.accept("Port_Binding", "['type','==','" + type + "']"));
        List.of("l2", "l3").forEach(layer -> add.accept("Port_Binding",
                "['options','includes',['map',[['" + layer + "gateway-chassis','" + chassis.name() + "']]]]"));
        if (isRecent) {
            add.accept("Port_Binding", "['parent_port','!=',['set',[]]]");
        }
        for (String port : isRecent ? List.<String>of() : chassis.ports()) {
            List.of("logical_port", "parent_port").forEach(column -> add.accept("Port_Binding", "['" + column + "','==','" + port + "']"));
        }
        clauses.keySet().removeIf(table -> !tables.has(table));
        return clauses;
    }

    /** The requests of monitor_cond_since. Without conditions they are those of {@code ovn-monitor-all}. */
    public String monitor(Map<String, List<String>> conditions) {
        return object(tables.properties().stream().map(Map.Entry::getKey).filter(table -> !table.equals("Connection")), table -> columns(table)
                + (conditions.containsKey(table) ? "," + where(conditions.get(table)) : ""));
    }

    /** The requests of monitor_cond_change: those of the tables whose conditions differ. */
    String change(Map<String, List<String>> before, Map<String, List<String>> after) {
        return object(after.keySet().stream().filter(table -> !after.get(table).equals(before.getOrDefault(table, List.of("true")))),
                table -> where(after.get(table)));
    }

    /** The requests of Neutron's metadata agent, which watches every port. */
    String metadataAgent(String chassis) {
        return object(Stream.of("Chassis", "Chassis_Private", "Datapath_Binding", "Encap", "Port_Binding", "SB_Global"),
                table -> columns(table) + (table.startsWith("Chassis") ? "," + where(List.of("['name','==','" + chassis + "']")) : ""));
    }

    private String columns(String table) {
        return tables.get(table).get("columns").properties().stream().map(Map.Entry::getKey)
                .filter(column -> !column.equals("external_ids") || !WITHOUT_EXTERNAL_IDS.contains(table))
                .collect(Collectors.joining("','", "'columns':['", "']"));
    }

    private static String where(List<String> clauses) {
        return "'where':[" + String.join(",", clauses) + "]";
    }

    private static String object(Stream<String> names, UnaryOperator<String> members) {
        return names.map(table -> "'" + table + "':[{" + members.apply(table) + "}]").collect(Collectors.joining(",", "{", "}"));
    }
}
