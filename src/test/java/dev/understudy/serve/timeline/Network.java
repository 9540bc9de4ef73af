package dev.understudy.serve.timeline;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.support.DatabaseFile;
import dev.understudy.support.Json;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** A small schema with garbage collection, weak references and indexes, and random transactions on it. */
public final class Network {
    public static final String NAME = "Net";
    private static final List<String> TABLES = List.of("Group", "Port", "Switch");
    private static final int NAMES = 12;

    private Network() {
    }

    /** Odd versions have a further column. */
    public static String schema(int version) {
        return """
                {"name":"Net","version":"1.0.%d","tables":{
                "Switch":{"isRoot":true,"indexes":[["name"]],"columns":{"name":{"type":"string"},"mtu":{"type":"integer"},
                  "config":{"type":{"key":"string","value":"string","min":0,"max":"unlimited"}},
                  "ports":{"type":{"key":{"type":"uuid","refTable":"Port"},"min":0,"max":"unlimited"}}}},
                "Port":{"indexes":[["name"]],"columns":{"name":{"type":"string"},"weight":{"type":"real"},%s
                  "tags":{"type":{"key":"integer","min":0,"max":3}},"up":{"type":{"key":"boolean","min":0,"max":1}}}},
                "Group":{"isRoot":true,"columns":{"name":{"type":"string"},
                  "members":{"type":{"key":{"type":"uuid","refTable":"Port","refType":"weak"},"min":0,"max":"unlimited"}}}}}}
                """.formatted(version, version % 2 == 1 ? "\"extra\":{\"type\":\"string\"}," : "");
    }

    public static Path create(Path directory) {
        return DatabaseFile.create(ServerKind.PEER, directory, "first", schema(0));
    }

    /** A switch with two ports, NAME-1 and NAME-2, which are in a new group. */
    public static String addSwitch(String name) {
        return """
                {'op':'insert','table':'Port','uuid-name':'a','row':{'name':'NAME-1','weight':0.5}},
                {'op':'insert','table':'Port','uuid-name':'b','row':{'name':'NAME-2','tags':['set',[1,2]]}},
                {'op':'insert','table':'Switch','row':{'name':'NAME','ports':['set',[['named-uuid','a'],['named-uuid','b']]]}},
                {'op':'insert','table':'Group','row':{'name':'NAME-group','members':['set',[['named-uuid','a'],['named-uuid','b']]]}}"""
                .replace("NAME", name);
    }

    public static String comment(String text) {
        return ",{'op':'comment','comment':'" + text + "'}";
    }

    /** They may fail, or change nothing. */
    static String randomOperations(Random random) {
        String name = "sw" + random.nextInt(NAMES);
        String ofSwitch = "'table':'Switch','where':[['name','==','" + name + "']]";
        String ofPort = "'table':'Port','where':[['name','==','" + name + "-" + random.nextInt(1, 3) + "']]";
        return switch (random.nextInt(10)) {
            case 0, 1, 2 -> addSwitch(name);
            case 3 -> "{'op':'delete'," + ofSwitch + "}";
            case 4 -> "{'op':'update'," + ofSwitch + ",'row':{'mtu':" + random.nextInt(3) + ",'config':['map',[['k" + random.nextInt(3) + "','v"
                    + random.nextInt(3) + "'],['é\\n','" + random.nextInt(2) + "']]]}}";
            case 5 -> "{'op':'mutate'," + ofPort + ",'mutations':[['tags','" + (random.nextBoolean() ? "insert" : "delete") + "'," + random.nextInt(4) + "]]}";
            case 6 -> "{'op':'update'," + ofPort + ",'row':{'weight':" + random.nextInt(8) / 4.0 + ",'up':" + (random.nextBoolean() ? "true" : "['set',[]]")
                    + "}}";
            case 7 -> "{'op':'update'," + ofSwitch + ",'row':{'ports':['set',[]]}}";
            case 8 -> "{'op':'delete','table':'Group','where':[['name','==','" + name + "-group']]}";
            default -> "{'op':'mutate','table':'Switch','where':[],'mutations':[['mtu','+=',1]]}";
        };
    }

    static String selectAll() {
        return TABLES.stream().map(table -> "{'op':'select','table':'" + table + "','where':[]}").collect(Collectors.joining(","));
    }

    /** The results of {@link #selectAll}, a line for each row, without versions. */
    static SortedSet<String> rows(JsonNode results) {
        SortedSet<String> rows = new TreeSet<>();
        for (int table = 0; table < TABLES.size(); table++) {
            for (JsonNode row : results.get(table).get("rows")) {
                Map<String, String> columns = new TreeMap<>();
                row.properties().forEach(column -> columns.put(column.getKey(), column.getValue().toString()));
                columns.remove("_version");
                rows.add(TABLES.get(table) + " " + columns);
            }
        }
        return rows;
    }

    /** The rows of a database file, as Open vSwitch reads them. */
    static SortedSet<String> rows(Path file) {
        return rows(Json.parse(Program.of(ServerKind.PEER.tool(), "query", file.toString(), Json.of("['Net'," + selectAll() + "]").toString()).output()));
    }
}
