package dev.understudy.relay.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.SchemaReader;
import dev.understudy.net.wire.JsonRpcMessage;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a backup asks of its source, and what it does with the answers. */
class BackupFollowerTest {
    private static final String SCHEMA = "{'name':'D','version':'1.0.0','tables':{'T':{'columns':{'n':{'type':'integer'}}},"
            + "'U':{'columns':{'s':{'type':'string'},'e':{'type':'string','ephemeral':true}}}}}";
    private static final DatabaseSchema OURS = SchemaReader.read(SCHEMA.replace('\'', '"').getBytes(StandardCharsets.UTF_8));

    private final AtomicLong ids = new AtomicLong();
    private final Follower follower = new Follower("D", new CopyTerms.Backup("me", OURS, Set.of("U")), ids::incrementAndGet, () -> Long.MAX_VALUE);
    private final List<String> sent = new ArrayList<>();
    private final List<Effect> done = new ArrayList<>();

    @BeforeEach
    void connect() {
        step(new Event.Connected("tcp:there"));
    }

    private void step(Event event) {
        sent.clear();
        done.clear();
        for (Effect effect : follower.step(1_000_000, event)) {
            if (effect instanceof Effect.Send(byte[] text)) {
                sent.add(new String(text, StandardCharsets.UTF_8).replace('"', '\''));
            } else {
                done.add(effect);
            }
        }
    }

    private void receive(String message) {
        step(new Event.Received(JsonRpcMessage.parse(message.replace('\'', '"').getBytes(StandardCharsets.UTF_8))));
    }

    private void reply(String result) {
        receive("{'id':" + ids.get() + ",'result':" + result + ",'error':null}");
    }

    private void refuse() {
        receive("{'id':" + ids.get() + ",'error':'unknown method','result':null}");
    }

    private void reach(String schema) {
        reply("'other'");
        reply("['D','_Server']");
        reply(row("'model':'standalone'"));
        reply(schema);
    }

    private static String row(String columns) {
        return "{'Database':{'r':{'initial':{'name':'D','schema':'{}'," + columns + "}}}}";
    }

    private void meetMember(String cluster, int index) {
        connect();
        reply("'other'");
        reply("['D','_Server']");
        reply(row("'model':'clustered','connected':true,'cid':['uuid','" + cluster + "'],'index':" + index));
    }

    private void modifyRow(String columns) {
        receive("{'id':null,'method':'update2','params':[['monid','_Server'],{'Database':{'r':{'modify':{" + columns + "}}}}]}");
    }

    private String reason() {
        return assertInstanceOf(Effect.Reconnect.class, done.getLast()).why();
    }

    @Test
    void theSourceIsIdentifiedBeforeItIsFollowedWithoutWhatIsExcluded() {
        assertEquals(List.of("{'id':1,'method':'get_server_id','params':[]}"), sent);
        reply("'other'");
        assertEquals(List.of("{'id':2,'method':'list_dbs','params':[]}"), sent);
        reply("['_Server','D']");
        reply(row("'model':'standalone'"));
        assertEquals(List.of("{'id':4,'method':'get_schema','params':['D']}"), sent);
        reply(SCHEMA);
        assertEquals("{'id':6,'method':'monitor_cond','params':['D',['monid','D'],{'T':[{'columns':['n']}]}]}", sent.getLast());
        reply("{}");
        Effect.Install install = (Effect.Install) done.getLast();
        assertSame(OURS, install.schema());
        step(new Event.Installed());
        assertTrue(done.contains(new Effect.Began()), done::toString);
        receive("{'id':null,'method':'update2','params':[['monid','D'],{}]}");
        assertInstanceOf(Effect.Apply.class, done.getFirst());
    }

    @Test
    void anOldSourceIsFollowedAsItCan() {
        refuse();
        assertTrue(sent.getFirst().contains("list_dbs"), sent::toString);
        reply("['D']");
        refuse();
        reply(SCHEMA);
        refuse();
        assertTrue(sent.getFirst().contains("'method':'monitor','params':['D'"), sent::toString);
        reply("{}");
        step(new Event.Installed());
        receive("{'id':null,'method':'update','params':[['monid','D'],{}]}");
        assertInstanceOf(Effect.Apply.class, done.getFirst());
    }

    @Test
    void whatCannotBeFollowedIsLeftWithAReason() {
        reply("'me'");
        assertEquals("Server ID check failed: Self replicating is not allowed", reason());
        connect();
        reply("'other'");
        reply("['E']");
        assertEquals("the source does not have the database", reason());
        connect();
        reach(SCHEMA.replace("'n':", "'m':{'type':'integer'},'n':"));
        assertTrue(reason().endsWith("version 1.0.0: the local schema has no column m in table T; convert both databases to the same schema"), this::reason);
        connect();
        reach(SCHEMA.replace("'n':{'type':'integer'}", "'n':{'type':'real'}"));
        assertTrue(reason().endsWith("the local schema defines column n of table T differently; convert both databases to the same schema"), this::reason);
        connect();
        reach(SCHEMA.replace("'T':", "'V':"));
        assertTrue(reason().endsWith("the local schema has no table V; convert both databases to the same schema"), this::reason);
        connect();
        reply("5");
        assertEquals("unexpected message", reason());
    }

    @Test
    void aMemberIsLeftWhenItIsCutOffAndOneWithALowerIndexIsRefused() {
        meetMember("a", 7);
        modifyRow("'index':9");
        modifyRow("'connected':false");
        assertTrue(reason().contains("disconnected from cluster"), this::reason);
        meetMember("a", 8);
        assertTrue(reason().contains("stale data"), this::reason);
        meetMember("a", 9);
        assertTrue(sent.getFirst().contains("get_schema"), sent::toString);
    }

    @Test
    void aServerOutsideTheRequiredClusterIsRefusedAndItsIndexIgnored() {
        follower.requireCluster("a");
        meetMember("b", 100);
        assertTrue(reason().contains("not in cluster a"), this::reason);
        connect();
        reply("'other'");
        reply("['D']");
        refuse();
        assertTrue(reason().contains("not in cluster a"), this::reason);
        meetMember("A", 1);
        assertTrue(sent.getFirst().contains("get_schema"), sent::toString);
    }

    @Test
    void aSchemaThatHoldsMoreOrDiffersInWhatIsExcludedWillDo() {
        reach(SCHEMA.replace("'s':", "'t':"));
        assertTrue(sent.getLast().contains("{'T':[{'columns':['n']}]}"), sent::toString);
    }

    @Test
    void aConversionOfTheSourceIsLookedAt() {
        reach(SCHEMA);
        reply("{}");
        step(new Event.Installed());
        receive("{'id':null,'method':'monitor_canceled','params':[['monid','D']]}");
        assertTrue(sent.getFirst().contains("get_schema"), sent::toString);
        reply(SCHEMA.replace("'n':", "'m':{'type':'integer'},'n':"));
        assertTrue(reason().endsWith("the local schema has no column m in table T; convert both databases to the same schema"), this::reason);
    }
}
