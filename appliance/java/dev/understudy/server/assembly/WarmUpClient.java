package dev.understudy.server.assembly;

import dev.understudy.data.value.UuidAtom;
import dev.understudy.net.tls.TlsContext;
import dev.understudy.net.wire.CloseReason;
import dev.understudy.net.wire.Connection;
import dev.understudy.net.wire.ConnectionAcceptor;
import dev.understudy.net.wire.ConnectionHandler;
import dev.understudy.net.wire.ConnectionPair;
import dev.understudy.net.wire.IoLoops;
import dev.understudy.net.wire.JsonRpcMessage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A client of a {@link WarmUpServer}. It asks what the programs of OVN ask when they connect, and writes as they do. Single quotes stand for double ones. */
final class WarmUpClient implements ConnectionHandler, AutoCloseable {
    /** Has each kind of column that the schemas of OVN have. */
    static final String SCHEMA = """
            {"name":"Theatre","version":"1.0.0","tables":{
            "Play":{"isRoot":true,"maxRows":1,"columns":{"title":{"type":"string"},
              "genre":{"type":{"key":{"type":"string","enum":["set",["comedy","tragedy"]]}}},
              "roles":{"type":{"key":{"type":"uuid","refTable":"Role"},"min":0,"max":"unlimited"}}}},
            "Role":{"columns":{"name":{"type":"string"},"lines":{"type":{"key":{"type":"integer","minInteger":0}}},
              "actor":{"type":{"key":{"type":"uuid","refTable":"Actor","refType":"weak"},"min":0,"max":1}}}},
            "Actor":{"isRoot":true,"indexes":[["name"]],"columns":{"name":{"type":"string"},"age":{"type":"integer"},
              "languages":{"type":{"key":"string","min":0,"max":"unlimited"}},
              "skills":{"type":{"key":"string","value":"string","min":0,"max":"unlimited"}},
              "on_stage":{"type":"boolean","ephemeral":true}}}}}""";

    private static final int ANSWER_LIMIT_SECONDS = 60;
    /** How many actors each client hires. */
    private static final int ACTORS = 6;
    private static final String EVERYTHING = """
            {'Play':[{'columns':['title','genre','roles'],'where':[true]}],
            'Role':[{'columns':['name','lines','actor'],'where':[['name','==','Crowd'],['lines','==',7]]}],
            'Actor':[{'columns':['name','age','languages','skills','on_stage']}]}""";

    /** Answers; at last the reason why no more come, as if it were an error. */
    private final BlockingQueue<String> answers = new LinkedBlockingQueue<>();
    private final Connection connection;
    private int requests;

    /** Connects; {@code tls} may be null. */
    WarmUpClient(IoLoops loops, TlsContext tls, ConnectionAcceptor server) throws IOException, InterruptedException {
        try {
            connection = ConnectionPair.open(loops, tls, server, opened -> this).get();
        } catch (ExecutionException e) {
            throw new IOException(e.getCause().getMessage(), e);
        }
    }

    void greet() throws IOException, InterruptedException {
        call("get_schema", "'_Server'");
        call("monitor_cond", "'_Server',['monid','_Server'],{'Database':[{'columns':['cid','connected','index','leader','model','name','schema','sid']}]}");
    }

    /** Asks for all that came after a transaction. */
    void resume(UuidAtom known) throws IOException, InterruptedException {
        send("monitor_cond_since", "'Theatre',['monid','Theatre']," + EVERYTHING + ",'" + known + "'");
        send("set_db_change_aware", "true");
        send("lock", "'prompt'");
        await(3);
        call("monitor_cond_change", "['monid','Theatre'],['monid','Theatre'],{'Role':[{'where':[['name','==','Crowd'],['lines','==',8]]}]}");
        call("echo", "");
    }

    /** Sends each kind of operation, some transactions at once and some one by one. The client with the number 0 must be the first. */
    void write(int number) throws IOException, InterruptedException {
        if (number == 0) {
            transact("{'op':'insert','table':'Play','row':{'title':'Hamlet','genre':'tragedy'}}");
        }
        for (int i = 0; i < ACTORS; i++) {
            send("transact", "'Theatre',{'op':'insert','table':'Actor','row':{'name':'Extra " + number + "." + i
                    + "','languages':['set',['en','fr']],'skills':['map',[['dance','well'],['song','loud']]],'age':30,'on_stage':false}}");
        }
        await(ACTORS);
        String name = "'name':'Lead " + number + "'";
        String lead = "'table':'Actor','where':[['name','==','Lead " + number + "']]";
        transact("{'op':'insert','table':'Actor','uuid-name':'a','row':{" + name + "}},"
                + "{'op':'insert','table':'Role','uuid-name':'r','row':{'name':'Crowd','lines':0,'actor':['named-uuid','a']}},"
                + "{'op':'mutate','table':'Play','where':[],'mutations':[['roles','insert',['set',[['named-uuid','r']]]]]},"
                + "{'op':'comment','comment':'warm-up'}");
        transact("{'op':'wait','timeout':0," + lead + ",'columns':['name'],'until':'==','rows':[{" + name + "}]},"
                + "{'op':'update'," + lead + ",'row':{'on_stage':true,'languages':'de','skills':['map',[['fencing','fast']]]}}");
        transact("{'op':'mutate'," + lead + ",'mutations':[['skills','insert',['map',[['song','soft']]]]]},{'op':'select'," + lead + "}");
        transact("{'op':'delete'," + lead + "}");
    }

    private void transact(String operations) throws IOException, InterruptedException {
        call("transact", "'Theatre'," + operations);
    }

    private void call(String method, String params) throws IOException, InterruptedException {
        send(method, params);
        await(1);
    }

    private void send(String method, String params) {
        String request = "{'id':" + requests++ + ",'method':'" + method + "','params':[" + params + "]}";
        connection.send(request.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    }

    private void await(int count) throws IOException, InterruptedException {
        for (int i = 0; i < count; i++) {
            String answer = answers.poll(ANSWER_LIMIT_SECONDS, TimeUnit.SECONDS);
            if (answer == null || answer.contains("\"error\":\"")) {
                throw new IOException(answer == null ? "no answer" : answer);
            }
        }
    }

    @Override
    public void onMessage(Connection from, JsonRpcMessage message) {
        if (message.kind() != JsonRpcMessage.Kind.NOTIFICATION) {
            answers.add(new String(message.text(), StandardCharsets.UTF_8));
        }
    }

    @Override
    public void onClosed(Connection closed, CloseReason reason) {
        answers.add("{\"error\":\"" + reason.text() + "\"}");
    }

    @Override
    public void close() {
        connection.close(CloseReason.local("done"));
    }
}
