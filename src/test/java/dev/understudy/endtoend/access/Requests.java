package dev.understudy.endtoend.access;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.understudy.support.Json;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;

/** Valid parameters for every JSON-RPC method, and mutations of them. They fit the databases of a {@link Deployment}. */
final class Requests {
    static final String NO_ID = "00000000-0000-0000-0000-000000000000";
    private static final String START = "['" + NO_ID + "',0,'" + NO_ID + "']";
    private static final List<JsonNode> ODD_VALUES = Json.of("""
            [null,true,0,-1,1,9223372036854775807,-9223372036854775808,1e300,'','S','N','_Server','a','b','hv2','l','x\\ny\\u001b[7m',[],{},[[]],[0,''],
            ['set',[]],['uuid','%s']]""".formatted(NO_ID)).valueStream().toList();

    private final SortedMap<String, List<String>> valid = new TreeMap<>();

    /** @param position the last position of the database S, as the servers write it */
    Requests(String position) {
        String register = "[9,[9,'b'],['a','b'],null]";
        String monitor = "'S','m',{'Flow':[{'columns':['name']}],'Chassis':[{}]}";
        add("list_dbs get_server_id echo understudy.profile understudy.tell_each_transaction unlisted understudy.unlisted", "");
        add("get_schema", "'S'");
        add("set_db_change_aware", "true");
        add("cancel", "1");
        add("monitor monitor_cond", monitor);
        add("monitor_cond_since", monitor + ",'" + NO_ID + "'");
        add("monitor_cond_change", "'m','m',{'Flow':[{'where':[['name','==','x']]}]}");
        add("monitor_cancel", "'m'");
        add("lock steal unlock", "'l'", "'l@hv2'");
        add("convert", "'S'," + Deployment.SOUTH.replace("1.0.0", "2.0.0"));
        for (String name : List.of("hv1", "hv2")) {
            String where = "'table':'Chassis','where':[['name','==','" + name + "']]";
            add("transact", "'S',{'op':'insert','table':'Chassis','row':{'name':'" + name + "'}}", "'S',{'op':'update'," + where + ",'row':{'n':7}}",
                    "'S',{'op':'assert','lock':'l'},{'op':'mutate'," + where + ",'mutations':[['n','+=',1]]}", "'S',{'op':'delete'," + where + "}",
                    "'S',{'op':'update'," + where + ",'row':{'name':'renamed'}}");
        }
        add("transact", "'N',{'op':'insert','table':'Flow','row':{'name':'x'}}", "'S',{'op':'delete','table':'Flow','where':[]}",
                "'S',{'op':'update','table':'RBAC_Permission','where':[],'row':{'authorization':''}},{'op':'commit','durable':true}");
        add("understudy.client", "'cert=control'", "'cert=hv2','agent','hv2'");
        add("understudy.verify", "'S',{'history':['" + NO_ID + "',0,0]}");
        add("understudy.compare understudy.compared", "'S',1,{'history':['" + NO_ID + "',0,0]}");
        for (String name : List.of("b", "r")) {
            add("understudy.hello understudy.databases", hello(name, "replica").get(0).toString(), hello(name, "backup").get(0).toString());
        }
        add("understudy.challenge", "'c','a'");
        add("understudy.proof", "'p'");
        add("understudy.call understudy.return", "'S',1,'{\\'locks\\':[\\'b\\',\\'o\\',1,[1,\\'l\\',\\'STEALS\\',true]]}'");
        add("understudy.taken understudy.contents_end", "'S',1,1");
        add("understudy.rows", "'S',1,{}");
        for (String head : List.of("'S',[1,'a'],", "'S',[9,'b'],")) {
            add("understudy.follow", head + "1,true,[" + position + "],null,false", head + "1,false,[" + START + "]," + position + ",false");
            add("understudy.common", head + "1,false," + position + ",[]");
            add("understudy.start", head + "false," + position, head + "true," + START);
            add("understudy.copy", head + "true");
            add("understudy.held", head + position);
            add("understudy.records", head + position + "," + position + ",9,[{'Flow':{}}]");
            add("understudy.committed", head + "9,true," + register);
            add("understudy.ask_again understudy.superseded", head + "null");
            add("understudy.hand_over", head + register + "," + position);
            add("understudy.resigned", head + "1," + register + "," + position);
            add("understudy.contents", "'S',1,[9,'b']," + position + "," + Deployment.SOUTH + ",0");
        }
    }

    private void add(String methods, String... parameters) {
        for (String method : methods.split(" ")) {
            Collections.addAll(valid.computeIfAbsent(method, _ -> new ArrayList<>()), parameters);
        }
    }

    /** The parameters of the hello of a server with an empty database S. */
    static JsonNode hello(String server, String role) {
        return Json.of(("[{'protocol':3,'server':'%s','instance':'i','key':'a guess','databases':"
                + "{'S':{'position':%s,'schema':'0','version':'1.0.0','epoch':[0,''],'role':'%s'}}}]").formatted(server, START, role));
    }

    List<String> methods() {
        return List.copyOf(valid.keySet());
    }

    /** Every valid request once, and once more with a mutation, in a random order. */
    List<Map.Entry<String, JsonNode>> shuffled(Random random) {
        List<Map.Entry<String, JsonNode>> all = new ArrayList<>();
        valid.forEach((method, forms) -> forms.forEach(form -> {
            all.add(Map.entry(method, Json.of("[" + form + "]")));
            all.add(Map.entry(method, mutated(Json.of("[" + form + "]"), random)));
        }));
        Collections.shuffle(all, random);
        return all;
    }

    /** Replaces, removes or adds one value, at any depth. */
    private static JsonNode mutated(JsonNode parameters, Random random) {
        List<JsonNode> containers = new ArrayList<>(List.of(parameters));
        for (int i = 0; i < containers.size(); i++) {
            containers.get(i).valueStream().filter(JsonNode::isContainerNode).forEach(containers::add);
        }
        JsonNode container = containers.get(random.nextInt(containers.size()));
        JsonNode odd = ODD_VALUES.get(random.nextInt(ODD_VALUES.size())).deepCopy();
        int place = random.nextInt(container.size() + 1);
        if (container instanceof ArrayNode array) {
            array.remove(place);
            if (random.nextInt(3) > 0) {
                array.insert(place, odd);
            }
        } else if (container instanceof ObjectNode object) {
            String name = object.propertyStream().map(Map.Entry::getKey).skip(place).findFirst().orElse("more");
            object.remove(name);
            if (random.nextInt(3) > 0) {
                object.set(name, odd);
            }
        }
        return parameters;
    }
}
