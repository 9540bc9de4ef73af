package dev.understudy.endtoend.overload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.ServerProcess;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Long requests and replies through a server that forwards them. A cluster's first member also converts its file from {@code create-cluster}. */
@Tag("release")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class ForwardedLoadTest {
    private static final int HEAP_MIB = 64;
    /** These fill nearly half of the heap. */
    private static final int FLOWS = 95_000;
    private static final int WRITERS = 12;
    private static final int WRITES_EACH = 4;
    /** Their updates take 1.1 MB. */
    private static final int WRITTEN_FLOWS = 8_000;
    private static final String COUNT_WRITE = "{'op':'mutate','table':'Global','where':[],'mutations':[['writes','+=',1]]}";

    @RegisterExtension
    final Deployment deployment = new Deployment();

    @TempDir
    Path directory;

    @ParameterizedTest
    @EnumSource(names = {"FORWARDING_PAIR", "CLUSTER"})
    void serversSurvive(Deployment.Kind kind) throws Exception {
        deployment.preventElections();
        deployment.start(kind, directory, Flows.create(directory, FLOWS, 0), HEAP_MIB);
        ServerProcess follower = deployment.servers().getLast();
        awaitWrite(follower);
        longResultsAreRefusedBeforeTheCommit(follower);
        for (Future<?> writer : IntStream.range(0, WRITERS).mapToObj(number -> deployment.background(() -> writeMuch(follower, number))).toList()) {
            writer.get();
        }
        awaitWrite(follower);
    }

    private void longResultsAreRefusedBeforeTheCommit(ServerProcess follower) {
        String select = "{'op':'select','table':'Flow','where':[['stage','<',10]]}";
        JsonNode results = await(follower, COUNT_WRITE + "," + select, "/0/details");
        assertTrue(results.at("/0/details").asText().contains("the memory to forward"), results::toString);
        assertEquals(0, await(deployment.leader(), "{'op':'select','table':'Global','where':[]}", "/0/rows").at("/0/rows/0/writes").asInt(-1));
    }

    /** The servers may refuse a write or disconnect its client. */
    private static void writeMuch(ServerProcess server, int number) {
        String operations = Flows.join(WRITTEN_FLOWS, i -> "{'op':'update','table':'Flow','where':[['_uuid','==',['uuid','" + Flows.uuid(i)
                + "']]],'row':{'priority':" + number + "}}");
        String request = ("{'id':1,'method':'transact','params':['db'," + operations + "]}").replace('\'', '"');
        for (int i = 0; i < WRITES_EACH; i++) {
            try (JsonRpcClient client = server.connect()) {
                client.sendText(request);
                client.replyUnlessClosed(Json.of("1"));
            } catch (IOException | UncheckedIOException disconnected) {
                assertTrue(server.isAlive(), server::tail);
            }
        }
    }

    private void awaitWrite(ServerProcess server) {
        await(server, Flows.BUMP, "/0/count");
    }

    /** Repeats a transaction until its results have a member. A server may be unable to forward for a moment. */
    private JsonNode await(ServerProcess server, String operations, String pointer) {
        JsonNode[] results = new JsonNode[1];
        Waiting.until(Deployment.LIMIT, () -> {
            deployment.assertAlive();
            try (JsonRpcClient client = server.connect()) {
                results[0] = client.poll("['db'," + operations + "]");
                return !results[0].at(pointer).isMissingNode() && !results[0].at("/0/error").asText().equals("not allowed");
            } catch (AssertionError errorReply) {
                return false;
            }
        }, () -> "the last results are " + results[0]);
        return results[0];
    }
}
