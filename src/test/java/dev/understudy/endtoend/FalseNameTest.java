package dev.understudy.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.support.DatabaseFile;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.pair.Ports;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client that may only read says that it is a member of the group. */
class FalseNameTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final String SCHEMA = "{'name':'D','version':'1.0.0','tables':{'T':{'isRoot':true,'columns':{'n':{'type':'integer'}}}}}";
    private static final String NOWHERE = "['00000000-0000-0000-0000-000000000000',0,'00000000-0000-0000-0000-000000000000']";

    @TempDir
    Path directory;

    /** Says hello as "b", with a wrong proof of the secret. */
    private static JsonNode hello(JsonRpcClient client, String position, String schema) {
        JsonNode id = client.request("understudy.hello", Json.of(hello(position, schema)));
        client.notify("understudy.proof", Json.of("['a guess']"));
        return client.reply(id).expectResult();
    }

    private static String hello(String position, String schema) {
        return "[{'protocol':3,'server':'b','instance':'i','key':'a guess','databases':{'D':{'position':%s,'schema':%s,'epoch':[99,'b'],'role':'replica'}}}]"
                .formatted(position, schema);
    }

    private static JsonNode insert(JsonRpcClient client) {
        return client.transact("['D',{'op':'insert','table':'T','row':{'n':1}}]").get(0);
    }

    /** Whether this answers the second question: with what both have in common, or that the question is of an epoch that is over. */
    private static boolean isAnswer(JsonNode message) {
        String method = message.get("method").asText();
        return method.equals("understudy.superseded") || method.equals("understudy.common") && message.get("params").get(2).asInt() == 2;
    }

    @Test
    void nobodyEndsAReignWhoMayOnlyRead() throws IOException {
        Path file = DatabaseFile.create(ServerKind.OURS, directory, "a", Json.of(SCHEMA).toString());
        Path writing = directory.resolve("writing");
        Path reading = directory.resolve("reading");
        Path configuration = Files.writeString(directory.resolve("configuration"), Json.of(
                "{'remotes':{'punix:%s':null,'punix:%s':{'read-only':true}},'databases':{'%s':null}}".formatted(writing, reading, file)).toString());
        Path secret = Files.writeString(directory.resolve("secret"), "what all members know and nobody else");
        Files.setPosixFilePermissions(secret, PosixFilePermissions.fromString("rw-------"));
        try (Program.Running server = Program.of(ServerKind.OURS.server(), "--config-file=" + configuration, "--unixctl=" + directory.resolve("ctl"),
                "--server-name=a", "--group=a=127.0.0.1:%d,b=127.0.0.1:%d".formatted(Ports.free(), Ports.free()), "--group-secret=" + secret, "-vconsole:off")
                .environment("OVS_RUNDIR", directory.toString()).start()) {
            Waiting.until(LIMIT, () -> Files.exists(writing) && Files.exists(reading), server::toString);
            JsonNode truth;
            try (JsonRpcClient client = JsonRpcClient.connect(reading)) {
                truth = hello(client, NOWHERE, "''").get("databases").get("D");
            }
            try (JsonRpcClient client = JsonRpcClient.connect(reading); JsonRpcClient writer = JsonRpcClient.connect(writing)) {
                hello(client, truth.get("position").toString(), truth.get("schema").toString());
                Waiting.until(LIMIT, () -> !insert(writer).has("error"), server::toString);
                client.notify("understudy.follow", Json.of("['D',[1,'a'],1,true,[%s],null]".formatted(truth.get("position"))));
                client.notify("understudy.superseded", Json.of("['D',[99,'b']]"));
                client.notify("understudy.follow", Json.of("['D',[1,'a'],2,true,[%s],null]".formatted(truth.get("position"))));
                JsonNode answer = client.notification(LIMIT);
                while (!isAnswer(answer)) {
                    answer = client.notification(LIMIT);
                }
                assertFalse(insert(writer).has("error"), "it takes no writes any more");
                assertEquals("understudy.common", answer.get("method").asText());
            }
        }
    }
}
