package dev.understudy.endtoend.access;

import static dev.understudy.endtoend.access.Deployment.error;
import static dev.understudy.endtoend.access.Deployment.insert;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A pair without a secret, in which only the backup has its partner's address. The active server then knows the backup by its key alone. */
@Tag("long")
class PartnerKeysTest {
    @TempDir
    Path directory;

    @Test
    void aRestartedServerBelievesItsPartnerButNotTheFirstPeerWithThatName() throws IOException {
        try (Deployment site = new Deployment(directory)) {
            Deployment.Host a = site.first("a", List.of());
            Deployment.Host b = site.backup("b", a.socket, List.of());
            a.await("1 backup in sync");
            b.await("following a");
            a.kill();
            b.command("understudy/promote", "--force");
            b.kill();
            a.start();
            a.await("takes no writes until b answers");
            a.command("understudy/promote", "--force");
            try (JsonRpcClient impostor = a.local()) {
                impostor.call("understudy.hello", Requests.hello("b", "active")).expectResult();
                impostor.notify("understudy.superseded", Json.of("['S',[%d,'b']]".formatted(Long.MAX_VALUE / 2)));
                assertNull(error(impostor, insert("S", "Flow", "still active")));
                assertTrue(a.log().contains("b is not authenticated"), a::log);
            }
            b.start();
            b.await("following a");
        }
    }

    /** Version 1.0.0 stored no keys. A server that did not believe its partner after the upgrade would stay active beside it. */
    @Test
    void aFileWithoutKeysLearnsEachMembersKeyOnce() throws IOException {
        try (Deployment site = new Deployment(directory)) {
            Deployment.Host a = site.first("a", List.of());
            Deployment.Host b = site.backup("b", a.socket, List.of());
            a.await("1 backup in sync");
            b.await("following a");
            a.kill();
            b.command("understudy/promote", "--force");
            List<Path> files = List.of(a.files.resolve("S.db.understudy"), a.files.resolve("N.db.understudy"));
            for (Path file : files) {
                ObjectNode facts = (ObjectNode) Json.parse(Files.readString(file));
                assertNotNull(facts.remove("partners"));
                Files.writeString(file, facts.toString());
            }
            a.start();
            a.await("following b");
            a.kill();
            for (Path file : files) {
                assertTrue(Json.parse(Files.readString(file)).get("partners").get("b").asText().matches("[0-9a-f]{64}"), file.toString());
            }
        }
    }
}
