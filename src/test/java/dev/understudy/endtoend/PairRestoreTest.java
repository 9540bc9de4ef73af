package dev.understudy.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.serve.timeline.Timeline;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.pair.Contents;
import dev.understudy.support.pair.Member;
import dev.understudy.support.pair.VotingPair;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A restore in a pair with a witness. */
@Tag("long")
class PairRestoreTest {
    @TempDir
    Path directory;

    @Test
    void aDeposedServerDoesNotReportItsOwnCopyAsRestored() throws IOException {
        try (PairStage stage = new PairStage(directory)) {
            VotingPair pair = stage.votingPair("--archive");
            pair.commit(server -> Contents.LEDGER.transact(server, "{'op':'insert','table':'Mark','row':{}}"));
            pair.awaitSettled();
            Member deposed = pair.active();
            String good = Json.parse(deposed.control("understudy/log", "--json")).findValuesAsText("id").getLast();
            try (JsonRpcClient control = JsonRpcClient.connect(deposed.control())) {
                deposed.pause();
                pair.takeOver();
                pair.awaitWritable();
                JsonNode request = control.request("understudy/restore", Json.of("['--to=" + good + "','--yes']"));
                deposed.resume();
                JsonRpcClient.Reply reply = control.reply(request);
                assertFalse(reply.toString().contains(Timeline.NOTHING_TO_CHANGE), reply::toString);
            }
            pair.commit(server -> Contents.LEDGER.transact(server, "{'op':'delete','table':'Entry','where':[]},{'op':'insert','table':'Entry','row':{}}"));
            pair.commit(server -> {
                server.control("understudy/restore", "--to=" + good, "--yes");
                assertEquals(Set.of(), Contents.entries(server));
            });
        }
    }
}
