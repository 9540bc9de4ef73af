package dev.understudy.bench;

import static dev.understudy.bench.Northbound.GROUP;
import static dev.understudy.bench.Northbound.PORT;
import static dev.understudy.bench.Northbound.SWITCH;
import static dev.understudy.bench.Northbound.address;
import static dev.understudy.bench.Northbound.list;
import static dev.understudy.bench.Northbound.reference;
import static dev.understudy.bench.Northbound.set;

import dev.understudy.bench.WidthRow.Call;
import dev.understudy.bench.WidthRow.Subject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The rows of {@link WidthBench} that are OVSDB requests. A row that adds something also removes it. Large requests grow with the database.
 *
 * <p>JSON is written with single quotes here.
 */
final class WidthRequests {
    static final String NO_ID = "00000000-0000-0000-0000-000000000000";
    /** Without this, a conversion closes the connection, and a canceled transaction gets no reply. */
    static final String CHANGE_AWARE = request("set_db_change_aware", "true");
    /** Precedes a request to which the right answer is an error. */
    private static final String REFUSED = "!";
    /** Numbers from here on are not in the database. */
    private static final int NEW = 1 << 23;
    private static final String ALL = "['name','==','all']";
    private static final String PORT_7 = "['name','==','port-7']";
    private static final String CHANGE = "'external_ids':['map',[['neutron:revision_number','@@@@@@@@@@']]]";
    private static final String CANCEL = request("monitor_cancel", "'m'");
    private static final String TABLES = "{'" + PORT + "':{},'" + SWITCH + "':{},'" + GROUP + "':{},'ACL':{}}";

    private final List<WidthRow> rows = new ArrayList<>();

    private WidthRequests() {
    }

    static List<WidthRow> rows() {
        WidthRequests table = new WidthRequests();
        table.methods();
        table.reads();
        table.conditions();
        table.monitors();
        table.mutators();
        table.writes();
        return table.rows;
    }

    private void methods() {
        add("rpc-echo", request("echo", ""));
        add("rpc-list_dbs", request("list_dbs", ""));
        add("rpc-get_schema", request("get_schema", "'" + Northbound.NAME + "'"));
        add("rpc-get_server_id", request("get_server_id", ""));
        add("rpc-set_db_change_aware", CHANGE_AWARE);
        addAfter("rpc-cancel", CHANGE_AWARE,
                _ -> List.of(REFUSED + transact(waitFor(PORT, PORT_7, "name", "'other'", 60_000)) + "{'id':null,'method':'cancel','params':[0]}"));
        add("lock-assert", request("lock", "'northd'"), transact("{'op':'assert','lock':'northd'}"), request("unlock", "'northd'"));
        add("lock-steal", request("steal", "'northd'"), request("unlock", "'northd'"));
        addEach("lock-many", i -> request("lock", "'lock" + i + "'"), i -> request("unlock", "'lock" + i + "'"));
    }

    private void reads() {
        add("select-uuid", transact(select(PORT, is(PORT, 7), null)));
        add("select-index", transact(select(PORT, PORT_7, null)));
        add("select-many", db -> List.of(transact(list(db.networks(), i -> select(PORT, "['name','==','port-" + i + "']", null)))));
        add("select-large-row", transact(select(GROUP, ALL, null)));
        add("select-column", transact(select(PORT, "", "name")));
        add("select-distinct", transact(select(PORT, "", "options")));
        add("select-all", transact(select(PORT, "", null)));
        add("wait-row", transact(waitFor(PORT, is(PORT, 7), "name", "'port-7'", 0)));
        add("wait-large-set", db -> List.of(transact(waitFor(GROUP, ALL, "ports", set(db.ports(), i -> reference(PORT, i)), 0))));
        add("wait-many-rows", db -> List.of(transact("{'op':'wait','timeout':0,'table':'" + SWITCH + "','where':[],'columns':['name'],'until':'==','rows':["
                + list(db.networks(), i -> "{'name':'network-" + i + "'}") + "]}")));
    }

    private void conditions() {
        condition("equal", PORT, _ -> "['type','==','router']");
        condition("equal-set", SWITCH, _ -> "['ports','=='," + set(Northbound.PORTS_PER_NETWORK, i -> reference(PORT, i)) + "]");
        condition("not-equal", PORT, _ -> "['enabled','!=',true]");
        condition("less", "ACL", _ -> "['priority','<',1001]");
        condition("at-most", "ACL", _ -> "['priority','<=',1000]");
        condition("greater", "ACL", _ -> "['priority','>',1998]");
        condition("at-least", "ACL", _ -> "['priority','>=',1999]");
        condition("includes-pair", PORT, _ -> "['external_ids','includes',['map',[['neutron:network_name','network-1']]]]");
        condition("includes-element", SWITCH, _ -> "['ports','includes'," + reference(PORT, 7) + "]");
        condition("includes-set", GROUP, db -> "['ports','includes'," + set(db.ports(), i -> reference(PORT, i)) + "]");
        condition("excludes-pair", PORT, _ -> "['external_ids','excludes',['map',[['neutron:device_owner','compute:nova']]]]");
        condition("excludes-100", PORT, _ -> "['addresses','excludes'," + set(100, i -> "'fa:16:3e:00:00:01 " + address(i) + "'") + "]");
        condition("true", SWITCH, _ -> "true");
        condition("false", PORT, _ -> "false");
    }

    private void monitors() {
        add("monitor-all", monitor("monitor", "m", TABLES), CANCEL);
        add("monitor-cond-all", monitor("monitor_cond", "m", TABLES), CANCEL);
        add("monitor-since-all", monitorSince(TABLES, NO_ID), CANCEL);
        add("monitor-cond-clauses", db -> List.of(monitor("monitor_cond", "m", portsNamed(0, db.networks())), CANCEL));
        addAfter("monitor-cond-change", monitor("monitor_cond", "m", portsNamed(0, 1)), db -> Stream.of(0, 1)
                .map(first -> request("monitor_cond_change", "'m','m'," + portsNamed(first, db.networks()))).toList());
        addEach("monitor-many", i -> monitor("monitor_cond", "m" + i, "{'NB_Global':[{'where':[['nb_cfg','=='," + i + "]]}]}"),
                i -> request("monitor_cancel", "'m" + i + "'"));
        String changes = "{'" + PORT + "':{'select':{'initial':false}},'" + GROUP + "':{'select':{'initial':false}}}";
        for (String method : List.of("monitor", "monitor_cond")) {
            String name = method.replace('_', '-');
            addAfter(name + "-update", monitor(method, "m", changes), _ -> List.of(transact(updatePorts(1, CHANGE))));
            addAfter(name + "-update-many", monitor(method, "m", changes), db -> List.of(transact(updatePorts(db.networks(), CHANGE))));
            addAfter(name + "-update-set", monitor(method, "m", changes), _ -> Stream.of("delete", "insert")
                    .map(mutator -> transact(mutate(GROUP, ALL, "ports", mutator, reference(PORT, 7)))).toList());
        }
        rows.add(new WidthRow("monitor-since-resume", Subject.OWN_SERVER, site -> {
            String known = site.lastTransaction();
            exchange(site.connect(), transact(updatePorts(site.data().networks(), CHANGE))).run();
            return exchange(site.connect(), monitorSince(TABLES, known), CANCEL);
        }));
    }

    private void mutators() {
        add("mutate-nb_cfg", transact(mutate("NB_Global", "", "nb_cfg", "+=", "1")));
        add("mutate-add-subtract", transact(mutate("ACL", "", "label", "+=", "1")), transact(mutate("ACL", "", "label", "-=", "1")));
        add("mutate-multiply-divide", transact(mutate("ACL", "", "label", "*=", "2")), transact(mutate("ACL", "", "label", "/=", "2")));
        add("mutate-remainder", transact(mutate("ACL", "", "label", "+=", "2")), transact(mutate("ACL", "", "label", "%=", "2")));
        elements("set", "Address_Set", ALL, "addresses", i -> "'" + address(NEW + i) + "'");
        elements("references", GROUP, is(GROUP, 0), "ports", i -> reference(PORT, i));
        elements("map", "Load_Balancer", is("Load_Balancer", 0), "vips", i -> "['" + address(NEW + i) + ":80','10.0.0.1:80']");
        // ovn-kubernetes replaces a pair like this.
        add("mutate-map-key", transact(mutate("Load_Balancer", ALL, "vips", "delete", "['set',['10.0.0.7:80']]"),
                mutate("Load_Balancer", ALL, "vips", "insert", "['map',[['10.0.0.7:80','@@@@@@@@@@']]]")));
    }

    /** Inserts and deletes one element, many at once, and many with an operation for each, as Neutron does. */
    private void elements(String name, String table, String where, String column, IntFunction<String> element) {
        Function<String, String> value = elements -> "['" + (name.equals("map") ? "map" : "set") + "',[" + elements + "]]";
        List<String> mutators = List.of("insert", "delete");
        add("mutate-" + name + "-one", _ -> mutators.stream().map(m -> transact(mutate(table, where, column, m, value.apply(element.apply(0))))).toList());
        add("mutate-" + name + "-bulk", db -> mutators.stream()
                .map(m -> transact(mutate(table, where, column, m, value.apply(list(db.networks(), element))))).toList());
        add("mutate-" + name + "-each", db -> mutators.stream()
                .map(m -> transact(list(db.networks(), i -> mutate(table, where, column, m, value.apply(element.apply(i)))))).toList());
    }

    private void writes() {
        add("update-uuid", transact(updatePorts(1, CHANGE)));
        add("update-index", transact(update(PORT, PORT_7, CHANGE)));
        add("update-many", db -> List.of(transact(updatePorts(db.networks(), CHANGE))));
        add("update-all", transact(update("ACL", "", CHANGE)));
        add("update-large-set", db -> Stream.of(1, 0)
                .map(first -> transact(update("Address_Set", ALL, "'addresses':" + set(db.ports() / 10, i -> "'" + address(first + i) + "'")))).toList());
        add("update-duplicate-keys", REFUSED + transact(update(PORT, "", "'name':'same'")));
        add("commit-durable", transact(updatePorts(1, CHANGE), "{'op':'comment','comment':'ovn-northd'}", "{'op':'commit','durable':true}"));
        add("abort", db -> List.of(REFUSED + transact(updatePorts(db.networks(), CHANGE), "{'op':'abort'}")));
        String port = reference(PORT, NEW);
        add("insert-port", transact(insert(PORT, NEW, Northbound.port(NEW)), mutate(SWITCH, is(SWITCH, 0), "ports", "insert", port),
                mutate(GROUP, ALL, "ports", "insert", port)), transact(mutate(SWITCH, is(SWITCH, 0), "ports", "delete", port)));
        add("insert-cascade", db -> List.of(transact(list(db.networks(), i -> insert(PORT, NEW + i, Northbound.port(NEW + i))),
                insert(SWITCH, NEW, "{'ports':" + set(db.networks(), i -> "['named-uuid','" + PORT + (NEW + i) + "']") + "}")),
                transact(delete(SWITCH, is(SWITCH, NEW)))));
        add("insert-delete-many", db -> List.of(transact(list(db.networks(), i -> insert("Address_Set", i + NEW, "{'name':'set" + i + "'}"))),
                transact(list(db.networks(), i -> delete("Address_Set", is("Address_Set", i + NEW))))));
    }

    private void condition(String name, String table, Function<Northbound, String> clause) {
        add("where-" + name, db -> List.of(transact(select(table, clause.apply(db), table.equals(PORT) ? "type" : "_uuid"))));
    }

    private void add(String name, String... requests) {
        add(name, _ -> List.of(requests));
    }

    private void add(String name, Function<Northbound, List<String>> requests) {
        addAfter(name, request("echo", ""), requests);
    }

    /** @param first is sent once on the same connection, and is not measured */
    private void addAfter(String name, String first, Function<Northbound, List<String>> requests) {
        rows.add(new WidthRow(name, Subject.SERVER, site -> {
            Connection connection = site.connect();
            exchange(connection, first).run();
            return exchange(connection, requests.apply(site.data()).toArray(String[]::new));
        }));
    }

    /** Opens many things on one connection, and then closes them. */
    private void addEach(String name, IntFunction<String> open, IntFunction<String> close) {
        add(name, db -> Stream.of(open, close).flatMap(step -> IntStream.range(0, db.ports() / 20).mapToObj(step)).toList());
    }

    /** Sends the requests one after another, and checks whether each succeeds. */
    static Call exchange(Connection connection, String... requests) {
        List<Template> templates = Stream.of(requests).map(text -> new Template(text.substring(text.indexOf('{')).replace('\'', '"'))).toList();
        return () -> {
            for (int i = 0; i < requests.length; i++) {
                connection.send(templates.get(i), 0, System.nanoTime());
                connection.flush();
                List<Arrival> arrivals = new ArrayList<>();
                while (!arrivals.contains(Arrival.REPLY) && !arrivals.contains(Arrival.FAILURE)) {
                    connection.receive((_, arrival) -> arrivals.add(arrival));
                }
                if (arrivals.contains(Arrival.FAILURE) != requests[i].startsWith(REFUSED)) {
                    throw new IOException("unexpected " + arrivals + " for " + requests[i].substring(0, Math.min(200, requests[i].length())));
                }
            }
        };
    }

    static String request(String method, String params) {
        return "{'id':0,'method':'" + method + "','params':[" + params + "]}";
    }

    static String transact(String... operations) {
        return request("transact", "'" + Northbound.NAME + "'" + (operations.length == 0 ? "" : ",") + String.join(",", operations));
    }

    private static String monitor(String method, String id, String rest) {
        return request(method, "'" + Northbound.NAME + "','" + id + "'," + rest);
    }

    static String monitorSince(String tables, String known) {
        return monitor("monitor_cond_since", "m", tables + ",'" + known + "'");
    }

    private static String portsNamed(int first, int count) {
        return "{'" + PORT + "':[{'where':[" + list(count, i -> "['name','==','port-" + (first + i) + "']") + "]}]}";
    }

    private static String is(String table, int number) {
        return "['_uuid','=='," + reference(table, number) + "]";
    }

    private static String operation(String name, String table, String where, String rest) {
        return "{'op':'" + name + "','table':'" + table + "','where':[" + where + "]" + rest + "}";
    }

    /** @param column null for all */
    static String select(String table, String where, String column) {
        return operation("select", table, where, column == null ? "" : ",'columns':['" + column + "']");
    }

    private static String waitFor(String table, String where, String column, String value, int timeoutMs) {
        return operation("wait", table, where,
                ",'timeout':" + timeoutMs + ",'columns':['" + column + "'],'until':'==','rows':[{'" + column + "':" + value + "}]");
    }

    private static String insert(String table, int number, String row) {
        return "{'op':'insert','table':'" + table + "','uuid':'" + Northbound.uuid(table, number) + "','uuid-name':'" + table + number + "','row':" + row + "}";
    }

    private static String update(String table, String where, String columns) {
        return operation("update", table, where, ",'row':{" + columns + "}");
    }

    static String updatePorts(int count, String columns) {
        return list(count, i -> update(PORT, is(PORT, i), columns));
    }

    private static String mutate(String table, String where, String column, String mutator, String value) {
        return operation("mutate", table, where, ",'mutations':[['" + column + "','" + mutator + "'," + value + "]]");
    }

    private static String delete(String table, String where) {
        return operation("delete", table, where, "");
    }
}
