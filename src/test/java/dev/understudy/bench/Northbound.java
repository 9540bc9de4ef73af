package dev.understudy.bench;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A northbound database as Neutron fills it, with about 500 bytes for each port. Each network has a switch, 100 ports and a port group with 10 ACLs.
 * One more group holds all ports. An address set and a load balancer have an element for every tenth port.
 *
 * <p>JSON is written with single quotes here.
 */
record Northbound(Path schema, int ports) {
    static final String NAME = "OVN_Northbound";
    static final String PORT = "Logical_Switch_Port";
    static final String SWITCH = "Logical_Switch";
    static final String GROUP = "Port_Group";
    static final int PORTS_PER_NETWORK = 100;
    private static final int ACLS_PER_NETWORK = 10;

    int networks() {
        return ports / PORTS_PER_NETWORK;
    }

    /** The UUID of a table's row with this number. */
    static String uuid(String table, int number) {
        return SeedFile.uuid(new SplittableRandom(((long) table.hashCode() << 32) + number));
    }

    static String reference(String table, int number) {
        return "['uuid','" + uuid(table, number) + "']";
    }

    static String list(int count, IntFunction<String> element) {
        return IntStream.range(0, count).mapToObj(element).collect(Collectors.joining(","));
    }

    static String set(int count, IntFunction<String> element) {
        return "['set',[" + list(count, element) + "]]";
    }

    static String address(int number) {
        return "10." + (number >> 16) + "." + (number >> 8 & 255) + "." + (number & 255);
    }

    static String port(int number) {
        String addresses = "'fa:16:3e:00:00:01 " + address(number) + "'";
        return "{'name':'port-" + number + "','addresses':" + addresses + ",'port_security':" + addresses + ",'enabled':true,'up':true,"
                + "'options':['map',[['requested-chassis','compute-" + number % 500 + "']]],'external_ids':['map',[['neutron:cidrs','" + address(number)
                + "/24'],['neutron:device_id','" + uuid("device", number) + "'],['neutron:device_owner','compute:nova'],['neutron:network_name','network-"
                + number / PORTS_PER_NETWORK + "'],['neutron:revision_number','4']]]}";
    }

    static String acl(int number) {
        return "{'priority':" + (1000 + number % 1000) + ",'label':1,'direction':'to-lport','action':'allow-related','match':'ip4.src == " + address(number)
                + " && tcp.dst == 22','external_ids':['map',[['neutron:security_group_rule_id','" + uuid("rule", number) + "']]]}";
    }

    /** Writes a database file with a record for each network, or one record in all if it is to be compacted. */
    void write(Path file, boolean compacted) throws IOException {
        byte[] schemaText = Files.readString(schema).replace('\n', ' ').getBytes(StandardCharsets.UTF_8);
        try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(file))) {
            SeedFile.record(out, sink -> sink.write(schemaText));
            int step = compacted ? networks() : 1;
            for (int from : IntStream.iterate(0, i -> i < networks(), i -> i + step).toArray()) {
                SeedFile.record(out, sink -> writeNetworks(sink, from, from + step));
            }
        }
    }

    private void writeNetworks(OutputStream out, int from, int to) throws IOException {
        boolean last = to == networks();
        IntFunction<String> members = network -> set(PORTS_PER_NETWORK, i -> reference(PORT, network * PORTS_PER_NETWORK + i));
        write(out, "{'_date':1700000000000,'_comment':'neutron'");
        writeTable(out, PORT, from * PORTS_PER_NETWORK, to * PORTS_PER_NETWORK, Northbound::port);
        writeTable(out, "ACL", from * ACLS_PER_NETWORK, to * ACLS_PER_NETWORK, Northbound::acl);
        writeTable(out, SWITCH, from, to, network -> "{'name':'network-" + network + "','ports':" + members.apply(network) + "}");
        // The last record also has the group of all ports, whose references are weak.
        writeTable(out, GROUP, from, last ? to + 1 : to, network -> network == to ? "{'name':'all','ports':" + set(ports, i -> reference(PORT, i)) + "}"
                : "{'name':'group-" + network + "','acls':" + set(ACLS_PER_NETWORK, i -> reference("ACL", network * ACLS_PER_NETWORK + i)) + "}");
        if (last) {
            writeTable(out, "NB_Global", 0, 1, _ -> "{}");
            writeTable(out, "Address_Set", 0, 1, _ -> "{'name':'all','addresses':" + set(ports / 10, i -> "'" + address(i) + "'") + "}");
            writeTable(out, "Load_Balancer", 0, 1,
                    _ -> "{'name':'all','vips':['map',[" + list(ports / 10, i -> "['" + address(i) + ":80','10.0.0.1:80']") + "]]}");
        }
        write(out, "}");
    }

    private static void writeTable(OutputStream out, String table, int from, int to, IntFunction<String> row) throws IOException {
        for (int number = from; number < to; number++) {
            write(out, (number == from ? ",'" + table + "':{'" : ",'") + uuid(table, number) + "':" + row.apply(number));
        }
        write(out, "}");
    }

    private static void write(OutputStream out, String json) throws IOException {
        out.write(json.replace('\'', '"').getBytes(StandardCharsets.US_ASCII));
    }
}
