package dev.understudy.bench;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.support.Json;
import dev.understudy.support.Program;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * An OpenStack-like cloud, and the southbound database that a real ovn-northd makes of it. There is one tenant for each hypervisor. A tenant has a router on
 * the shared public network, two networks, 20 ports on random hypervisors, a security group and four floating IPs.
 */
final class FleetCloud {
    static final String SOUTH = "OVN_Southbound";
    static final int PORTS_PER_TENANT = 20;
    static final int MAC_BINDINGS_PER_TENANT = 4;
    private static final int FLOATING_IPS_PER_TENANT = 4;
    private static final int GATEWAYS = 3;
    /** ovn-northd writes each step as one transaction, which must stay below the servers' limit for a message. */
    private static final int TENANTS_PER_STEP = 1_700;
    private static final Duration STEP_LIMIT = Duration.ofMinutes(60);

    private final int hypervisors;
    private final int[][] hosts;

    FleetCloud(int hypervisors) {
        this.hypervisors = hypervisors;
        Random random = new Random(hypervisors);
        hosts = new int[hypervisors][];
        Arrays.setAll(hosts, tenant -> random.ints(PORTS_PER_TENANT, 0, hypervisors).toArray());
    }

    int hypervisors() {
        return hypervisors;
    }

    /** The hypervisor of a tenant's port. */
    int host(int tenant, int port) {
        return hosts[tenant][port];
    }

    static String chassisName(int hypervisor) {
        return "hv%05d".formatted(hypervisor);
    }

    static String portName(int tenant, int port) {
        return new UUID(tenant, port).toString();
    }

    /** The names of a tenant's router and networks. */
    static List<String> datapathNames(int tenant) {
        return List.of("router-" + tenant, "net-" + tenant + "-0", "net-" + tenant + "-1");
    }

    static UUID chassis(int hypervisor) {
        return uuid("chassis", hypervisor);
    }

    /** The UUID of a row that the benchmark inserts itself. */
    static UUID uuid(String kind, int number) {
        return UUID.nameUUIDFromBytes((kind + number).getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Returns the compacted southbound file, and builds it unless the cache has it.
     *
     * @param ovn the directory that holds OVN's {@code usr}
     */
    Path south(Path cache, Path ovn, ServerKind builder, Path scratch) throws IOException {
        String version = Json.parse(Files.readString(ovn.resolve("usr/share/ovn/ovn-sb.ovsschema"))).path("version").asText();
        Path file = Files.createDirectories(cache).resolve("south-" + version + "-" + hypervisors + ".db");
        if (!Files.exists(file)) {
            Path directory = Files.createTempDirectory(scratch, "cloud");
            build(directory, ovn, builder);
            Path partial = Files.move(directory.resolve("sb/db"), cache.resolve("partial.db"), StandardCopyOption.REPLACE_EXISTING);
            Files.move(partial, file);
            Tree.delete(directory);
        }
        return file;
    }

    private void build(Path directory, Path ovn, ServerKind builder) throws IOException {
        try (MeasuredServer north = serve(directory, "nb", ovn, builder); MeasuredServer south = serve(directory, "sb", ovn, builder);
                FleetRpc nb = new FleetRpc(north.socket(), "OVN_Northbound"); FleetRpc sb = new FleetRpc(south.socket(), SOUTH)) {
            nb.transact(provider());
            for (int hypervisor = 0; hypervisor < hypervisors + GATEWAYS; hypervisor++) {
                sb.transact(register(hypervisor));
            }
            try (Program.Running _ = Program.of(ovn.resolve("usr/bin/ovn-northd").toString(), "--ovnnb-db=unix:" + north.socket(),
                    "--ovnsb-db=unix:" + south.socket(), "--unixctl=" + directory.resolve("northd.ctl"), "-vconsole:off").start()) {
                for (int first = 0; first < hypervisors; first += TENANTS_PER_STEP) {
                    IntStream tenants = IntStream.range(first, Math.min(hypervisors, first + TENANTS_PER_STEP));
                    nb.transact(tenants.mapToObj(this::tenant).collect(Collectors.joining(",")));
                    Program.of(ovn.resolve("usr/bin/ovn-nbctl").toString(), "--db=unix:" + north.socket(), "--wait=sb", "sync").limit(STEP_LIMIT).output();
                }
            }
            Map<String, JsonNode> datapaths = sb.datapaths();
            for (int tenant = 0; tenant < hypervisors; tenant++) {
                sb.transact(bind(tenant, datapaths.get(datapathNames(tenant).getFirst()).get("_uuid")));
            }
            south.control("ovsdb-server/compact");
        }
    }

    private static MeasuredServer serve(Path parent, String name, Path ovn, ServerKind builder) throws IOException {
        Path directory = Files.createDirectory(parent.resolve(name));
        Program.of("ovsdb-tool", "create", directory.resolve("db").toString(), ovn.resolve("usr/share/ovn/ovn-" + name + ".ovsschema").toString()).output();
        return MeasuredServer.start(builder, directory);
    }

    private static String provider() {
        return """
                {'op':'insert','table':'NB_Global','row':{}},
                {'op':'insert','table':'Logical_Switch_Port','uuid-name':'p','row':{'name':'provnet','type':'localnet','addresses':'unknown',
                 'options':['map',[['network_name','public']]]}},
                {'op':'insert','table':'Logical_Switch','row':{'name':'public','ports':['named-uuid','p']}}""";
    }

    private static String register(int hypervisor) {
        return """
                {'op':'insert','table':'Encap','uuid-name':'e','row':{'type':'geneve','ip':'%2$s','chassis_name':'%1$s','options':['map',[['csum','true']]]}},
                {'op':'insert','table':'Chassis','uuid':'%3$s','row':{'name':'%1$s','hostname':'%1$s.cloud.example','encaps':['named-uuid','e'],
                 'other_config':['map',[['ct-no-masked-label','true'],['datapath-type','system'],['mac-binding-timestamp','true'],
                 ['ovn-bridge-mappings','public:br-ex']]]}},
                {'op':'insert','table':'Chassis_Private','uuid':'%4$s','row':{'name':'%1$s','chassis':['uuid','%3$s']}}"""
                .formatted(chassisName(hypervisor), address("192.168", hypervisor), chassis(hypervisor), uuid("private", hypervisor));
    }

    private static String address(String prefix, int number) {
        return prefix + "." + (number / 250 + 1) + "." + (number % 250 + 1);
    }

    private static String mac(int tenant, int number) {
        return "fa:16:3e:%02x:%02x:%02x".formatted(tenant >> 8, tenant & 0xff, number);
    }

    private static String names(String prefix, int from, int to, int step) {
        return IntStream.iterate(from, i -> i < to, i -> i + step).mapToObj(i -> "['named-uuid','" + prefix + i + "']").collect(Collectors.joining(","));
    }

    private String tenant(int tenant) {
        String id = "t" + tenant;
        List<String> operations = new ArrayList<>();
        for (int port = 0; port < PORTS_PER_TENANT; port++) {
            operations.add("""
                    {'op':'insert','table':'Logical_Switch_Port','uuid-name':'%sp%d','row':{'name':'%s','addresses':'%4$s','port_security':'%4$s',
                     'options':['map',[['requested-chassis','%5$s']]],'external_ids':['map',[['neutron:device_owner','compute:nova']]]}}"""
                    .formatted(id, port, portName(tenant, port), mac(tenant, port) + " 10.0." + port % 2 + "." + (10 + port), chassisName(host(tenant, port))));
        }
        for (int network = 0; network < 2; network++) {
            operations.add(link(id, network, mac(tenant, 100 + network), "10.0." + network + ".1/24", ""));
            operations.add("{'op':'insert','table':'Logical_Switch','row':{'name':'%s','ports':['set',[%s,['named-uuid','%ss%d']]]}}"
                    .formatted(datapathNames(tenant).get(1 + network), names(id + "p", network, PORTS_PER_TENANT, 2), id, network));
        }
        operations.add(router(tenant, id));
        operations.add(securityGroup(id));
        return String.join(",", operations);
    }

    /** A router port and the switch port that it is attached to. */
    private static String link(String id, int number, String mac, String network, String moreColumns) {
        return """
                {'op':'insert','table':'Logical_Router_Port','uuid-name':'%1$sr%2$d','row':{'name':'lrp-%1$s-%2$d','mac':'%3$s','networks':'%4$s'%5$s}},
                {'op':'insert','table':'Logical_Switch_Port','uuid-name':'%1$ss%2$d','row':{'name':'%1$s-%2$d','type':'router','addresses':'router',
                 'options':['map',[['router-port','lrp-%1$s-%2$d']]]}}""".formatted(id, number, mac, network, moreColumns);
    }

    private String router(int tenant, String id) {
        List<String> operations = new ArrayList<>();
        operations.add("{'op':'insert','table':'Gateway_Chassis','uuid-name':'%1$sg','row':{'name':'%1$sg','chassis_name':'%2$s','priority':1}}"
                .formatted(id, chassisName(hypervisors + tenant % GATEWAYS)));
        operations.add(link(id, 2, mac(tenant, 102), address("172.16", tenant) + "/12", ",'gateway_chassis':['named-uuid','" + id + "g']"));
        String nat = "{'op':'insert','table':'NAT','uuid-name':'%sn%d','row':{'type':'%s','external_ip':'%s','logical_ip':'%s'}}";
        for (int port = 0; port < FLOATING_IPS_PER_TENANT; port++) {
            operations.add(nat.formatted(id, port, "dnat_and_snat", address("172." + (17 + port), tenant), "10.0." + port % 2 + "." + (10 + port)));
        }
        operations.add(nat.formatted(id, FLOATING_IPS_PER_TENANT, "snat", address("172.16", tenant), "10.0.0.0/16"));
        operations.add("""
                {'op':'insert','table':'Logical_Router','row':{'name':'%s','ports':['set',[%s]],'nat':['set',[%s]],
                 'options':['map',[['always_learn_from_arp_request','false'],['dynamic_neigh_routers','true']]]}},
                {'op':'mutate','table':'Logical_Switch','where':[['name','==','public']],'mutations':[['ports','insert',['named-uuid','%ss2']]]}"""
                .formatted(datapathNames(tenant).getFirst(), names(id + "r", 0, 3, 1), names(id + "n", 0, FLOATING_IPS_PER_TENANT + 1, 1), id));
        return String.join(",", operations);
    }

    private static String securityGroup(String id) {
        List<String> matches = List.of("inport == @%1$s && ip4", "outport == @%1$s && ip4 && ip4.src == $%1$s_ip4", "outport == @%1$s && tcp.dst == 22");
        List<String> operations = new ArrayList<>();
        for (String match : matches) {
            operations.add("{'op':'insert','table':'ACL','uuid-name':'%sa%d','row':{'priority':1002,'action':'allow-related','direction':'%s','match':'%s'}}"
                    .formatted(id, operations.size(), match.startsWith("in") ? "from-lport" : "to-lport", match.formatted("pg_" + id)));
        }
        operations.add("{'op':'insert','table':'Port_Group','row':{'name':'pg_%s','ports':['set',[%s]],'acls':['set',[%s]]}}"
                .formatted(id, names(id + "p", 0, PORTS_PER_TENANT, 1), names(id + "a", 0, matches.size(), 1)));
        return String.join(",", operations);
    }

    /** Writes what the hypervisors would: they claim the ports, and learn some neighbours of the router. */
    private String bind(int tenant, JsonNode router) {
        List<String> operations = new ArrayList<>();
        for (int port = 0; port < PORTS_PER_TENANT; port++) {
            operations.add("{'op':'update','table':'Port_Binding','where':[['logical_port','==','%s']],'row':{'chassis':['uuid','%s'],'up':true}}"
                    .formatted(portName(tenant, port), chassis(host(tenant, port))));
        }
        for (int i = 0; i < MAC_BINDINGS_PER_TENANT; i++) {
            operations.add("{'op':'insert','table':'MAC_Binding','uuid':'%s','row':{'logical_port':'lrp-t%d-2','ip':'172.16.0.%d','mac':'%s','datapath':%s}}"
                    .formatted(uuid("mac", tenant * MAC_BINDINGS_PER_TENANT + i), tenant, i + 1, mac(0, i), router));
        }
        return String.join(",", operations);
    }
}
