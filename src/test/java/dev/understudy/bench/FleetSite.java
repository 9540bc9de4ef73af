package dev.understudy.bench;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/** The hypervisors of a {@link FleetCloud} as clients of a running server, and what they and ovn-northd do to the database. */
final class FleetSite {
    /** So many hypervisors download everything, and have their replicas checked. */
    private static final int CHECKED = 3;
    private static final int FLOWS_PER_PORT = 8;
    /** Tunnel keys that ovn-northd has not given out. */
    private static final int FIRST_FREE_KEY = 100;

    private final FleetCloud cloud;
    private final Fleet fleet;
    private final FleetServers servers;
    private final JsonNode schema;
    private final ControllerRequests requests;
    private final Map<String, JsonNode> datapaths;
    private final List<Set<Integer>> tenants = new ArrayList<>();
    private final List<List<String>> ports = new ArrayList<>();
    private final List<FleetClient> controllers = new ArrayList<>();
    private final List<FleetClient> checked = new ArrayList<>();
    private final FleetClient northd;
    private final Random random = new Random(1);
    private int newPorts;
    private int sequence;
    private int acknowledged;

    FleetSite(FleetCloud cloud, Fleet fleet, FleetServers servers) throws IOException {
        this.cloud = cloud;
        this.fleet = fleet;
        this.servers = servers;
        try (FleetRpc rpc = servers.rpc()) {
            schema = rpc.call("get_schema", "['OVN_Southbound']");
            datapaths = rpc.datapaths();
            sequence = rpc.select("SB_Global", "[]", "'nb_cfg'").get(0).get("nb_cfg").asInt();
        }
        requests = new ControllerRequests(schema);
        for (int i = 0; i < cloud.hypervisors(); i++) {
            tenants.add(new LinkedHashSet<>());
            ports.add(new ArrayList<>());
        }
        for (int tenant = 0; tenant < cloud.hypervisors(); tenant++) {
            for (int port = 0; port < FleetCloud.PORTS_PER_TENANT; port++) {
                tenants.get(cloud.host(tenant, port)).add(tenant);
                ports.get(cloud.host(tenant, port)).add(FleetCloud.portName(tenant, port));
            }
        }
        northd = new FleetClient(fleet, -1, () -> "{}");
        fleet.add(northd);
        fleet.settle();
        fleet.onGlobalChange(this::acknowledge);
    }

    private Map<String, List<String>> conditions(int hypervisor) {
        return requests.conditions(chassis(hypervisor));
    }

    private ControllerRequests.Chassis chassis(int hypervisor) {
        return new ControllerRequests.Chassis(FleetCloud.chassisName(hypervisor), FleetCloud.chassis(hypervisor).toString(),
                ports.get(hypervisor), tenants.get(hypervisor).stream().map(FleetCloud::datapathNames).flatMap(List::stream).map(datapaths::get).toList());
    }

    /**
     * Adds the ovn-controller of each hypervisor up to a number. The first few are checked, and so download everything.
     *
     * @param id the transaction from which the others resume; {@link FleetClient#NO_ID} for a cold start
     * @param monitorAllEvery each so-manyth has {@code ovn-monitor-all}; 0 for none
     */
    void addControllers(int upTo, String id, int monitorAllEvery) {
        for (int i = controllers.size(); i < upTo; i++) {
            int hypervisor = i;
            boolean seesAll = monitorAllEvery > 0 && (i + 1) % monitorAllEvery == 0;
            String[] text = {null};
            int[] textTenants = {-1};
            FleetClient client = new FleetClient(fleet, hypervisor, () -> {
                if (textTenants[0] != tenants.get(hypervisor).size()) {
                    textTenants[0] = tenants.get(hypervisor).size();
                    text[0] = requests.monitor(seesAll ? Map.of() : conditions(hypervisor));
                }
                return text[0];
            });
            if (!seesAll && (i < CHECKED || id.equals(FleetClient.NO_ID))) {
                client.startCold(requests.coldStart(chassis(hypervisor)));
            }
            controllers.add(client);
            add(client, id, i < CHECKED);
        }
    }

    /** Adds Neutron's metadata agent of each hypervisor. */
    void addAgents(String id) {
        for (int i = 0; i < cloud.hypervisors(); i++) {
            String text = requests.metadataAgent(FleetCloud.chassisName(i));
            add(new FleetClient(fleet, i, () -> text), id, i == 0);
        }
    }

    private void add(FleetClient client, String id, boolean isChecked) {
        // The request is made now, so that its cost is not part of a measurement.
        client.requests();
        if (isChecked) {
            client.record();
            checked.add(client);
        } else {
            client.startFrom(id);
        }
        fleet.add(client);
    }

    void reconnectControllers(int count) {
        controllers.subList(0, count).forEach(fleet::reconnect);
    }

    /** ovn-northd adds a port with its flows to a tenant's network. */
    void addPort() {
        int number = newPorts++;
        String datapath = datapaths.get(FleetCloud.datapathNames(random.nextInt(cloud.hypervisors())).getLast()).get("_uuid").toString();
        fleet.use(northd, client -> client.transact(newPort(number, datapath)));
    }

    static String newPort(int number, String datapath) {
        StringBuilder operations = new StringBuilder("""
                {'op':'insert','table':'Port_Binding','row':{'logical_port':'new-%d','datapath':%s,'tunnel_key':%d,'mac':'fa:16:3e:00:00:01 10.0.1.99'}}"""
                .formatted(number, datapath, FIRST_FREE_KEY + number));
        for (int flow = 0; flow < FLOWS_PER_PORT; flow++) {
            operations.append("""
                    ,{'op':'insert','table':'Logical_Flow','row':{'logical_datapath':%s,'pipeline':'ingress','table_id':%d,'priority':50,
                    'match':'arp.tpa == 10.0.1.99 && arp.op == 1 && reg1 == %d','actions':'eth.dst = eth.src; arp.op = 2; flags.loopback = 1; output;',
                    'external_ids':['map',[['source','northd.c:9000'],['stage-name','ls_in_arp_rsp']]]}}""".formatted(datapath, flow, number));
        }
        return operations.toString();
    }

    /** A hypervisor renews a MAC binding of a tenant's router. The timestamp lets the other clients measure the delivery. */
    void renewMacBinding() {
        int binding = random.nextInt(cloud.hypervisors() * FleetCloud.MAC_BINDINGS_PER_TENANT);
        fleet.use(controllers.get(cloud.host(binding / FleetCloud.MAC_BINDINGS_PER_TENANT, 0)), client -> client.transact(
                "{'op':'update','table':'MAC_Binding','where':[['_uuid','==',['uuid','" + FleetCloud.uuid("mac", binding) + "']]],'row':{'timestamp':"
                + System.nanoTime() + "}}"));
    }

    /** A hypervisor gets its first port of another tenant. The checked ones have their turn first. */
    void addTenant(int number) {
        int hypervisor = number < CHECKED ? number : random.nextInt(cloud.hypervisors());
        FleetClient controller = controllers.get(hypervisor);
        if (controller.isCurrent() && controller.requests().contains("'where'")) {
            Map<String, List<String>> before = conditions(hypervisor);
            tenants.get(hypervisor).add(random.nextInt(cloud.hypervisors()));
            fleet.use(controller, client -> client.changeConditions(requests.change(before, conditions(hypervisor))));
        }
    }

    /** ovn-northd raises {@code nb_cfg}, and each controller answers in its row of Chassis_Private. */
    void raiseSequence() {
        acknowledged = 0;
        sequence++;
        fleet.use(northd, client -> client.transact("{'op':'update','table':'SB_Global','where':[],'row':{'nb_cfg':" + sequence + "}}"));
    }

    private void acknowledge(FleetClient client) throws IOException {
        if (controllers.get(client.hypervisor()) == client) {
            acknowledged++;
            client.transact("{'op':'update','table':'Chassis_Private','where':[['_uuid','==',['uuid','" + FleetCloud.uuid("private", client.hypervisor())
                    + "']]],'row':{'nb_cfg':" + sequence + ",'nb_cfg_timestamp':" + System.currentTimeMillis() + "}}");
        }
    }

    boolean isAcknowledged() {
        return acknowledged >= controllers.size();
    }

    /** Call it when nothing is written any more. The clients are not served meanwhile. */
    void checkReplicas() throws IOException {
        fleet.settle();
        fleet.run(List.of(), 1);
        try (FleetRpc rpc = servers.rpc()) {
            for (FleetClient client : checked) {
                FleetReplica.check(client, schema, rpc);
            }
        }
    }
}
