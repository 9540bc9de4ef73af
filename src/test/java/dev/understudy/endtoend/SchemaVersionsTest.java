package dev.understudy.endtoend;

import static dev.understudy.endtoend.PairStage.awaitSerials;
import static dev.understudy.endtoend.PairStage.control;
import static dev.understudy.endtoend.PairStage.numbers;
import static dev.understudy.endtoend.PairStage.write;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.understudy.support.EmbeddedServers;
import dev.understudy.support.ServerKind;
import dev.understudy.support.pair.Contents;
import dev.understudy.support.pair.Member;
import dev.understudy.support.pair.Product;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two servers become a pair whose files were made of different versions of one schema, as packages of different versions bring them. */
@Tag("long")
@EmbeddedServers
class SchemaVersionsTest {
    @TempDir
    Path directory;

    private PairStage stage;

    @BeforeEach
    void prepare() {
        stage = new PairStage(directory);
    }

    @AfterEach
    void end() {
        stage.close();
    }

    private static void awaitInSync(Member active) {
        Waiting.until(PairStage.LIMIT, () -> control(active, "understudy/status").contains("1 backup in sync"),
                () -> control(active, "understudy/status") + active);
    }

    /** Makes the database of a server anew, of a schema in which something else stands. */
    private static void alter(Member member, String text, String by) throws IOException {
        Path schema = member.host().runDirectory().resolve("ledger.ovsschema");
        Files.writeString(schema, Files.readString(schema).replace(text, by));
        Files.delete(member.database());
        dev.understudy.support.Program.of(ServerKind.OURS.tool(), "create", member.database().toString(), schema.toString()).output();
    }

    /** @param by what stands in the schema of the backup in the place of its version */
    @ParameterizedTest
    @ValueSource(strings = {"\"version\":\"1.0.0\",\"cksum\":\"1 2\"", "\"version\":\"1.1.0\""})
    @EmbeddedServers(false)
    void theBackupIsInSyncAndOneOfTwoThatAreActiveGivesWay(String by) throws IOException {
        Member a = stage.member(Product.OURS, "a");
        Member b = stage.member(Product.OURS, "b");
        alter(b, "\"version\":\"1.0.0\"", by);
        if (by.contains("1.1.0")) {
            alter(b, "\"text\":{\"type\":\"string\"}", "\"text\":{\"type\":\"string\"},\"more\":{\"type\":\"string\"}");
        }
        a.start(List.of("--server-name=a", "--sync-from=" + b.remote(), "--active"));
        b.start(List.of("--server-name=b", "--sync-from=" + a.remote()));
        awaitInSync(a);
        write(a, 1, 10);
        awaitSerials(b, numbers(1, 10));

        a.kill();
        control(b, "ovsdb-server/disconnect-active-ovsdb-server");
        write(b, 11, 20);
        a.start();
        awaitInSync(b);
        awaitSerials(a, numbers(1, 20));
        assertFalse(Contents.LEDGER.isWritable(a), "both take writes");
    }
}
