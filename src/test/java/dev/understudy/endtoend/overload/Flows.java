package dev.understudy.endtoend.overload;

import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.support.DatabaseFile;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A database that resembles OVN's southbound one, and requests for it in the notation of {@link Json#of}. */
final class Flows {
    /** Occurs once in each flow's match and nowhere else, so that a client can count rows without parsing them. */
    static final char MARK = '#';
    static final int STAGES = 100;
    static final int BATCH_ROWS = 500;
    static final String NO_ID = new UUID(0, 0).toString();
    static final String BUMP = "{'op':'mutate','table':'Global','where':[],'mutations':[['counter','+=',1]]}";
    static final String UNINDEXED_UPDATE = "{'op':'update','table':'Flow','where':[['match','==','none']],'row':{'priority':1}}";
    static final String BLOCKED_WAIT = "{'op':'wait','table':'Global','where':[],'columns':['counter'],'until':'==','rows':[{'counter':-1}]}";
    /** Each clause matches no row, and could use an index of its own. */
    static final List<String> EMPTY_CLAUSES = List.of("['_uuid','==',['uuid','" + NO_ID + "']]", "['match','==','x']", "['actions','==','x']",
            "['tags','includes',['map',[['hint','x']]]]", "['tags','==',['map',[]]]", "['_version','==',['uuid','" + NO_ID + "']]");

    private static final String SCHEMA = """
            {'name':'db','version':'1.0.0','tables':{
             'Global':{'columns':{'counter':{'type':'integer'},'writes':{'type':'integer'}}},
             'Group':{'columns':{'addresses':{'type':{'key':'string','min':0,'max':'unlimited'}}}},
             'Flow':{'columns':{'stage':{'type':'integer'},'priority':{'type':'integer'},'match':{'type':'string'},'actions':{'type':'string'},
              'tags':{'type':{'key':'string','value':'string','min':0,'max':'unlimited'}}}}}}""";

    private Flows() {
    }

    /** Writes a database file directly, which takes much less CPU time than inserting the rows. */
    static Path create(Path directory, int flows, int addresses) throws IOException {
        String rows = "{'Global':{'%s':{}},'Group':{'%s':{'addresses':%s}},'Flow':{%s}}"
                .formatted(uuid(-1), uuid(-2), addresses(addresses, 0), join(flows, i -> "'" + uuid(i) + "':" + row(i)));
        return Files.writeString(directory.resolve("contents.db"), DatabaseFile.record(SCHEMA.replace("\n", "")) + DatabaseFile.record(rows));
    }

    static UUID uuid(int number) {
        SplittableRandom random = new SplittableRandom(number);
        return new UUID(random.nextLong(), random.nextLong());
    }

    private static String row(int i) {
        return "{'stage':" + i % STAGES + ",'priority':" + i % 1_000 + ",'match':'inport == port" + MARK + i + " && ip4.src == 10.0.0.0/8 && udp.dst == 67',"
                + "'actions':'reg0 = " + i + "; next;','tags':['map',[['hint','" + i + "'],['source','compiler:" + i % 50 + "']]]}";
    }

    private static String addresses(int count, int variant) {
        return "['set',[" + join(count, i -> i == 0 ? "'x" + (1_000_000 + variant) + "'" : "'10.0." + i / 256 + "." + i % 256 + "'") + "]]";
    }

    static String join(int count, IntFunction<String> element) {
        return IntStream.range(0, count).mapToObj(element).collect(Collectors.joining(","));
    }

    /** The operations that insert {@link #BATCH_ROWS} flows. */
    static String insertBatch(int first) {
        return join(BATCH_ROWS, i -> "{'op':'insert','table':'Flow','row':" + row(first + i) + "}");
    }

    /** Writes the whole set again. Variants differ in one element. */
    static String rewriteSet(int count, int variant) {
        return "{'op':'update','table':'Group','where':[],'row':{'addresses':" + addresses(count, variant) + "}}";
    }

    static String select(String clauses) {
        return "{'op':'select','table':'Flow','where':[" + clauses + "]}";
    }

    static String inStage(int stage) {
        return "['stage','=='," + stage + "]";
    }

    /** The parameters of {@code monitor_cond_since}. */
    static String monitor(int id, String clauses, String since) {
        return "'db'," + id + ",{'Flow':[{'columns':['stage','priority','match','actions','tags'],'where':[" + clauses + "]}]},'" + since + "'";
    }

    /** The parameters of {@code monitor_cond_change} for monitor 0. */
    static String change(String clauses) {
        return "0,0,{'Flow':[{'where':[" + clauses + "]}]}";
    }

    /** Executes operations that must succeed. */
    static JsonNode commit(JsonRpcClient client, String operations) {
        JsonNode results = client.transact("['db'," + operations + "]");
        results.forEach(result -> assertFalse(result.has("error"), result::toString));
        return results;
    }
}
