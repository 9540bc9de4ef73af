package dev.understudy.endtoend.overload;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.SchemaReader;
import dev.understudy.store.record.SnapshotWriter;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.BitSet;
import java.util.SplittableRandom;
import java.util.UUID;

/**
 * The contents of a database that resembles OVN's northbound one, and requests for it in the notation of {@link Json#of}. It keeps no row.
 *
 * @param count how many switches there are
 * @param generation contents of different generations have no port in common
 * @param level a column of all ports but those of the first switch
 * @param firstLevel that column in the first switch
 * @param version of the schema, from 0. The first upgrade orphans the last port of each switch
 */
record Switches(int count, int generation, int level, int firstLevel, int version) {
    /** {@code /metrics} describes each port of a database of this name. */
    static final String NAME = "OVN_Northbound";

    private static final int PORTS_EACH = 100;
    private static final int SELECTED_PORTS = 100_000;
    private static final String TEXT = "{'type':{'key':'string','min':0,'max':'unlimited'}}";
    private static final String SPARE = "'spare':{'type':{'key':{'type':'uuid','refTable':'Logical_Switch_Port'}}},";
    private static final String SCHEMA = """
            {'name':'OVN_Northbound','version':'%d.0.0','tables':{
             'Global':{'isRoot':true,'columns':{'counter':{'type':'integer'}}},
             'Note%1$d':{'isRoot':true,'columns':{'text':{'type':'string'}}},
             'Logical_Switch':{'isRoot':true,'columns':{'number':{'type':'integer'},%s
              'ports':{'type':{'key':{'type':'uuid','refTable':'Logical_Switch_Port'},'min':0,'max':'unlimited'}},
              'watched':{'type':{'key':{'type':'uuid','refTable':'Logical_Switch_Port','refType':'weak'},'min':0,'max':'unlimited'}}}},
             'Logical_Switch_Port':{'indexes':[['name']],'columns':{%s,'name':{'type':'string'},'number':{'type':'integer'},'level':{'type':'%s'},
              'enabled':{'type':'boolean'},'addresses':{'type':{'key':'string','min':0,'max':%s}},
              'ids':{'type':{'key':'string','value':'string','min':0,'max':'unlimited'}}}}}}""";

    Switches(int count) {
        this(count, 0, 0, 0, 0);
    }

    /** The parameters of a request, after the name of the database. */
    static String params(String rest) {
        return "['" + NAME + "'," + rest + "]";
    }

    Switches nextGeneration() {
        return new Switches(count, generation + 1, level, firstLevel, version);
    }

    Switches withLevels(int all, int first) {
        return new Switches(count, generation, all, first, version);
    }

    Switches upgraded() {
        return new Switches(count, generation, level, firstLevel, version + 1);
    }

    /** The numbers of the ports are below this. */
    int portLimit() {
        return count * PORTS_EACH;
    }

    int portCount() {
        return count * portsOfSwitch();
    }

    private int portsOfSwitch() {
        return version == 0 ? PORTS_EACH : PORTS_EACH - 1;
    }

    String schema() {
        return schema(0);
    }

    /** Each version replaces a table and columns of the ports. The first upgrade also adds columns, and widens two types. */
    String schema(int furtherColumns) {
        boolean isFirst = version == 0;
        String unused = Flows.join((isFirst ? 6 : 9) + furtherColumns, i -> "'column" + (version + i) + "':" + TEXT);
        return SCHEMA.formatted(version, isFirst ? SPARE : "", unused, isFirst ? "integer" : "real", isFirst ? "1" : "'unlimited'").replace("\n", "");
    }

    /** Writes a database file directly, which takes much less CPU time than inserting the rows. */
    Path write(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            new SnapshotWriter(channel).write(SchemaReader.read(bytes(schema())), this::writeTables, null, "", 1, 300L * portLimit());
        }
        return file;
    }

    private void writeTables(JsonWriter text, Runnable afterRow) {
        text.name("Global").raw(bytes("{'" + new UUID(1, 1) + "':{}}")).name("Logical_Switch").beginObject();
        for (int number = 0; number < count; number++) {
            text.name(uuid(-1 - number)).raw(bytes(switchRow(number)));
            afterRow.run();
        }
        text.endObject().name("Logical_Switch_Port").beginObject();
        for (int number = 0; number < portLimit(); number++) {
            if (number % PORTS_EACH < portsOfSwitch()) {
                text.name(uuid(number)).raw(bytes(portRow(number)));
                afterRow.run();
            }
        }
        text.endObject();
    }

    private static byte[] bytes(String json) {
        return json.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
    }

    private String uuid(int number) {
        SplittableRandom random = new SplittableRandom((long) generation << 32 ^ Integer.toUnsignedLong(number));
        return new UUID(random.nextLong(), random.nextLong()).toString();
    }

    private String reference(int port) {
        return "['uuid','" + uuid(port) + "']";
    }

    private String switchRow(int number) {
        int first = number * PORTS_EACH;
        String last = reference(first + portsOfSwitch() - 1);
        return "{'number':" + number + ",'ports':['set',[" + Flows.join(PORTS_EACH - 1, i -> reference(first + i)) + "]],'watched':" + last
                + (version == 0 ? ",'spare':" + last : "") + "}";
    }

    private String portName(int number) {
        return "port" + Flows.MARK + generation + "-" + number;
    }

    private int levelOf(int port) {
        return port < PORTS_EACH ? firstLevel : level;
    }

    private String portRow(int number) {
        String id = uuid(number);
        return "{'name':'" + portName(number) + "','number':" + number + ",'level':" + levelOf(number) + ",'addresses':'fa:16:3e " + id
                + "','ids':['map',[['device','instance-" + id + "'],['owner','compute:zone" + number % 4 + "'],['subnet','net-" + id + "']]]}";
    }

    /** The operations that replace a switch of any generation, with its ports. */
    String rewrite(int number) {
        return "{'op':'delete','table':'Logical_Switch','where':[['number','=='," + number + "]]},"
                + insert("Logical_Switch", -1 - number, switchRow(number)) + ","
                + Flows.join(portsOfSwitch(), i -> insert("Logical_Switch_Port", number * PORTS_EACH + i, portRow(number * PORTS_EACH + i)));
    }

    private String insert(String table, int number, String row) {
        return "{'op':'insert','table':'" + table + "','uuid':'" + uuid(number) + "','row':" + row + "}";
    }

    /** The operations that give the ports of a switch their level. */
    String setLevel(int number) {
        return Flows.join(PORTS_EACH, i -> update(number * PORTS_EACH + i, "'level':" + levelOf(number * PORTS_EACH)));
    }

    String update(int port, String columns) {
        return "{'op':'update','table':'Logical_Switch_Port','where':[['_uuid','=='," + reference(port) + "]],'row':{" + columns + "}}";
    }

    /** The first difference from what a server has; null if there is none. */
    String difference(JsonRpcClient client) throws IOException {
        JsonRpcClient.Reply schema = client.replyUnlessClosed(client.request("get_schema", Json.array(Json.text(NAME))));
        if (schema == null || schema.error() != null || !schema.result().path("version").asText().equals(version + ".0.0")) {
            return "the schema is " + schema;
        }
        BitSet seen = new BitSet();
        for (int from = 0; from < portLimit(); from += SELECTED_PORTS) {
            JsonNode result = client.poll(params("{'op':'select','table':'Logical_Switch_Port','columns':['name','level'],'where':[['number','>='," + from
                    + "],['number','<'," + (from + SELECTED_PORTS) + "]]}")).get(0);
            for (JsonNode row : result.path("rows")) {
                String name = row.get("name").asText();
                int number = Integer.parseInt(name.substring(name.indexOf('-') + 1));
                if (!name.equals(portName(number)) || row.get("level").asInt() != levelOf(number) || number % PORTS_EACH >= portsOfSwitch()) {
                    return "unexpected port " + row;
                }
                seen.set(number);
            }
        }
        return seen.cardinality() == portCount() ? null : seen.cardinality() + " ports instead of " + portCount();
    }
}
